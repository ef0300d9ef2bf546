using System.Buffers;
using Holdfast.Limiting;
using Holdfast.Storage;
using Holdfast.Threading;

namespace Holdfast.Protocols.Resp.Connections;

/// <summary>The bytes of one receive, at the start of an array from the shared pool.</summary>
public readonly record struct Chunk(byte[] Array, int Count, (ArrivalTime Any, ArrivalTime Last) Arrival)
{
    /// <summary>Its memory, with its place in a queue.</summary>
    public int Size => Array.Length + 72;
}

/// <summary>The chunks that the <see cref="Receiver"/> has read, and the <see cref="CommandLoop"/> has not taken yet. Thread-safe.</summary>
public sealed class Backlog
{
    private readonly Lock _lock = new();
    private readonly Queue<Chunk> _chunks = new(1);
    private readonly Signal _added = new();
    private readonly Signal _changed = new();
    private BufferBudget? _budget;
    private long _bytes;
    private long _reserved;
    private volatile bool _isComplete;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether it is empty, and will stay so.</summary>
    public bool HasEnded => _isComplete && Bytes == 0;

    /// <summary>Whether no chunk was taken since <see cref="NoteStall"/>.</summary>
    public bool IsStalled { get; private set; }

    public void NoteStall()
    {
        IsStalled = true;
        _changed.Set();
    }

    /// <summary>Waits until a large backlog shrinks or stalls.</summary>
    public ValueTask WaitForChangeAsync() => _changed.WaitAsync();

    /// <summary>Waits for a chunk or the end. It can also return without either.</summary>
    public ValueTask WaitAsync() => Bytes > 0 || _isComplete ? default : _added.WaitAsync();

    /// <summary>Lets <see cref="WaitAsync"/> return.</summary>
    /// <inheritdoc cref="Signal.Set"/>
    public void Wake(bool inline = false) => _added.Set(inline);

    /// <summary>Takes over the array of the chunk. Returns false if the backlog is complete.</summary>
    public bool TryAdd(Chunk chunk)
    {
        lock (_lock)
        {
            if (!_isComplete)
            {
                chunk = _bytes > 0 && chunk.Count < chunk.Array.Length / 2 ? Shrink(chunk) : chunk;
                _chunks.Enqueue(chunk);
                _bytes += chunk.Size;
            }

            return !_isComplete;
        }
    }

    /// <summary>The caller takes over the array of the chunk.</summary>
    public bool TryTake(out Chunk chunk)
    {
        lock (_lock)
        {
            if (!_chunks.TryDequeue(out chunk))
            {
                return false;
            }

            var wasLarge = _bytes > BufferBudget.ExemptBytes;
            (_bytes, IsStalled) = (_bytes - chunk.Size, false);
            if (wasLarge)
            {
                _budget?.TryCover(ref _reserved, Math.Min(_reserved, _bytes));
                _changed.Set();
            }

            if (_chunks is { Count: 0, Capacity: > 64 })
            {
                _chunks.TrimExcess();
            }

            Invariant.Check(_reserved <= _bytes);
            return true;
        }
    }

    /// <summary>Counts the chunks in the budget. Returns false if that has no room to spare.</summary>
    public bool TryReserve(BufferBudget budget)
    {
        lock (_lock)
        {
            _budget = budget;
            return budget.CanSpare(_bytes - _reserved) && budget.TryCover(ref _reserved, _bytes);
        }
    }

    /// <summary>Accepts no more chunks.</summary>
    /// <param name="discard">True to drop those that it has.</param>
    /// <param name="inline">As in <see cref="Signal.Set"/>.</param>
    public void Complete(bool discard, bool inline = false)
    {
        lock (_lock)
        {
            _isComplete = true;
            while (discard && TryTake(out var chunk))
            {
                ArrayPool<byte>.Shared.Return(chunk.Array);
            }
        }

        Wake(inline);
    }

    private static Chunk Shrink(Chunk chunk)
    {
        var smaller = ArrayPool<byte>.Shared.Rent(chunk.Count);
        chunk.Array.AsSpan(0, chunk.Count).CopyTo(smaller);
        ArrayPool<byte>.Shared.Return(chunk.Array);
        return chunk with { Array = smaller };
    }
}
