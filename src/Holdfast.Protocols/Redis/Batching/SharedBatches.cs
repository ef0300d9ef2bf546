using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Requests;
using Holdfast.Transactions.Running;

namespace Holdfast.Protocols.Redis.Batching;

/// <summary>
/// Lets the batches of several connections that wait for one key run as one. A hot set is then rewritten once for many logins. Thread-safe.
/// </summary>
/// <remarks>
/// The first batch opens a group, and waits for the lock. Those that come meanwhile join the group, and the first runs them all.
/// EXEC and scripts wait for the lock too, but each writes the value itself.
/// </remarks>
public sealed class SharedBatches(SessionService sessions)
{
    private const int MaxCommands = 1024;

    private readonly Dictionary<SessionKey, Group> _open = [];

    /// <summary>Waits for the locks, together with others if it can. Afterwards some, all or none of the batch's commands are finished.</summary>
    /// <returns>As <see cref="Recovery.LockAsync"/>.</returns>
    public async Task<Attempt?> ShareAsync(Batch batch, SessionKey[] keys)
    {
        var hot = keys.Length == 1 ? 0 : Array.FindIndex(keys, sessions.Gate.Locks.IsTaken);
        if (hot < 0 || Join(keys[hot], batch) is not { } group)
        {
            return await new Recovery(batch).LockAsync(keys);
        }

        if (group.Leader != batch)
        {
            await group.Ended.Task;
            return null;
        }

        try
        {
            // Behind an outage the group dissolves, because each client has its own timeout.
            var failure = await new Recovery(batch).LockAsync(keys, skipsOutage: true);
            Close(keys[hot], group);
            if (failure is null && batch.HoldsLock && group.Members.FindAll(member => !member.IsStopped) is [_, _, ..] members)
            {
                await RunAsync(batch, members);
            }

            return failure;
        }
        finally
        {
            group.Ended.SetResult();
        }
    }

    private async Task RunAsync(Batch leader, List<Batch> members)
    {
        // A doubt is resolved for as long as any client wants its reply.
        Fence[] fences = [.. members.Select(member => member.Client.Fence).OfType<Fence>()];
        WaitingClient clients = new(sessions.Waits, sessions.Limits, leader.Client.Requests, () =>
            members.TrueForAll(member => member.IsStopped || member.Client.HasClosed)
        )
        {
            Fences = fences.Length > 0 ? fences : null,
        };
        if (members.Exists(member => member.Client.Past.IsRepeat(member.ArrivedAt)))
        {
            clients.Past.NoteRepeat(sessions.Time);
        }

        PendingCommand[] commands = [.. members.SelectMany(member => member.Commands)];
        using Batch shared = new(commands, sessions.CreateTransaction(), clients, isShared: true);
        leader.PassLockTo(shared);
        await shared.ServeAsync(this);
        foreach (var member in members.Where(member => member.Commands[0].IsInDoubt && shared.IsStopped))
        {
            member.Client.NoteTimeout(member.ArrivedAt);
        }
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
