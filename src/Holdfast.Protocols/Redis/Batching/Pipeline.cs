using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Batching;

/// <summary>The commands of one connection that have arrived and have no reply yet.</summary>
/// <remarks>
/// One <see cref="Batch"/> runs at a time, so commands that have arrived together share one read and one commit. On a store that commits
/// only one key at a time, an <see cref="Overlap"/> runs the batches of different keys side by side.
/// </remarks>
internal sealed class Pipeline(Dispatcher dispatcher, Client client, IBufferWriter<byte> output)
{
    private const int MaxCommands = 128;

    private readonly Transaction _transaction = dispatcher.Server.Sessions.CreateTransaction();
    private PendingCommand[] _commands = new PendingCommand[1];
    private int _count;
    private int _answered;

    public bool IsIdle => _count == 0;

    /// <summary>Whether the commands must run before another is added.</summary>
    public bool MustRun { get; private set; }

    /// <summary>What the replies in the output have reserved in the budget.</summary>
    public long Reserved { get; private set; }

    private ArraySegment<PendingCommand> Unanswered => new(_commands, _answered, _count - _answered);

    /// <summary>Whether the commands so far must run before this one is added.</summary>
    public bool MustRunBefore(Call call) => !IsIdle && BatchPlan.KindOf(call) != BatchPlan.KindOf(_commands[0]);

    public void Add(PendingCommand command)
    {
        if (_count == _commands.Length)
        {
            Array.Resize(ref _commands, 2 * _count);
        }

        dispatcher.Begin(_commands[_count++] = command);
        MustRun = _count == MaxCommands || command.IsFinished || BatchPlan.KindOf(command) == BatchKind.Alone;
    }

    /// <summary>Runs the next batch or overlap, and writes the replies that are then due. It throws nothing.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask RunNextAsync()
    {
        var running = Start(out var batch);
        using var memoryOfReplies = batch;
        if (running.IsCompleted)
        {
            await running;
        }
        else
        {
            client.Replies.Begin();
            await running;
            client.Replies.End();
        }

        if (client.Inbox.Plan is not null)
        {
            client.Replies.Begin();
            await client.Inbox.ApplyPlanAsync();
            client.Replies.End();
        }

        if (client.Inbox.Subscriber is { QueuedBeforeChange: > 0 and var due })
        {
            client.Inbox.Write(output, due);
        }

        client.Dialect.ReportLoad(client.Notes.Load, output);
        for (; _answered < _count && _commands[_answered].IsFinished; _answered++)
        {
            if (client.Dialect.TakesBack(_commands[_answered].Failure))
            {
                HandBack();
                return;
            }

            if (client.Connection.HasHungUp)
            {
                KeepIfLogout(_commands[_answered]);
            }

            Reserved += _commands[_answered].Reserved;
            Write(dispatcher.End(_commands[_answered]));
            _commands[_answered].Reply = default; // or its value would stay in memory until the last command has its reply
        }

        if (_answered == _count)
        {
            Clear();
        }
    }

    /// <summary>Writes a reply that belongs to no call. The pipeline must be idle.</summary>
    public void Write(in Reply reply)
    {
        client.Dialect.NoteWritten(reply, client.IsResp3);
        new RespWriter(output, client.IsResp3).Write(reply);
    }

    /// <summary>The replies have left, or never will.</summary>
    public void ReleaseReplies()
    {
        dispatcher.Server.Sessions.Limits.Buffers.Release(Reserved);
        Reserved = 0;
    }

    /// <summary>Drops the commands that have no reply, because the connection has ended.</summary>
    public void Abandon()
    {
        DropUnanswered();
        ReleaseReplies();
    }

    /// <summary>Hands a delete to the <see cref="Resp.Connections.LeftLogouts"/>. A proxy does that itself for its clients.</summary>
    private void KeepIfLogout(PendingCommand command)
    {
        var outcome = (command.Failure as OperationException)?.Outcome;
        var mayWorkLater = outcome == Outcome.Busy || (outcome == Outcome.Unavailable && !command.IsPermanentFailure);
        if (!mayWorkLater || command is not { IsAdmitted: true, Command.Name: "DEL" or "UNLINK" } || client.Dialect.FailsOver)
        {
            return;
        }

        // Some frameworks delete a session in the pipeline that saves it. Alone, that delete would log the user out.
        var saves = Unanswered.Where(later => later.IsAdmitted && later.Operation.HasFlag(Operation.Write));
        var (sessions, origin) = (dispatcher.Server.Sessions, client.Origin);
        foreach (var named in command.NamedKeys().Except(saves.SelectMany(save => save.NamedKeys())))
        {
            SessionKey key = new(named.Utf8.ToArray());
            dispatcher.Server.LeftLogouts.Add(key.Utf8.Length, client.Address, async _ =>
                await sessions.DeleteAsync(key, Condition.Always, origin) is not (Outcome.Unavailable or Outcome.Busy)
            );
        }
    }

    /// <summary>Leaves a failed command and all behind it to the proxy, which can keep their order on another instance.</summary>
    private void HandBack()
    {
        var unanswered = _commands[_answered.._count];
        var inDoubt = Array.FindLastIndex(unanswered, command => command.MayHaveWritten) + 1;
        var error = client.Dialect.HasCancelled ? default : dispatcher.End(unanswered[0]);

        // An instance leaves the pool because another one serves, so the proxy should wait for that one.
        client.Dialect.HandBack(inDoubt, error, unanswered[0].IsPermanentFailure && !dispatcher.Server.Sessions.Gate.HasLeftPool);
        client.Connection.Close();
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

    /// <param name="batch">Null unless the next commands run as one batch.</param>
    private ValueTask Start(out Batch? batch)
    {
        Invariant.Check(_answered < _count);
        batch = null;
        if (_commands[_answered].IsFinished)
        {
            return ValueTask.CompletedTask;
        }

        if (BatchPlan.KindOf(_commands[_answered]) == BatchKind.Subscriptions)
        {
            return SubscribeAsync();
        }

        return Overlap.TryPlan(dispatcher, client, Unanswered)?.RunAsync()
            ?? (batch = Batch.Next(Unanswered, _transaction)).ServeAsync(dispatcher.Shared);
    }

    /// <summary>Subscriptions touch no key, so they need no transaction.</summary>
    private async ValueTask SubscribeAsync()
    {
        var (commands, limits) = (Unanswered.Where(command => !command.IsFinished).ToList(), dispatcher.Server.Sessions.Limits);
        foreach (var command in commands)
        {
            if (command.IsLong)
            {
                await Task.Yield();
            }

            try
            {
                (command.Reply, command.IsFinished) = (await command.Command!.RunAsync(command), true);
            }
            catch (Exception failure)
            {
                command.Fail(failure);
            }
        }

        var reserved = 0L;
        if (!limits.Buffers.TryCover(ref reserved, commands.Sum(command => command.Reply.Size)))
        {
            client.Inbox.DiscardPlan();
            commands.ForEach(command => command.Fail(OperationException.Busy(limits.BufferedBytes)));
        }

        Reserved += reserved;
    }

    private void Clear()
    {
        Array.Clear(_commands, 0, _count);
        (_count, _answered, MustRun) = (0, 0, false);
    }
}
