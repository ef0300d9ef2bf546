using System.Buffers;
using Holdfast.Storage.Systems;

namespace Holdfast.Protocols.Resp.Protocol;

/// <summary>The replies of a connection that have not been sent, in one piece. It has no memory while it is empty.</summary>
public sealed class OutputBuffer : IBufferWriter<byte>, IDisposable
{
    private const int SmallestBytes = 4 * 1024;

    private byte[] _bytes = [];
    private int _length;

    public ReadOnlyMemory<byte> Bytes => _bytes.AsMemory(0, _length);

    public void Add(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(GetSpan(bytes.Length));
        _length += bytes.Length;
    }

    public void Advance(int count) => _length += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _bytes.AsMemory(_length);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _bytes.AsSpan(_length);
    }

    /// <summary>Empties the buffer. It can be used again.</summary>
    public void Dispose()
    {
        Replace([]);
        _length = 0;
    }

    private void Reserve(int bytes)
    {
        if (_bytes.Length - _length < Math.Max(bytes, 1))
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(_length + bytes + 1, SmallestBytes));
            Bytes.CopyTo(larger);
            Replace(larger);
        }
    }

    private void Replace(byte[] next)
    {
        if (_bytes.Length > 0)
        {
            ValuePool.Return(_bytes);
        }

        _bytes = next;
    }
}
