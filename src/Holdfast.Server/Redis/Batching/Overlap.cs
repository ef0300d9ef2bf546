using Holdfast.Operations;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Commands;
using Holdfast.Sessions;

namespace Holdfast.Redis.Batching;

/// <summary>
/// Runs the lanes of an <see cref="OverlapPlan"/> at the same time, each as one batch after the other. It may leave some commands
/// unfinished. Dispose of it when the whole pipeline has its replies.
/// </summary>
internal sealed class Overlap : IDisposable
{
    /// <summary>A batch, its transaction and its request to the storage.</summary>
    private const int LaneBytes = 4 * 1024;

    /// <summary>The replies that wait for an earlier one may take this fraction of the budget.</summary>
    private const int BudgetDivisor = 8;

    private readonly CommandRunner _runner;
    private readonly Client _client;
    private readonly List<Lane> _lanes;
    private readonly HeldPlace _behind;
    private readonly long _reserved;
    private long _replyBytes;

    private Overlap(CommandRunner runner, Client client, List<Lane> lanes, HeldPlace behind, long reserved) =>
        (_runner, _client, _lanes, _behind, _reserved) = (runner, client, lanes, behind, reserved);

    private Limits Limits => _runner.Server.Sessions.Limits;

    /// <summary>Returns null if the next commands must run as one batch. Otherwise call <see cref="RunAsync"/>.</summary>
    /// <param name="commands">All that have no reply yet.</param>
    public static Overlap? TryPlan(CommandRunner runner, Client client, ArraySegment<PendingCommand> commands)
    {
        var sessions = runner.Server.Sessions;
        if (commands.Count < 2 || sessions.Store.Supports(Need.MultiKeyCommits))
        {
            return null;
        }

        var (planned, reserved) = (OverlapPlan.LanesOf(commands, client.Dialect.FailsOver), 0L);
        if (planned.Count < 2 || !sessions.Limits.Buffers.TryCover(ref reserved, planned.Count * LaneBytes))
        {
            return null;
        }

        var lanes = planned.ConvertAll(lane => new Lane([.. lane], new(client.Waiting, lane)));
        return new(runner, client, lanes, new(client.Waiting, commands[planned.Sum(lane => lane.Count)..]), reserved);
    }

    /// <summary>Returns when no command is in the storage any more. It throws nothing.</summary>
    public async ValueTask RunAsync()
    {
        await Task.WhenAll(_lanes.ConvertAll(RunLaneAsync));
        Limits.Buffers.Release(_reserved);
    }

    /// <inheritdoc cref="Pipeline.HoldPlaces"/>
    public void HoldPlaces()
    {
        foreach (var lane in _lanes)
        {
            if (lane.Running?.HoldPlace() is true)
            {
                HoldPlacesBehind(lane);
            }
        }
    }

    public void Dispose()
    {
        _lanes.ForEach(lane => lane.Place.Dispose());
        _behind.Dispose();
    }

    private async Task RunLaneAsync(Lane lane)
    {
        while (lane.Rest is [var next, ..] rest)
        {
            if (next.MustNotOverlap || lane.IsTakenBack)
            {
                lane.Place.Hold();
                return;
            }

            using var batch = lane.Running = Batch.Next(rest);
            await _runner.Batches.RunAsync(batch);

            // Without a gap, or a logout that has waited for the batch could overtake the commands behind it.
            if (batch.Wait.HoldsPlace)
            {
                HoldPlacesBehind(lane);
            }

            lane.Running = null;
            batch.End();
            KeepResults(batch);
        }

        lane.Place.Dispose();
    }

    private void HoldPlacesBehind(Lane lane)
    {
        lane.Place.Hold();
        _behind.Hold();
    }

    /// <summary>A command must not fail for the memory that its neighbours take. So one that finds no room runs again, without them.</summary>
    private void KeepResults(Batch batch)
    {
        var onlyReads = batch.Commands.All(command => command.Operation == Operation.Read);
        var mayReadAgain = onlyReads || batch.Commands is [{ MayWrite: false }];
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

    private sealed class Lane(PendingCommand[] commands, HeldPlace place)
    {
        private volatile Batch? _running;

        public HeldPlace Place => place;

        public bool IsTakenBack => Array.Exists(commands, command => command.Call.Client.Dialect.TakesBack(command.Failure));

        public Batch? Running
        {
            get => _running;
            set => _running = value;
        }

        /// <summary>The commands from the first unfinished one on.</summary>
        public ArraySegment<PendingCommand> Rest =>
            new ArraySegment<PendingCommand>(commands)[commands.TakeWhile(command => command.IsFinished).Count()..];
    }
}
