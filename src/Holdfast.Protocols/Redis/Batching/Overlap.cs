using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Storage;

namespace Holdfast.Protocols.Redis.Batching;

/// <summary>
/// Runs the lanes of an <see cref="OverlapPlan"/> at the same time, each as one batch after the other. It may leave some commands
/// unfinished.
/// </summary>
/// <remarks>Replies wait for the slowest lane, and commands that arrive meanwhile wait for the end of the overlap.</remarks>
internal sealed class Overlap(Dispatcher dispatcher, List<List<PendingCommand>> lanes, long reserved)
{
    /// <summary>A batch, its transaction and its request to the storage.</summary>
    private const int LaneBytes = 4 * 1024;

    /// <summary>The replies that wait for an earlier one may take this fraction of the budget.</summary>
    private const int BudgetDivisor = 8;

    private long _replyBytes;

    private Limits Limits => dispatcher.Server.Sessions.Limits;

    /// <summary>Returns null if the next commands must run as one batch. Otherwise call <see cref="RunAsync"/>.</summary>
    /// <param name="commands">All that have no reply yet.</param>
    public static Overlap? TryPlan(Dispatcher dispatcher, Client client, ArraySegment<PendingCommand> commands)
    {
        var sessions = dispatcher.Server.Sessions;
        if (commands.Count < 2 || sessions.Store.Supports(Need.MultiKeyCommits))
        {
            return null;
        }

        var (planned, reserved) = (OverlapPlan.LanesOf(commands, client.Dialect.FailsOver), 0L);
        if (planned.Count < 2 || !sessions.Limits.Buffers.TryCover(ref reserved, planned.Count * LaneBytes))
        {
            return null;
        }

        return new(dispatcher, planned, reserved);
    }

    /// <summary>Returns when no command is in the storage any more. It throws nothing.</summary>
    public async ValueTask RunAsync()
    {
        await Task.WhenAll(lanes.ConvertAll(RunLaneAsync));
        Limits.Buffers.Release(reserved);
    }

    /// <summary>A client that takes back a failed command takes back all behind it, too.</summary>
    private async Task RunLaneAsync(List<PendingCommand> lane)
    {
        while (
            lane.SkipWhile(command => command.IsFinished).ToArray() is [{ MustNotOverlap: false }, ..] rest
            && !lane.Exists(command => command.Client.Dialect.TakesBack(command.Failure))
        )
        {
            using var batch = Batch.Next(rest, dispatcher.Server.Sessions.CreateTransaction());
            await batch.ServeAsync(dispatcher.Shared);
            KeepResults(batch);
        }
    }

    /// <summary>A command must not fail for the memory that its neighbours take. So one that finds no room runs again, without them.</summary>
    private void KeepResults(Batch batch)
    {
        var onlyReads = batch.Commands.All(command => command.Operation == Operation.Read);
        var mayReadAgain = onlyReads || batch.Commands is [{ CountsAsWrite: false }];
        var runsAgain = false;
        foreach (var command in batch.Commands.Where(command => command.IsFinished))
        {
            // The reads behind a repeated one are repeated too, so that they show no older value than it does.
            runsAgain |= command.Failure is null
                ? !TryCoverReply(command) && mayReadAgain
                : command is { Failure: OperationException { Outcome: Outcome.Busy }, IsInDoubt: false };
            if (runsAgain)
            {
                Limits.Buffers.Release(command.Reserved);
                (command.Reply, command.Failure, command.Reserved) = (default, null, 0);
                (command.IsFinished, command.MustNotOverlap) = (false, true);
            }
            else if (command.Failure is null)
            {
                command.Reply = command.Reply.Copy(); // it outlives the memory of its batch
            }
        }
    }

    /// <summary>Many small replies count as one large reply.</summary>
    private bool TryCoverReply(PendingCommand command)
    {
        var (total, reserved) = (Interlocked.Add(ref _replyBytes, command.Reply.Size), command.Reserved);
        var isCovered =
            total <= BufferBudget.ExemptBytes
            || (
                total <= Limits.BufferedBytes.Most / BudgetDivisor
                && Limits.Buffers.TryCover(ref reserved, command.Reply.Size, exemptBytes: 0)
            );
        command.Reserved = reserved;
        return isCovered;
    }
}
