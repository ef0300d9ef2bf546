using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Holdfast.Values.Paging;

/// <summary>Reads what a <see cref="PageWriter"/> has written. Bytes that do not fit are a <see cref="DamagedValueException"/>.</summary>
internal ref struct PageReader(ReadOnlyMemory<byte> bytes)
{
    private readonly ReadOnlyMemory<byte> _bytes = bytes;
    private readonly ReadOnlySpan<byte> _span = bytes.Span;
    private int _at;

    public readonly ReadOnlyMemory<byte> Bytes => _bytes;

    public readonly int Position => _at;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long ReadStamp()
    {
        var stamp = BinaryPrimitives.TryReadInt64LittleEndian(_span[_at..], out var read)
            ? read
            : throw new DamagedValueException();
        _at += sizeof(long);
        return stamp;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long ReadNumber(long most = long.MaxValue)
    {
        var number = 0L;
        for (var shift = 0; shift < 63 && _at < _span.Length; shift += 7)
        {
            var digit = _span[_at++];
            number |= (long)(digit & 0x7F) << shift;
            if (digit < 0x80)
            {
                return number <= most ? number : throw new DamagedValueException();
            }
        }

        throw new DamagedValueException();
    }

    /// <summary>A number of things that follow, each of which takes at least one byte.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int ReadCount() =>
        ReadNumber() is var count && count <= _span.Length - _at ? (int)count : throw new DamagedValueException();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlyMemory<byte> ReadBytes()
    {
        var length = ReadCount();
        _at += length;
        return _bytes.Slice(_at - length, length);
    }
}
