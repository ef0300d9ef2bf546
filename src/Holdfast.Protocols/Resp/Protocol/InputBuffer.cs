using System.Buffers;
using Holdfast.Storage.Systems;

namespace Holdfast.Protocols.Resp.Protocol;

/// <summary>The replies that a <see cref="RespClient"/> has received, in one piece.</summary>
/// <remarks>The buffer grows only as bytes arrive. A large length in a header reserves no memory.</remarks>
internal sealed class InputBuffer : IDisposable
{
    /// <summary>An idle connection keeps this much, or the size of its last burst up to the window.</summary>
    private const int SmallestBytes = 4 * 1024;

    /// <summary>The most that one receive takes. These bytes are not counted in the budget before they have arrived.</summary>
    private const int WindowBytes = 32 * 1024;

    private byte[] _bytes = ArrayPool<byte>.Shared.Rent(SmallestBytes);
    private int _length;

    /// <summary>What has arrived since the server last paused, up to the window.</summary>
    private int _burst;

    public ReadOnlyMemory<byte> Bytes => _bytes.AsMemory(0, _length);

    /// <summary>Where the next bytes go.</summary>
    public Memory<byte> Room => _bytes.AsMemory(_length, Math.Min(_bytes.Length - _length, WindowBytes));

    public void Advance(int received)
    {
        _length += received;
        _burst = Math.Min(_burst + received, WindowBytes);
    }

    /// <summary>Drops all but the last bytes, and makes room for more. Nobody may use the others any more.</summary>
    public void Keep(int count)
    {
        // The buffer fits the last burst, so that the replies to the next pipeline need one receive.
        var size = Math.Max(Math.Clamp(_burst + 1, SmallestBytes, WindowBytes), count + 1);
        _burst = count == 0 && _length < _bytes.Length ? 0 : _burst;
        var next = size > _bytes.Length || size <= _bytes.Length / 2 ? ArrayPool<byte>.Shared.Rent(size) : _bytes;
        if (next != _bytes || count < _length)
        {
            Bytes.Span[^count..].CopyTo(next);
        }

        if (next != _bytes)
        {
            ValuePool.Return(_bytes);
        }

        (_bytes, _length) = (next, count);
    }

    /// <summary>Gives all memory back. After <see cref="Keep"/>, it can be used again.</summary>
    public void Dispose()
    {
        ValuePool.Return(_bytes);
        (_bytes, _length) = ([], 0);
    }
}
