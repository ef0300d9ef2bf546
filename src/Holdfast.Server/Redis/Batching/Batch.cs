using System.Diagnostics;
using System.Runtime.CompilerServices;
using Holdfast.Operations;
using Holdfast.Operations.Waiting;
using Holdfast.Redis.Commands;
using Holdfast.Sessions;

namespace Holdfast.Redis.Batching;

/// <summary>
/// Commands that run in one transaction, in their order. They take effect together, so no other client and no crash can show them in another
/// order. A batch may finish only its first commands. The others then run in later batches.
/// </summary>
internal sealed class Batch : IKeyWriter, IDisposable
{
    /// <summary>A batch ends when its replies exceed the values that it has read by so much. They then leave before more are built.</summary>
    private const int MaxExtraReplyBytes = 256 * 1024;

    private const int NoCommand = -1;

    private readonly ArraySegment<PendingCommand> _commands;
    private readonly bool _isShared;
    private int _running = NoCommand;
    private int _replies;
    private long _replyBytes;
    private bool _isServed;

    /// <param name="commands">A single one, or some that a <see cref="BatchPlan"/> has accepted.</param>
    /// <param name="isShared">True for the commands of several connections. Their replies do not use the transaction's memory.</param>
    public Batch(
        ArraySegment<PendingCommand> commands,
        WaitingClient client,
        (long Time, long Place) arrival,
        bool isShared = false
    )
    {
        (_commands, _isShared) = (commands, isShared);
        var (bytes, isLong, hasWriter) = (0L, false, false);
        foreach (var command in commands)
        {
            bytes += command.Call.Arguments.Size;
            isLong |= command.Call.IsLong;
            hasWriter |= command.Operation != Operation.Read;
        }

        var (first, sessions) = (commands[0], commands[0].Call.Server.Sessions);
        Wait = new StorageWait(client, arrival, commands.Count, bytes) { Writer = hasWriter ? this : null };
        Transaction = new Transaction(sessions, bytes, Wait)
        {
            Relaxation = commands.Count == 1 ? first.Call.Command!.Relaxation : Relaxation.None,
            IsLong = isLong,
            UsesFewItems = commands.Count == 1 && first.Call.UsesFewItems,
            MayWrite = first.MayWrite && first.Call.MayWrite,
            MayWait = !isShared,
            WritesNamedKeys =
                first.MayWrite
                && BatchPlan.KindOf(first.Call) == BatchKind.Keys
                && sessions.Store.Supports(first.Call.Key, Need.Conditions),
        };
    }

    public ArraySegment<PendingCommand> Commands => _commands;

    public StorageWait Wait { get; }

    public Transaction Transaction { get; }

    /// <summary>The batch that these commands of one connection begin with.</summary>
    public static Batch Next(ArraySegment<PendingCommand> commands)
    {
        var (sessions, waiting) = (commands[0].Call.Server.Sessions, commands[0].Call.Client.Waiting);
        return new(commands[..BatchPlan.CountNext(sessions, commands)], waiting, waiting.NextArrival());
    }

    public static IEnumerable<SessionKey> KeysWrittenBy(IEnumerable<PendingCommand> commands) =>
        commands
            .Where(command => command.IsAdmitted && command.Operation != Operation.Read)
            .SelectMany(command => command.Call.NamedKeys());

    public IEnumerable<SessionKey> NamedKeys() => KeysWrittenBy(_commands);

    /// <summary>
    /// As <see cref="Transaction.TryRunAsync"/>, but it throws nothing. When it is done, it has finished its first command, or has said that
    /// fewer commands must try together.
    /// </summary>
    /// <param name="locks">True to lock the keys of the last conflict first.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<RunResult> TryRunAsync(bool locks = false)
    {
        if (_commands[0].Span is { } span)
        {
            Activity.Current = span; // the parent of the store's spans
        }

        try
        {
            if (locks)
            {
                await Transaction.LockAsync();
            }
            else if (Transaction.IsLong)
            {
                await Task.Yield();
            }

            var result = await Transaction.TryRunAsync(this, static batch => batch.RunCommandsAsync());
            if (result == RunResult.Done)
            {
                Finish();
            }

            return result;
        }
        catch (Exception failure)
        {
            Recover(failure);
            return RunResult.Done;
        }
    }

    /// <summary>Lets the next batch end before a command.</summary>
    public void SplitAt(int index)
    {
        if (index < _commands.Count)
        {
            _commands[index].StartsBatch = true;
        }
    }

    /// <summary>Lets later writes of its keys wait. Returns whether the commands behind it should do the same. Thread-safe.</summary>
    public bool HoldPlace()
    {
        Wait.HoldPlace();
        return Wait.HoldsPlace || Wait.Writer is null;
    }

    /// <summary>Releases the place among the waiting writes. The replies stay valid until the batch is disposed.</summary>
    public void End() => Wait.End(_isServed);

    public void Dispose() => Transaction.Dispose();

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask RunCommandsAsync()
    {
        (_replies, _replyBytes, _running) = (0, 0, NoCommand);
        foreach (var command in _commands)
        {
            command.Call.Client.Database = command.Database; // an earlier attempt may have selected another
            command.Call.Transaction = Transaction;
            if (_commands.Count > 1 || command.Call.KeyCount > 1)
            {
                command.Call.ExpectKeys();
            }
        }

        for (; _replies < _commands.Count && _replyBytes < Transaction.HeldBytes + MaxExtraReplyBytes; _replies++)
        {
            var command = _commands[_running = _replies];
            try
            {
                (command.Reply, command.Failure) = (await command.Call.Command!.RunAsync(command.Call), null);
                Transaction.CoverReplies(_replyBytes += command.Reply.Size);
            }
            catch (CommandException error)
            {
                (command.Reply, command.Failure) = (default, error);
            }

            command.Effect = Transaction.EndCommand();
        }

        _running = NoCommand;

        // The read may have hung in an outage. The commands of a client that has left meanwhile must not be committed.
        if (_isShared && _commands.Any(command => command.Call.Client.Waiting.Stopped.IsCancellationRequested))
        {
            throw OperationException.Conflict();
        }
    }

    private void Finish()
    {
        _isServed = true;
        foreach (var command in _commands[.._replies])
        {
            command.Reserved = _replyBytes > BufferBudget.ExemptBytes ? Transaction.TakeReservation(command.Reply.Size) : 0;
            command.Reply = _isShared ? command.Reply.Copy() : command.Reply;
            (command.IsFinished, command.HasWaited) = (true, Wait.HasBegun);
        }
    }

    /// <summary>A command fails only for what would also fail it alone, or because it may have taken effect.</summary>
    private void Recover(Exception failure)
    {
        var outcome = (failure as OperationException)?.Outcome;
        if (_commands.Count > 1 && outcome == Outcome.OutOfSpace)
        {
            // Alone, a command may need no space, as a logout. One that edits a value is not repeated: the failed write may be in the log.
            for (var index = 0; index < _commands.Count; index++)
            {
                SplitAt(index + 1);
                if (index < _replies && HasEdited(_commands[index]))
                {
                    Fail(_commands[index], failure);
                }
            }
        }
        else if (_commands.Count == 1 || Transaction.HasSentCommit || (outcome == Outcome.Unavailable && !Wait.HasFailedForGood))
        {
            foreach (var command in _commands)
            {
                Fail(command, failure);
            }
        }
        else
        {
            SplitAt(Math.Max(_running, 1));
            if (_running != NoCommand && outcome is Outcome.Invalid or Outcome.ValueTooLarge)
            {
                Fail(_commands[_running], failure); // a second attempt would count the refusal twice
            }
        }
    }

    private static bool HasEdited(PendingCommand command) =>
        command.Operation.HasFlag(Operation.Write)
        && command.Effect.Done.HasFlag(Operation.Read)
        && command.Effect.Done != Operation.Read;

    private void Fail(PendingCommand command, Exception failure)
    {
        command.Fail(failure);
        command.IsInDoubt = Transaction.HasSentCommit;
        command.IsHopeless = Wait.HasFailedForGood || failure is not OperationException { Outcome: Outcome.Unavailable };
        (command.Effect, command.HasWaited) = (new(Transaction.Done, Written: command.Effect.Written), Wait.HasBegun);
    }
}
