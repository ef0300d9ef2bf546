using System.Diagnostics;
using System.Runtime.CompilerServices;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Sessions;
using Holdfast.Transactions;
using Holdfast.Transactions.Running;

namespace Holdfast.Redis.Batching;

/// <summary>
/// Commands that run in one transaction, in their order. One commit stores all their changes, so their order also holds in a crash.
/// A batch may finish only its first commands. The others then run in later batches.
/// </summary>
/// <remarks>
/// Separate commits would cost an fsync each. If they were sent without waiting, a conflict of one would let the next overtake
/// it. The price is that a read between two writes fails with them in an outage. And if a batch edits a logged-out key several
/// times, all edits are dropped, but each reply looks as if the earlier edits had applied.
/// </remarks>
internal sealed class Batch : IWork, IDisposable
{
    /// <summary>A batch ends when its replies exceed the values that it has read by so much. They then leave before more are built.</summary>
    private const int MaxExtraReplyBytes = 256 * 1024;

    private readonly ArraySegment<PendingCommand> _commands;
    private readonly Transaction _transaction;

    /// <summary>The index of the command whose method runs or has thrown.</summary>
    private int? _running;
    private int _replies;
    private long _replyBytes;

    /// <param name="commands">A single one, or some that a <see cref="BatchPlan"/> has accepted.</param>
    /// <param name="isShared">True for the commands of several connections. Their replies do not use the transaction's memory.</param>
    public Batch(ArraySegment<PendingCommand> commands, WaitingClient client, bool isShared = false)
    {
        var (first, sessions) = (commands[0], commands[0].Call.Server.Sessions);
        (_commands, ArrivedAt) = (commands, first.Call.ArrivedAt);
        var (isLong, deletes) = (false, false);
        foreach (var command in commands)
        {
            Invariant.Check(!command.IsFinished);
            (Bytes, ArrivedAt) = (Bytes + command.Call.Arguments.Size, Math.Min(ArrivedAt, command.Call.ArrivedAt));
            NeedsReceipts |= command.Call.Client.Dialect.NeedsReceipts;
            isLong |= command.Call.IsLong;
            deletes |= (command.Operation & Operation.Delete) != 0;
        }

        var writesNamedKeys = first.MayWrite && !deletes && BatchPlan.KindOf(first.Call) == BatchKind.Keys;
        if (isShared || (writesNamedKeys && sessions.Store.Supports(first.Call.Key, Need.Conditions)))
        {
            Sharing = isShared ? Sharing.Shared : Sharing.Possible;
        }

        Runner = new(sessions, client, this);
        _transaction = new(sessions, Bytes, Runner)
        {
            Relaxation = commands.Count == 1 ? first.Call.Command!.Relaxation : Relaxation.None,
            IsLong = isLong,
            UsesFewItems = commands.Count == 1 && first.Call.UsesFewItems,
            MayWrite = first.MayWrite && first.Call.MayWrite && first.Operation != (Operation.Read | Operation.Delete),
        };
    }

    public ArraySegment<PendingCommand> Commands => _commands;

    public Runner Runner { get; }

    public long ArrivedAt { get; }

    public int CommandCount => _commands.Count;

    public long Bytes { get; }

    public Sharing Sharing { get; }

    public bool NeedsReceipts { get; }

    public IEnumerable<SessionKey> WrittenKeys =>
        _commands.Where(command => command.MayWrite && command.Call.MayWrite).SelectMany(command => command.Call.NamedKeys());

    /// <summary>The commands of the same connection that wait for a later batch.</summary>
    private ArraySegment<PendingCommand> Behind { get; init; } = ArraySegment<PendingCommand>.Empty;

    /// <summary>The batch that these commands of one connection begin with.</summary>
    public static Batch Next(ArraySegment<PendingCommand> commands)
    {
        var count = BatchPlan.CountNext(commands[0].Call.Server.Sessions, commands);
        return new(commands[..count], commands[0].Call.Client.Waiting) { Behind = commands[count..] };
    }

    /// <summary>Finishes some commands, or makes the next batch smaller. It throws nothing. The replies last until the batch is disposed.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask ServeAsync(SharedBatches shared)
    {
        using var runner = Runner;
        if (_commands[0].Span is { } span)
        {
            Activity.Current = span; // the parent of the store's spans
        }

        if (_transaction.IsLong)
        {
            await Task.Yield();
        }

        var result = await runner.RunAsync(_transaction);
        if (result is RunResult.Contended(var keys))
        {
            result = await shared.ShareAsync(this, keys);
            result ??= _commands.Any(command => command.IsFinished) ? null : await runner.RunAsync(_transaction);
        }

        foreach (var command in _commands)
        {
            command.HasWaited |= runner.HasWaited;
        }

        switch (result)
        {
            case RunResult.Done:
                Finish();
                break;
            case RunResult.Failed failed:
                Recover(failed);
                break;
            case RunResult.Overtaken save:
                Refuse(save);
                break;
            case RunResult.NoReceipt:
                _commands[0].Call.Client.Dialect.NoteReceiptRefused();
                Fail(
                    _commands[0],
                    new(OperationException.StorageFailed(Outcome.Unavailable), IsInDoubt: false, IsPermanent: false)
                );
                break;
            case RunResult.Split when Sharing != Sharing.Shared:
                SplitAt(_commands.Count / 2);
                break;
            default: // another batch has run the commands, or each client runs its own
                Invariant.Check(result is null or RunResult.Split);
                break;
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    async ValueTask IWork.RunAsync()
    {
        (_replies, _replyBytes, _running) = (0, 0, null);
        foreach (var command in _commands)
        {
            // An earlier attempt of an EXEC may have selected another database, or planned a subscription.
            command.Call.Client.Database = command.Database;
            command.Call.Client.Inbox.DiscardPlan();
            command.Call.Transaction = _transaction;
            if (_commands.Count > 1 || command.Call.KeyCount > 1)
            {
                command.Call.ExpectKeys();
            }
        }

        for (; _replies < _commands.Count && _replyBytes < _transaction.HeldBytes + MaxExtraReplyBytes; _replies++)
        {
            var command = _commands[_replies];
            (_running, _transaction.ArrivedAt, _transaction.Uncertainty) = (
                _replies,
                command.Call.ArrivedAt,
                command.Call.Uncertainty
            );
            (_transaction.Requester, _transaction.Running) = (command.Call.Client, command.Operation);
            try
            {
                (command.Reply, command.Failure) = (await command.Call.Command!.RunAsync(command.Call), null);
                _transaction.CoverReplies(_replyBytes += command.Reply.Size);
            }
            catch (CommandException error)
            {
                (command.Reply, command.Failure) = (default, error);
            }

            command.Effect = _transaction.EndCommand();
        }

        _running = null;
        if (Behind.Count > 0 && (_transaction.Done & Operation.Delete) != 0)
        {
            AnnounceSaves();
        }

        // The read may have hung in an outage. The commands of a client that has left meanwhile must not be committed.
        if (Sharing == Sharing.Shared && _commands.Any(command => command.Call.Client.Waiting.HasGivenUp(command.Call.ArrivedAt)))
        {
            throw new AttemptException(new Attempt.MustSplit());
        }
    }

    public Change[] ListReceipts() =>
        [
            .. _commands[.._replies]
                .GroupBy(
                    command => command.Call.Client,
                    command =>
                        _transaction.OnlyPublishes ? Reply.Sequence()
                        : command.Failure is { } error ? Reply.Error(error.Message)
                        : command.Reply
                )
                .Select(replies => replies.Key.Dialect.ReceiptOf(replies, replies.Key.IsResp3, _transaction.NowMs))
                .OfType<Change>(),
        ];

    public void Dispose() => _transaction.Dispose();

    private static bool HasEdited(PendingCommand command) =>
        command.Operation.HasFlag(Operation.Write)
        && command.Effect.Done.HasFlag(Operation.Read)
        && command.Effect.Done != Operation.Read;

    /// <summary>Whether a delete is a logout must not depend on where its batch ends.</summary>
    private void AnnounceSaves()
    {
        var saves = Behind.Where(command => !command.IsFinished && command.IsSave);
        foreach (var key in saves.SelectMany(save => save.Call.NamedKeys()))
        {
            _transaction.ExpectSave(key);
        }
    }

    /// <summary>Fails a save together with the delete that prepares it. Alone, that delete could remove a newer session.</summary>
    private void Refuse(RunResult.Overtaken save)
    {
        foreach (var command in _commands.Where(command => _commands.Count == 1 || BelongsToSave(command)))
        {
            command.Fail(Errors.Overtaken());
            command.Call.Client.Inbox.DiscardPlan();
            command.Effect = new(command.Effect.Done);
            _transaction.Service.Tombstones.ReportRefused();
        }

        bool BelongsToSave(PendingCommand command) =>
            command.Call.ArrivedAt <= save.ArrivedAt
            && (command.Operation.HasFlag(Operation.Write) || command is { Operation: Operation.Delete, Call.KeyCount: 1 })
            && command.Call.NamedKeys().Contains(save.Key);
    }

    private void Finish()
    {
        WaitingClient? client = null;
        foreach (var command in _commands[.._replies])
        {
            if (client != command.Call.Client.Waiting)
            {
                client = command.Call.Client.Waiting;
                _transaction.NoteUses(client.Past);
            }

            command.Reserved = _replyBytes > BufferBudget.ExemptBytes ? _transaction.TakeReservation(command.Reply.Size) : 0;
            command.Reply = Sharing == Sharing.Shared ? command.Reply.Copy() : command.Reply;
            command.IsFinished = true;
        }
    }

    /// <summary>Fails the commands that are in doubt, or that would fail alone too. The others run again in smaller batches.</summary>
    private void Recover(RunResult.Failed failed)
    {
        if (_commands.Count > 1 && failed.Error.Outcome == Outcome.OutOfSpace)
        {
            // Alone, a logout and the removal from its index can use the disk's reserve. An edit in doubt must not run twice.
            for (var index = 0; index < _commands.Count; index++)
            {
                SplitAt(index + 1);
                if (failed.IsInDoubt && index < _replies && HasEdited(_commands[index]))
                {
                    Fail(_commands[index], failed);
                }
            }
        }
        else if (_commands.Count == 1 || failed.IsInDoubt || !failed.IsPermanent)
        {
            foreach (var command in _commands)
            {
                Fail(command, failed);
            }
        }
        else
        {
            SplitAt(Math.Max(_running ?? 1, 1));
            if (_running is { } culprit && failed.Error.Outcome is Outcome.Invalid or Outcome.ValueTooLarge)
            {
                Fail(_commands[culprit], failed); // a second attempt would count the refusal twice
            }
        }
    }

    /// <summary>Lets the next batch end before a command.</summary>
    private void SplitAt(int index)
    {
        if (index < _commands.Count)
        {
            _commands[index].StartsBatch = true;
        }
    }

    private void Fail(PendingCommand command, RunResult.Failed failed)
    {
        if (failed.IsInDoubt)
        {
            command.Call.Client.Waiting.Past.NoteUseOfAny(_transaction.Service.Time);
        }

        command.Fail(failed.Error);
        command.Call.Client.Inbox.DiscardPlan();
        (command.IsInDoubt, command.IsPermanentFailure) = (failed.IsInDoubt, failed.IsPermanent);
        command.Effect = new(_transaction.Done, Written: command.Effect.Written);
    }
}
