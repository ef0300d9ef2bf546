using System.Buffers;
using System.Numerics;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Cassandra.Cql.Protocol;

/// <summary>
/// Received bytes in a pooled array: written at its end, read from its front. The array grows with the bytes that have arrived, never with
/// an announced length, and shrinks when they have been read. Not thread-safe.
/// </summary>
internal sealed class CqlInput
{
    private const int SizeMin = 64 * 1024;

    private byte[] _array = [];
    private int _start;
    private int _end;

    /// <summary>The bytes that have not been read. Valid until <see cref="Reserve"/>.</summary>
    public ReadOnlySpan<byte> Bytes => _array.AsSpan(_start, _end - _start);

    public int Length => _end - _start;

    /// <summary>Room for at least <paramref name="count"/> bytes. Call <see cref="Advance"/> with the number of bytes written.</summary>
    public Memory<byte> Reserve(int count)
    {
        int length = Length;
        int size = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(SizeMin, length + Math.Max(length, count)));
        if (length == 0 && _array.Length == size)
        {
            _start = _end = 0;
        }
        else if (_array.Length - _end < count || _array.Length > size)
        {
            byte[] next = _array.Length == size ? _array : ArrayPool<byte>.Shared.Rent(size);
            Bytes.CopyTo(next);
            if (next != _array)
            {
                Free();
                _array = next;
            }

            _start = 0;
            _end = length;
        }

        return _array.AsMemory(_end);
    }

    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, _array.Length - _end);
        _end += count;
    }

    /// <summary>The first bytes have been read.</summary>
    public void Skip(int count) => _start += count;

    /// <summary>Gives the array back.</summary>
    public void Free()
    {
        if (_array.Length > 0)
        {
            ValuePool.Return(_array);
        }

        _array = [];
        _start = _end = 0;
    }
}
