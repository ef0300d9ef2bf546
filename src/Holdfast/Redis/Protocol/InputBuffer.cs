using System.Buffers;

namespace Holdfast.Redis.Protocol;

/// <summary>The received bytes of a connection, in one piece. It grows with what arrives, never with what a client announces.</summary>
internal sealed class InputBuffer : IDisposable
{
    private const int SmallestBytes = 4 * 1024;

    private byte[] _bytes = [];
    private int _length;

    public ReadOnlyMemory<byte> Bytes => _bytes.AsMemory(0, _length);

    public void Append(in ReadOnlySequence<byte> received)
    {
        var length = _length + (int)received.Length;
        if (length > _bytes.Length)
        {
            Replace(ArrayPool<byte>.Shared.Rent(Math.Max(length, SmallestBytes)), Bytes.Span);
        }

        received.CopyTo(_bytes.AsSpan(_length));
        _length = length;
    }

    /// <summary>Drops all but the last bytes. No command may use the others any more.</summary>
    public void Keep(int count)
    {
        if (count < _length)
        {
            Replace(count == 0 ? [] : ArrayPool<byte>.Shared.Rent(Math.Max(count, SmallestBytes)), Bytes.Span[^count..]);
        }
    }

    public void Dispose() => Keep(0);

    private void Replace(byte[] next, ReadOnlySpan<byte> kept)
    {
        kept.CopyTo(next);
        if (_bytes.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
        }

        _bytes = next;
        _length = kept.Length;
    }
}
