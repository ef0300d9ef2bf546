using System.Buffers;
using Holdfast.Operations;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Protocol;

namespace Holdfast.Redis;

/// <summary>The commands of one connection that have started, in the order of their replies.</summary>
/// <remarks>
/// Commands for different keys do not wait for each other, so that their writes share an fsync. A command that has not exactly one key runs
/// alone, and none starts behind one that waits for the storage.
/// </remarks>
internal sealed class Pipeline(CommandRunner runner, Client client, PendingReplies pending, IBufferWriter<byte> output)
{
    private const int MaxStarted = 128;

    /// <summary>Each may answer with a value that the budget does not count.</summary>
    private const int MaxReads = 16;

    private readonly List<(Call Call, ValueTask<Reply> Running)> _started = [];

    private int _reads;

    public bool IsIdle => _started.Count == 0;

    /// <summary>What the replies in the output have reserved in the budget.</summary>
    public long Reserved { get; private set; }

    /// <summary>Whether the commands that have started must finish before this one.</summary>
    public bool MustWait(Call call)
    {
        if (IsIdle || client.Waiting.IsWaiting)
        {
            return !IsIdle;
        }

        if (_started.Count == MaxStarted || _reads == MaxReads || RunsAlone(call) || RunsAlone(_started[^1].Call))
        {
            return true;
        }

        var key = call.NameOfKey(0).Span;
        foreach (var (other, _) in _started)
        {
            if (key.SequenceEqual(other.NameOfKey(0).Span))
            {
                return true;
            }
        }

        return false;
    }

    public void Start(Call call)
    {
        var running = runner.RunAsync(call);
        if (IsIdle && running.IsCompletedSuccessfully)
        {
            Answer(call, running.Result);
        }
        else
        {
            _started.Add((call, running));
            _reads += MayRead(call) ? 1 : 0;
        }
    }

    /// <summary>Waits for all commands, and writes their replies.</summary>
    public async ValueTask FinishAsync()
    {
        if (IsIdle)
        {
            return;
        }

        pending.Begin(_started);
        foreach (var (call, running) in _started)
        {
            Answer(call, await running);
        }

        await pending.EndAsync();
        _started.Clear();
        _reads = 0;
    }

    /// <summary>Writes a reply that belongs to no call. The pipeline must be idle.</summary>
    public void Write(in Reply reply) => new RespWriter(output, client.IsResp3).Write(reply);

    /// <summary>The replies have left, or never will.</summary>
    public void ReleaseReplies()
    {
        runner.Server.Sessions.Limits.Buffers.Release(Reserved);
        Reserved = 0;
    }

    /// <summary>A command that has moved to another thread may have done nothing yet.</summary>
    private static bool MayRead(Call call) =>
        call.Transaction.Done is var done && (done == Operation.None || (done & Operation.Read) != 0);

    private static bool RunsAlone(Call call) => call.KeyCount != 1 || call.Command!.Has(Traits.Alone);

    /// <summary>The reply may use the transaction's memory.</summary>
    private void Answer(Call call, in Reply reply)
    {
        using var transaction = call.Transaction;
        Reserved += transaction.TakeReservation();
        Write(reply);
        client.Waiting.NoteAnswered();
    }
}
