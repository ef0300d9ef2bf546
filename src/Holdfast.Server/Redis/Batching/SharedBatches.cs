using Holdfast.Operations;
using Holdfast.Operations.Waiting;
using Holdfast.Sessions;

namespace Holdfast.Redis.Batching;

/// <summary>
/// Lets the batches of several connections that wait for one key run as one. A hot set is then rewritten once for many logins. Thread-safe.
/// </summary>
/// <remarks>The first batch opens a group, and waits for the lock. Those that come meanwhile join the group, and the first runs them all.</remarks>
internal sealed class SharedBatches(SessionService sessions)
{
    private const int MaxCommands = 1024;

    /// <summary>Only another instance can still cause them.</summary>
    private const int MaxConflicts = 8;

    private readonly Dictionary<SessionKey, Group> _open = [];

    /// <summary>
    /// Waits for the lock after a conflict, together with others if it can. Afterwards the batch has its lock, or others have run some or
    /// none of its commands.
    /// </summary>
    /// <returns>False at once if the batch cannot share.</returns>
    public async Task<bool> TryShareAsync(Batch batch)
    {
        if (
            !batch.Transaction.WritesNamedKeys
            || batch.Wait.HasBegun
            || FindHotKey(batch) is not { } key
            || Join(key, batch) is not { } group
        )
        {
            return false;
        }

        if (group.Leader != batch)
        {
            await group.Ended.Task;
            return true;
        }

        try
        {
            batch.Wait.Lock = await sessions.Locks.TakeAsync(batch.Transaction.ContendedKeys);
            Close(key, group);
            if (group.Members.Count > 1)
            {
                await RunAsync(group);
            }

            return true;
        }
        finally
        {
            group.Ended.SetResult();
        }
    }

    private static async Task RunAsync(Group group)
    {
        // No command of a client that has stopped waiting may begin.
        var members = group.Members.FindAll(member => !member.Wait.IsOver);
        if (members.Count == 0)
        {
            return;
        }

        // A doubt is resolved for as long as any client wants its reply.
        var leader = group.Leader.Wait;
        Fence[] fences = [.. members.Select(member => member.Wait.Client.Fence).OfType<Fence>()];
        WaitingClient clients = new(leader.Client.Waits, leader.Client.Limits, leader.Client.Requests, () =>
            members.TrueForAll(member => member.Wait.IsOver || member.Wait.Client.HasClosed)
        )
        {
            Fences = fences.Length > 0 ? fences : null,
        };
        PendingCommand[] commands = [.. members.SelectMany(member => member.Commands)];
        using Batch shared = new(commands, clients, members.Min(member => member.Wait.Arrival), isShared: true);
        (shared.Wait.Lock, leader.Lock) = (leader.Lock, null);
        var result = await shared.TryRunAsync();
        while (
            result == RunResult.Conflict
            && shared.Transaction.Conflicts < MaxConflicts
            && !members.Exists(member => member.Wait.IsOver)
        )
        {
            result = await shared.TryRunAsync(locks: true);
        }

        shared.End();
        members.ForEach(member => member.Wait.Client.HasTimedOut |= clients.HasTimedOut);
    }

    /// <summary>The only key of the conflict, or one that others have locked.</summary>
    private SessionKey? FindHotKey(Batch batch)
    {
        var keys = batch.Transaction.ContendedKeys;
        var index = keys.Length == 1 ? 0 : Array.FindIndex(keys, key => sessions.Locks.IsTaken(key));
        return index >= 0 ? keys[index] : null;
    }

    /// <summary>Returns null if the batch must run alone.</summary>
    private Group? Join(SessionKey key, Batch batch)
    {
        lock (_open)
        {
            if (_open.TryGetValue(key, out var open) && open.TryAdd(batch))
            {
                return open;
            }

            // The key of the table borrows its bytes from the leader.
            _open.Remove(key);
            Group group = new(batch, new BatchPlan(sessions));
            return group.TryAdd(batch) ? _open[key] = group : null;
        }
    }

    private void Close(SessionKey key, Group group)
    {
        lock (_open)
        {
            if (_open.GetValueOrDefault(key) == group)
            {
                _open.Remove(key);
            }
        }
    }

    private sealed class Group(Batch leader, BatchPlan plan)
    {
        private int _commands;

        public Batch Leader => leader;

        public List<Batch> Members { get; } = [];

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>After it has refused a batch, the group must take no other: its plan may have a part of that one.</summary>
        public bool TryAdd(Batch batch)
        {
            _commands += batch.Commands.Count;
            var fits = _commands <= MaxCommands && batch.Commands.All(plan.TryAdd);
            if (fits)
            {
                Members.Add(batch);
            }

            return fits;
        }
    }
}
