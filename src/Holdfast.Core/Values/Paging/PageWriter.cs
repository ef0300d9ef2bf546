using System.Buffers;
using System.Buffers.Binary;

namespace Holdfast.Values.Paging;

/// <summary>Writes the parts of a <see cref="PageFormat"/>.</summary>
internal ref struct PageWriter()
{
    private const int MaxNumberBytes = 9;

    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(8 * 1024);
    private int _length;

    /// <summary>Eight bytes, the lowest first.</summary>
    public void WriteStamp(long stamp)
    {
        MakeRoom(sizeof(long));
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.AsSpan(_length), stamp);
        _length += sizeof(long);
    }

    /// <summary>An unsigned LEB128: seven bits in each byte, the lowest first.</summary>
    public void WriteNumber(long number)
    {
        MakeRoom(MaxNumberBytes);
        for (; number >= 0x80; number >>= 7)
        {
            _buffer[_length++] = (byte)((number & 0x7F) | 0x80);
        }

        _buffer[_length++] = (byte)number;
    }

    /// <summary>Their length comes first.</summary>
    public void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        WriteNumber(bytes.Length);
        Copy(bytes);
    }

    /// <summary>For parts that another writer has written.</summary>
    public void Copy(ReadOnlySpan<byte> bytes)
    {
        MakeRoom(bytes.Length);
        bytes.CopyTo(_buffer.AsSpan(_length));
        _length += bytes.Length;
    }

    /// <summary>Ends the use of the writer.</summary>
    public readonly byte[] Finish()
    {
        var bytes = _buffer[.._length];
        ArrayPool<byte>.Shared.Return(_buffer);
        return bytes;
    }

    private void MakeRoom(int bytes)
    {
        if (bytes > _buffer.Length - _length)
        {
            Grow(_length + bytes);
        }
    }

    private void Grow(int capacity)
    {
        var larger = ArrayPool<byte>.Shared.Rent(capacity);
        _buffer.CopyTo(larger, 0);
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = larger;
    }
}
