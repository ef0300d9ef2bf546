using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Operations.Waiting;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;

namespace Holdfast.Redis.Batching;

/// <summary>The commands of one connection that have arrived and have no reply yet. They take effect in their order.</summary>
/// <remarks>One <see cref="Batch"/> runs at a time. So commands that have arrived together share one read and one commit.</remarks>
internal sealed class Pipeline(CommandRunner runner, Client client, PendingReplies pending, IBufferWriter<byte> output)
    : IKeyWriter
{
    private const int MaxCommands = 128;

    private PendingCommand[] _commands = new PendingCommand[1];
    private int _count;
    private int _answered;

    /// <summary>Holds the place of the commands behind a slow batch.</summary>
    private StorageWait? _behind;

    public bool IsIdle => _count == 0;

    /// <summary>Whether the commands must run before another is added.</summary>
    public bool MustRun { get; private set; }

    /// <summary>What the replies in the output have reserved in the budget.</summary>
    public long Reserved { get; private set; }

    /// <summary>Whether the commands so far must run before this one is added.</summary>
    public bool MustRunBefore(Call call) => !IsIdle && BatchPlan.KindOf(call) != BatchPlan.KindOf(_commands[0].Call);

    public void Add(Call call)
    {
        if (_count == _commands.Length)
        {
            Array.Resize(ref _commands, 2 * _count);
        }

        var command = _commands[_count++] = runner.Begin(call);
        MustRun = _count == MaxCommands || command.IsFinished || BatchPlan.KindOf(call) == BatchKind.Alone;
    }

    /// <summary>Runs the next batch, and writes the replies that are then due. It throws nothing.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask RunNextAsync()
    {
        using var batch = _commands[_answered].IsFinished ? null : NextBatch();
        if (batch is not null)
        {
            var running = runner.Batches.RunAsync(batch);
            var isPending = !running.IsCompleted;
            if (isPending)
            {
                pending.Begin(this, batch);
            }

            await running;
            var pushing = isPending ? pending.EndAsync() : Task.CompletedTask;

            // Without a gap, or a logout that has waited for the batch could overtake the commands that it has left.
            if (batch.Wait.HoldsPlace && _commands[_answered.._count].Any(command => !command.IsFinished))
            {
                HoldPlaceOfRest(batch);
            }

            batch.End();
            await pushing;
        }

        if (client.Inbox.Subscriber is { QueuedBeforeChange: > 0 and var due })
        {
            client.Inbox.Write(output, due);
        }

        // The replies may use the memory of the batch.
        for (; _answered < _count && _commands[_answered].IsFinished; _answered++)
        {
            if (client.Link is { } link && ProxyCommands.IsFailureOfInstance(_commands[_answered].Failure))
            {
                HandBack(link);
                return;
            }

            Reserved += _commands[_answered].Reserved;
            Write(runner.End(_commands[_answered]));
        }

        if (_answered == _count)
        {
            Clear();
        }
    }

    /// <summary>Lets later writes of their keys wait for the commands. Another thread calls this while a batch runs.</summary>
    public void HoldPlaces(Batch running)
    {
        running.Wait.HoldPlace();
        if (_answered + running.Commands.Count < _count && (running.Wait.HoldsPlace || running.Wait.Writer is null))
        {
            HoldPlaceOfRest(running);
        }
    }

    public IEnumerable<SessionKey> NamedKeys() => Batch.KeysWrittenBy(_commands[_answered.._count]);

    /// <summary>Writes a reply that belongs to no call. The pipeline must be idle.</summary>
    public void Write(in Reply reply) => new RespWriter(output, client.IsResp3).Write(reply);

    /// <summary>The replies have left, or never will.</summary>
    public void ReleaseReplies()
    {
        runner.Server.Sessions.Limits.Buffers.Release(Reserved);
        Reserved = 0;
    }

    /// <summary>Drops the commands that have no reply, because the connection has ended.</summary>
    public void Abandon()
    {
        DropUnanswered();
        ReleaseReplies();
    }

    /// <summary>Leaves a failed command and all behind it to the proxy, which can keep their order on another instance.</summary>
    private void HandBack(ProxyLink link)
    {
        var unanswered = _commands[_answered.._count];
        var inDoubt = Array.FindLastIndex(unanswered, command => command.IsInDoubt) + 1;
        var error = link.IsStoppedByFence ? default : runner.End(unanswered[0]);

        // An instance leaves the pool because another one serves, so the proxy should wait for that one.
        link.End(inDoubt, error, unanswered[0].IsHopeless && !runner.Server.Sessions.HasLeftPool());
        client.HasQuit = true;
        DropUnanswered();
    }

    private void DropUnanswered()
    {
        foreach (var command in _commands.AsSpan(_answered.._count))
        {
            Reserved += command.Reserved;
            command.Span?.Dispose();
        }

        Clear();
    }

    private void HoldPlaceOfRest(Batch running)
    {
        _behind ??= new(client.Waiting, (running.Wait.Arrival.Time, long.MaxValue), commands: 0, bytes: 0) { Writer = this };
        _behind.HoldPlace();
    }

    private Batch NextBatch()
    {
        var count = BatchPlan.CountNext(runner.Server.Sessions, _commands.AsSpan(_answered.._count));
        return new(new ArraySegment<PendingCommand>(_commands, _answered, count), client.Waiting, client.Waiting.NextArrival());
    }

    private void Clear()
    {
        Array.Clear(_commands, 0, _count);
        _behind?.Dispose();
        (_count, _answered, _behind, MustRun) = (0, 0, null, false);
    }
}
