using System.Diagnostics;
using System.Runtime.CompilerServices;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Requests;

namespace Holdfast.Protocols.Redis.Batching;

/// <summary>
/// Commands that run in one transaction, in their order. One commit stores all their changes, so their order also holds in a crash.
/// A batch may finish only its first commands. The others then run in later batches.
/// </summary>
/// <remarks>
/// Separate commits would cost an fsync each. If they were sent without waiting, a conflict of one would let the next overtake
/// it. The price is that a read between two writes fails with them in an outage. And if a batch edits a logged-out key several
/// times, all edits are dropped, but each reply looks as if the earlier edits had applied.
/// </remarks>
public sealed class Batch : Request
{
    /// <summary>A batch ends when its replies exceed the values that it has read by so much. They then leave before more are built.</summary>
    private const int MaxExtraReplyBytes = 256 * 1024;

    private readonly ArraySegment<PendingCommand> _commands;

    /// <summary>The index of the command whose method runs or has thrown.</summary>
    private int? _running;
    private int _replies;
    private long _replyBytes;

    /// <param name="commands">A single one, or some that a <see cref="BatchPlan"/> has accepted.</param>
    /// <param name="isShared">True for the commands of several connections. Their replies do not use the transaction's memory.</param>
    public Batch(ArraySegment<PendingCommand> commands, Transaction transaction, WaitingClient client, bool isShared = false)
        : base(commands[0].Server.Sessions.Gate, transaction, client)
    {
        var (first, deletes) = (commands[0], false);
        (_commands, CommandCount, ArrivedAt) = (commands, commands.Count, first.Arrival.Latest);
        foreach (var command in commands)
        {
            Invariant.Check(!command.IsFinished);
            (Bytes, ArrivedAt) = (Bytes + command.Arguments.Size, Math.Min(ArrivedAt, command.Arrival.Latest));
            NeedsReceipts |= command.Client.Dialect.NeedsReceipts;
            IsLong |= command.IsLong;
            deletes |= (command.Operation & Operation.Delete) != 0;
        }

        var writesNamedKeys = first.CountsAsWrite && !deletes && BatchPlan.KindOf(first) == BatchKind.Keys;
        if (isShared || (writesNamedKeys && Gate.Store.Supports(first.Key, Need.Conditions)))
        {
            Sharing = isShared ? Sharing.Shared : Sharing.Possible;
        }

        Relaxation = commands.Count == 1 ? first.Command!.Relaxation : Relaxation.None;
        UsesFewItems = commands.Count == 1 && first.UsesFewItems;
        MayWrite = first is { CountsAsWrite: true, MayWrite: true, Operation: not (Operation.Read | Operation.Delete) };
    }

    public ArraySegment<PendingCommand> Commands => _commands;

    public override IEnumerable<SessionKey> WrittenKeys =>
        _commands.Where(command => command.CountsAsWrite && command.MayWrite).SelectMany(command => command.NamedKeys());

    /// <summary>The commands of the same connection that wait for a later batch.</summary>
    private ArraySegment<PendingCommand> Behind { get; init; } = ArraySegment<PendingCommand>.Empty;

    /// <summary>The batch that these commands of one connection begin with.</summary>
    public static Batch Next(ArraySegment<PendingCommand> commands, Transaction transaction)
    {
        var count = BatchPlan.CountNext(commands[0].Server.Sessions, commands);
        return new(commands[..count], transaction, commands[0].Client.Waiting) { Behind = commands[count..] };
    }

    /// <summary>Finishes some commands, or makes the next batch smaller. It throws nothing. The replies last until the batch is disposed.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask ServeAsync(SharedBatches shared)
    {
        if (_commands[0].Span is { } span)
        {
            Activity.Current = span; // the parent of the store's spans
        }

        if (IsLong)
        {
            await Task.Yield();
        }

        var runner = _commands[0].Server.Sessions.Runner;
        var result = await runner.RunAsync(this);
        if (result is Attempt.Locked(var keys))
        {
            result = await shared.ShareAsync(this, keys);
            result ??= _commands.Any(command => command.IsFinished) ? null : await runner.RunAsync(this);
        }

        foreach (var command in _commands)
        {
            command.HasWaited |= HasWaited;
        }

        switch (result)
        {
            case Attempt.Done:
                Finish();
                break;
            case Attempt.Failed failed:
                Recover(failed);
                break;
            case Attempt.Overtaken save:
                Refuse(save);
                break;
            case Attempt.NoReceipt:
                _commands[0].Client.Dialect.NoteReceiptRefused();
                Fail(
                    _commands[0],
                    new(OperationException.StorageFailed(Outcome.Unavailable), IsInDoubt: false, IsPermanent: false)
                );
                break;
            case Attempt.Split when Sharing != Sharing.Shared:
                SplitAt(_commands.Count / 2);
                break;
            default: // another batch has run the commands, or each client runs its own
                Invariant.Check(result is null or Attempt.Split);
                break;
        }

        DropUnusedReplies();
        Release();
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask RunAsync()
    {
        (_replies, _replyBytes, _running) = (0, 0, null);
        var readsAhead = _commands.Count > 1 && !Transaction.Limits.Buffers.IsNearlyFull;
        foreach (var command in _commands)
        {
            // An earlier attempt of an EXEC may have selected another database, or planned a subscription.
            command.Client.Database = command.Database;
            command.Client.Inbox.DiscardPlan();
            command.Transaction = Transaction;
            if (readsAhead || command.KeyCount > 1)
            {
                command.ExpectKeys();
            }
        }

        for (; _replies < _commands.Count && _replyBytes < Transaction.HeldBytes + MaxExtraReplyBytes; _replies++)
        {
            var command = _commands[_replies];
            _running = _replies;
            Transaction.BeginCommand(command.Context);
            try
            {
                (command.Reply, command.Failure) = (await command.Command!.RunAsync(command), null);
                Transaction.CoverReplies(_replyBytes += command.Reply.Size);
            }
            catch (CommandException error)
            {
                (command.Reply, command.Failure) = (default, error);
            }

            command.Effect = Transaction.EndCommand();
        }

        _running = null;
        if (Behind.Count > 0 && (Transaction.Done & Operation.Delete) != 0)
        {
            AnnounceSaves();
        }

        // The read may have hung in an outage. The commands of a client that has left meanwhile must not be committed.
        if (Sharing == Sharing.Shared && _commands.Any(command => command.Client.Waiting.HasGivenUp(command.Arrival.Latest)))
        {
            throw new AttemptException(new Attempt.Split());
        }
    }

    public override Change[] ListReceipts() =>
        [
            .. _commands[.._replies]
                .GroupBy(
                    command => command.Client,
                    command =>
                        Plan.OnlyPublishes ? Reply.Sequence()
                        : command.Failure is { } error ? Reply.Error(error.Message)
                        : command.Reply
                )
                .Select(replies => replies.Key.Dialect.ReceiptOf(replies, replies.Key.IsResp3, Transaction.NowMs))
                .OfType<Change>(),
        ];

    private static bool HasEdited(PendingCommand command) =>
        command.Operation.HasFlag(Operation.Write)
        && command.Effect.Done.HasFlag(Operation.Read)
        && command.Effect.Done != Operation.Read;

    /// <summary>Whether a delete is a logout must not depend on where its batch ends.</summary>
    private void AnnounceSaves()
    {
        var saves = Behind.Where(command => !command.IsFinished && command.IsSave);
        foreach (var key in saves.SelectMany(save => save.NamedKeys()))
        {
            Transaction.ExpectSave(key);
        }
    }

    /// <summary>Fails a save together with the delete that prepares it. Alone, that delete could remove a newer session.</summary>
    private void Refuse(Attempt.Overtaken save)
    {
        foreach (var command in _commands.Where(command => _commands.Count == 1 || BelongsToSave(command)))
        {
            command.Fail(Errors.Overtaken());
            command.Client.Inbox.DiscardPlan();
            command.Effect = new(command.Effect.Done);
            Transaction.Tombstones.ReportRefused();
        }

        bool BelongsToSave(PendingCommand command) =>
            command.Arrival.Latest <= save.ArrivedAt
            && (command.Operation.HasFlag(Operation.Write) || command is { Operation: Operation.Delete, KeyCount: 1 })
            && command.NamedKeys().Contains(save.Key);
    }

    private void Finish()
    {
        WaitingClient? client = null;
        foreach (var command in _commands[.._replies])
        {
            if (client != command.Client.Waiting)
            {
                client = command.Client.Waiting;
                NoteUses(client.Past);
            }

            command.Reserved = _replyBytes > BufferBudget.ExemptBytes ? Transaction.TakeReservation(command.Reply.Size) : 0;
            command.Reply = Sharing == Sharing.Shared ? command.Reply.Copy() : command.Reply;
            command.IsFinished = true;
        }
    }

    /// <summary>The replies of a failed attempt refer to values that the budget no longer counts.</summary>
    private void DropUnusedReplies()
    {
        foreach (var command in _commands)
        {
            if (!command.IsFinished || command.Failure is not null)
            {
                command.Reply = default;
            }
        }
    }

    /// <summary>Fails the commands that are in doubt, or that would fail alone too. The others run again in smaller batches.</summary>
    private void Recover(Attempt.Failed failed)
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
        else if (failed.Error.Outcome == Outcome.Busy)
        {
            // If the rest stayed together, it would be read again after each command that is refused.
            for (var index = 1; index < _commands.Count; index++)
            {
                SplitAt(index);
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

    private void Fail(PendingCommand command, Attempt.Failed failed)
    {
        if (failed.IsInDoubt)
        {
            command.Client.Waiting.Past.NoteUseOfAny(Gate.Time);
        }

        command.Fail(failed.Error);
        command.Client.Inbox.DiscardPlan();
        (command.IsInDoubt, command.IsPermanentFailure) = (failed.IsInDoubt, failed.IsPermanent);
        command.Effect = new(Transaction.Done, Written: command.Effect.Written);
    }
}
