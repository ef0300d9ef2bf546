using System.Buffers;
using Holdfast.Storage;
using Holdfast.Storage.Systems;
using Holdfast.Threading;

namespace Holdfast.Protocols.Resp.Connections;

/// <summary>Joins chunks so that each command lies in one piece. It has no memory between commands.</summary>
/// <remarks>It grows only as bytes arrive. A large length in a header reserves no memory.</remarks>
public sealed class CommandBuffer(Backlog backlog)
{
    /// <summary>Earlier arrays, to which the commands of this round may still point.</summary>
    private readonly List<byte[]> _retired = [];
    private byte[] _array = [];
    private int _end;
    private (ArrivalTime Any, ArrivalTime Last) _arrival;
    private long _leftInRound;
    private ReadOnlyMemory<byte> _unread;

    /// <summary>The parser cuts off what it has read.</summary>
    public ref ReadOnlyMemory<byte> Unread => ref _unread;

    /// <summary>The arrival of the last byte that the parser has read.</summary>
    public ArrivalTime Arrival => _unread.IsEmpty ? _arrival.Last : _arrival.Any;

    /// <summary>A round takes only chunks that have arrived by now, so its replies do not wait for later commands.</summary>
    public void BeginRound() => _leftInRound = Math.Min(backlog.Bytes, 2 * Receiver.MaxChunkBytes);

    /// <summary>Appends the next chunk of this round, if there is one.</summary>
    public bool TryTakeChunk()
    {
        if (_leftInRound <= 0 || !backlog.TryTake(out var chunk))
        {
            return false;
        }

        Invariant.Check(chunk.Arrival.Last.Latest >= _arrival.Last.Latest);
        (_arrival, _leftInRound) = (chunk.Arrival, _leftInRound - chunk.Size);
        var length = _unread.Length + chunk.Count;
        if (_unread.IsEmpty)
        {
            MoveTo(chunk.Array);
        }
        else
        {
            if (_end + chunk.Count > _array.Length)
            {
                MoveTo(ArrayPool<byte>.Shared.Rent(length));
            }

            chunk.Array.AsSpan(0, chunk.Count).CopyTo(_array.AsSpan(_end));
            ArrayPool<byte>.Shared.Return(chunk.Array);
        }

        _end += chunk.Count;
        _unread = _array.AsMemory(_end - length, length);
        return true;
    }

    /// <summary>Frees all but the unread bytes. No command may use the others any more.</summary>
    public void EndRound()
    {
        if (_unread.Length < _array.Length / 2)
        {
            MoveTo(_unread.IsEmpty ? [] : ArrayPool<byte>.Shared.Rent(_unread.Length));
        }

        foreach (var array in _retired)
        {
            ValuePool.Return(array);
        }

        _retired.Clear();
    }

    public void Clear()
    {
        _unread = default;
        EndRound();
    }

    private void MoveTo(byte[] next)
    {
        if (_array.Length > 0)
        {
            _retired.Add(_array);
        }

        _unread.CopyTo(next);
        (_array, _end) = (next, _unread.Length);
        _unread = next.AsMemory(0, _end);
    }
}
