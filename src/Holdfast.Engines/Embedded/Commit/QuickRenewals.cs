using System.Runtime.CompilerServices;
using Holdfast.Engines.Embedded.Renewals;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>Applies a commit on its caller's thread, if it only renews keys and their stored expiries are late enough. Thread-safe.</summary>
/// <remarks>
/// A save of the stored bytes is such a renewal. This class compares a save only with the cache, so a save never causes a read.
/// A page reads its session before the save, so the cache usually has the session. A renewal writes its note to the kernel, which can block if the disk has stopped. So while
/// the journal's write hangs, renewals wait behind it, and the socket thread stays free for reads.
/// </remarks>
internal sealed class QuickRenewals(ValueCache cache, KnownAbsences absences, DiskPace pace)
{
    /// <summary>A longer pipeline goes to the commit thread.</summary>
    private const int MaxRenewals = 16;

    /// <param name="onlyRenews">Whether all writes of the commit are renewals, also if they need the disk.</param>
    public bool TryApply(ReadOnlySpan<Change> changes, long nowMs, out bool onlyRenews)
    {
        Found found = default;
        var count = 0;
        while (count < Math.Min(changes.Length, MaxRenewals) && IsRenewal(changes[count], nowMs, out found[count]))
        {
            count++;
        }

        var guardsHold = onlyRenews = count > 0;
        for (var index = count; index < changes.Length && onlyRenews; index++)
        {
            onlyRenews = changes[index].Kind == ChangeKind.Check;
            guardsHold = guardsHold && onlyRenews && absences.Satisfy(changes[index], nowMs);
        }

        return guardsHold && !pace.IsWriteHanging && Renewal.TryApply(changes[..count], found, nowMs);
    }

    /// <param name="renewal">Null if the entry on the disk has no slack yet.</param>
    private bool IsRenewal(in Change change, long nowMs, out Renewal? renewal)
    {
        if (change.Kind == ChangeKind.Renew)
        {
            renewal = (change.Basis.Value as StoredSessionValue)?.State.Renewal;
            return true;
        }

        var stored = change is { Kind: ChangeKind.Put, Terms.MayBeLate: true, Leeway: Leeway.InRenewals }
            ? cache.ShardOf(change.Key).Find(change.Key, out _)
            : null;
        renewal = stored?.State.Renewal;
        return stored is not null
            && stored.State.IsLive(nowMs)
            && stored.State.Header.IsSession == change.IsSession
            && SlackRule.HasBytesOf(stored.State.Kind, stored.Value, change)
            && SlackRule.HasOwnersOf(stored.State.Header.Owners, change);
    }

    [InlineArray(MaxRenewals)]
    private struct Found
    {
        private Renewal? _first;
    }
}
