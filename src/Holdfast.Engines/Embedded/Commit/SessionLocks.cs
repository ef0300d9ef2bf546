using System.Buffers;
using Holdfast.Storage;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>Lets a framework take and release the lock of a session without a sync. This class does no I/O.</summary>
/// <remarks>
/// The journal's frame is in the kernel before the reply, so the lock survives the death of the process. A power cut can lose it, while its
/// page goes on running on another machine. So the store first syncs a record, the <em>horizon</em>. The horizon expires
/// after every unsynced lock, and contains the id of the machine's boot. A process that finds the horizon of another boot grants no lock of a
/// session until that record has expired.
/// <para>
/// Even such a write can block, as on a frozen file system, so it belongs on the commit thread. On the socket thread, it gained a tenth at most.
/// </para>
/// <para>Only the commit thread uses this class, except for <see cref="FindWait"/>.</para>
/// </remarks>
/// <param name="lostUntilMs">Until this time, a page may hold a lock that a power cut has lost.</param>
/// <param name="syncs">False with <see cref="Durability.Relaxed"/>, which promises nothing about a power cut.</param>
internal sealed class SessionLocks(long lostUntilMs, bool syncs)
{
    /// <summary>The default of phpredis. A longer lock is synced, because pages would have to wait as long after a power cut.</summary>
    public const long MaxTtlMs = 30_000;

    /// <summary>The horizon lies this far behind the lock that has moved it. So it needs one sync in this time.</summary>
    private const long HorizonLeadMs = 5000;

    private static readonly Guid s_boot = Platform.Current.ReadBootId();

    private long _horizonMs;

    public bool HasOwnHorizon => _horizonMs > 0;

    /// <summary>Returns the end of the locks that an earlier process may have lost, and disposes of the entry's value.</summary>
    /// <param name="horizon">The result of reading <see cref="RecordFamilies.LockHorizon"/> at the start.</param>
    public static long LostUntilMs(EntryResult horizon, long nowMs)
    {
        using var boot = horizon.Entry?.Value;
        var latestMs = nowMs + MaxTtlMs + HorizonLeadMs; // also if the clock has been set back
        return horizon.Status == StoreStatus.NotFound ? 0
            : boot is null ? latestMs
            : s_boot != Guid.Empty && boot.ToMemory().Span.SequenceEqual(s_boot.ToByteArray()) ? 0
            : Math.Min(horizon.Entry!.Value.EndsAtMs, latestMs);
    }

    /// <summary>Returns the result for a commit that takes a lock too soon after a power cut, or else null. Its request then waits.</summary>
    public WriteResult? FindWait(in Change change, long nowMs) =>
        change is { IsSessionLock: true, Kind: ChangeKind.Put } && nowMs < lostUntilMs
            ? WriteResult.Unavailable(
                "locks of sessions wait until 35 s after the machine's crash, because a page may still hold one"
            )
            : null;

    /// <summary>Whether a commit only takes or releases brief locks of sessions. A proxy's receipt may be lost together with them.</summary>
    public bool NeedsNoSync(ReadOnlySpan<Change> changes, long nowMs)
    {
        var hasLock = false;
        foreach (ref readonly var change in changes)
        {
            // If a power cut undoes a release, the lock is back until it expires.
            var endsAtMs = change.Kind == ChangeKind.Delete ? change.Basis.EndsAtMs : change.EndsAtMs;
            if (change.IsSessionLock && endsAtMs > 0 && endsAtMs <= nowMs + MaxTtlMs)
            {
                hasLock = true;
            }
            else if (change is not ({ Kind: ChangeKind.Check } or { IsReceipt: true }))
            {
                return false;
            }
        }

        return hasLock && syncs;
    }

    /// <summary>Returns the put of a later horizon if the present one does not cover the new locks. That put must be synced.</summary>
    public Change? RenewHorizon(ReadOnlySpan<Change> changes, long nowMs)
    {
        var lastEndMs = LastEndOf(changes);
        if (lastEndMs <= _horizonMs)
        {
            return null;
        }

        _horizonMs = lastEndMs + HorizonLeadMs;
        return new(ChangeKind.Put, RecordFamilies.LockHorizon.Key)
        {
            Value = new ReadOnlySequence<byte>(s_boot.ToByteArray()),
            EndsAtMs = _horizonMs,
        };
    }

    /// <summary>Call this after a failed commit, which may have had the last horizon.</summary>
    public void ForgetHorizon() => _horizonMs = 0;

    private static long LastEndOf(ReadOnlySpan<Change> changes)
    {
        var lastEndMs = 0L;
        foreach (ref readonly var change in changes)
        {
            lastEndMs = Math.Max(lastEndMs, change is { IsSessionLock: true, Kind: ChangeKind.Put } ? change.EndsAtMs : 0);
        }

        return lastEndMs;
    }
}
