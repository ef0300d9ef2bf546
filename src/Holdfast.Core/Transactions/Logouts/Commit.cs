using Holdfast.Sessions;
using Holdfast.Telemetry.Prefixes;
using Holdfast.Transactions.Running;

namespace Holdfast.Transactions.Logouts;

/// <summary>Sends the changes of one attempt to the store, together with the tombstones of the <see cref="LogoutRule"/>.</summary>
/// <param name="slots">The keys that the attempt has used.</param>
/// <param name="flushed">The databases that it flushes.</param>
internal abstract class Commit(SessionService service, Runner runner, KeySlot[] slots, int[] flushed)
{
    private (long Timestamp, Arrival Arrival)? _lastArrival;

    public KeySlot[] Slots => slots;

    /// <summary>The puts that say how keys have ended; null for none. The history writes those that the commit does not take along.</summary>
    public List<Change>? UnsentRecords { get; set; }

    protected int[] Flushed => flushed;

    protected SessionService Service => service;

    protected Runner Runner => runner;

    protected List<TombstoneSlot> Tombstones { get; } = new(slots.Length + 1);

    /// <summary>Whether each request uses one key. A batch may assume so, because it is split before anything is dropped.</summary>
    private bool HasSeparateKeys => runner.IsBatch || slots.Length + flushed.Length == 1;

    /// <summary>True for an MSET on Cassandra. It cannot be refused whole, because its first keys may be stored already.</summary>
    private bool IsKeyByKey =>
        !service.Store.Supports(Need.MultiKeyCommits) && slots.Count(static slot => slot.Change == ChangeKind.Put) > 1;

    /// <param name="afterConflict">A conflict does not name its key. So the next commit reads its tombstones first.</param>
    /// <exception cref="AttemptException">A read has failed before any session was changed.</exception>
    public abstract ValueTask<WriteResult> SendAsync(bool afterConflict);

    protected Arrival ArrivalOf(long timestamp)
    {
        if (_lastArrival?.Timestamp != timestamp)
        {
            _lastArrival = (timestamp, Arrival.Of(timestamp, service.Time, service.Store));
        }

        return _lastArrival.Value.Arrival;
    }

    protected bool IsSave(KeySlot slot) => LogoutRule.IsSave(slot, runner.IsBatch);

    protected bool IsHeldUp(KeySlot save) =>
        runner.HasWaited
        || runner.Client.Past.IsRepeat(save.ArrivedAt)
        || LogoutRule.IsLate(service.Time.GetElapsedTime(save.ArrivedAt) + save.Uncertainty);

    protected Verdict Judge(KeySlot save, Tombstone tombstone)
    {
        var earliestPlace = Math.Max(save.ArrivedAt, runner.Client.Past.LastUseOf(save.Key));

        // A logout of the same connection has come first, whatever the clocks say.
        var uncertainty =
            tombstone.Connection != 0 && tombstone.Connection == runner.Client.Past.Id ? TimeSpan.Zero : save.Uncertainty;
        var verdict = LogoutRule.Judge(
            tombstone,
            Arrival.Of(save.ArrivedAt, service.Time, service.Store),
            save.Dependency == Dependency.None && HasSeparateKeys
                ? Arrival.Of(earliestPlace, service.Time, service.Store).LatestMs
                : null,
            IsHeldUp(save),
            uncertainty
        );
        return verdict == Verdict.Refuse && IsKeyByKey && uncertainty == TimeSpan.Zero ? Verdict.Drop : verdict;
    }

    /// <summary>Adds the tombstones that concern a key.</summary>
    /// <param name="checksWrite">Whether the commit looks for a logout that has arrived after the key's write.</param>
    protected void Plan(KeySlot slot, bool checksWrite)
    {
        if (checksWrite || slot.Leaves is not null)
        {
            var key = service.Tombstones.KeyOf(slot.Key);
            Tombstones.Add(
                new(key, checksWrite ? [slot] : [], ArrivalOf(slot.ArrivedAt))
                {
                    Leaves = slot.Leaves,
                    Connection = runner.Client.Past.Id,
                    LookBackMs = slot.Leaves is null
                        ? 0
                        : LogoutRule.LookBackMs(hasFoundKey: !slot.StaysMissing) + (long)slot.Uncertainty.TotalMilliseconds,
                }
            );
        }

        // The last change of the key decides. So a delete and a write in one transaction are a write.
        if (service.Tombstones.Final.AppliesTo(slot))
        {
            var (key, arrival) = (Logouts.Tombstones.FinalKeyOf(slot.Key), ArrivalOf(slot.ArrivedAt));
            Tombstones.Add(slot.IsLogout ? new(key, [], arrival) { Leaves = TombstoneKind.Final } : new(key, [slot], arrival));
            if (
                !slot.IsLogout
                && (slot.Intent & (Intent.Create | Intent.MoveTo)) == 0
                && service.Tombstones.Unsaved.Contains(key)
            )
            {
                slot.DroppedBy = TombstoneKind.Final;
            }
        }
    }

    /// <summary>Reads tombstones, and drops the writes that they overrule. Returns false if the commands must run again.</summary>
    /// <exception cref="AttemptException">A save is refused, or its batch must be split.</exception>
    protected async ValueTask<bool> TryObeyAsync(List<TombstoneSlot> tombstones)
    {
        if (tombstones.Count == 0)
        {
            return true;
        }

        var read = await runner.Calls.ReadManyAsync(tombstones.ConvertAll(slot => slot.Key), static (_, _) => true);
        var nowMs = service.Store.NowMs + service.Store.State.ClockErrorMs();
        List<KeySlot> refused = [];
        foreach (var (index, slot) in tombstones.Index())
        {
            slot.Take(read.Entries[index], nowMs);
            foreach (var write in slot.Found is null || slot.IsRemoved ? [] : slot.Writes)
            {
                var verdict = Judge(write, slot.Found!.Value);
                if (verdict == Verdict.Drop && !(slot.IsFinal && await IsOfGuestAsync(write)))
                {
                    write.DroppedBy = slot.Found.Value.Kind;
                }
                else if (verdict == Verdict.Refuse)
                {
                    refused.Add(write);
                }
            }
        }

        if (refused.Find(write => write.DroppedBy is null) is { } overtaken)
        {
            throw new AttemptException(new Attempt.Overtaken(overtaken.Key, overtaken.ArrivedAt));
        }

        // The commands of a batch have different arrivals, and see each other's writes. So only a single command is dropped.
        if (runner.IsBatch && Array.Exists(slots, slot => slot.DroppedBy is not (null or TombstoneKind.Final)))
        {
            throw new AttemptException(new Attempt.MustSplit());
        }

        // To drop the new name of a key would lose its value. In the next attempt, the command finds the tombstone and fails.
        return !Array.Exists(slots, slot => slot.DroppedBy is not null && (slot.Intent & Intent.MoveTo) != 0);
    }

    /// <summary>The flushes, and then one change for each slot.</summary>
    /// <param name="spare">The number of empty places at the end.</param>
    protected Change[] BuildChanges(int spare = 0)
    {
        var changes = new Change[flushed.Length + slots.Length + spare];
        var count = 0;
        foreach (var database in flushed)
        {
            changes[count++] = new Change(ChangeKind.Flush, Databases.KeyOf(database, default));
        }

        foreach (var slot in slots)
        {
            Invariant.Check(slot.Change != ChangeKind.Renew || slot.Basis is not null);
            Invariant.Check(slot.Change != ChangeKind.Delete || slot.DroppedBy is null); // only a write is ever dropped
            changes[count++] = slot.ToChange(service.Store.Supports(slot.Key, Need.Conditions));
        }

        return changes;
    }

    /// <summary>Call this after a final tombstone was found. Only a store that writes it together with the delete can tell.</summary>
    private async ValueTask<bool> IsOfGuestAsync(KeySlot save)
    {
        if (!service.Tombstones.AreAtomic || service.Tombstones.Final.FindReadOfGuest(save) is not { } checksum)
        {
            return false;
        }

        var read = await runner.Calls.ReadManyAsync([save.Key], static (_, _) => true);
        using var stored = read.Entries[0]?.Value;
        return stored is not null && Checksum.Of(stored.ToMemory().Span) == checksum;
    }
}
