using Holdfast.Embedded.Renewals;
using Holdfast.Embedded.RocksDb;

namespace Holdfast.Embedded.Commit;

/// <summary>
/// Does work of the stop and of the next start during the drain, when no client waits for it. Only the commit thread uses this class.
/// </summary>
/// <remarks>
/// For three quarters of the drain, the commits settle renewals. Then the memtable is flushed, so that the next start has little of the
/// log to replay (docs/internals/decisions/restarts.md).
/// </remarks>
internal sealed class StopPreparation(CurrentDatabase current, RenewalTable renewals, TimeSpan began, TimeSpan drain)
{
    private bool _hasFlushed;

    public TimeSpan SettlingTime => drain * 0.75;

    /// <summary>Call this before each commit. True if renewals are to be settled now, even if no write waits.</summary>
    public bool Step(TimeSpan now)
    {
        if (now - began < SettlingTime)
        {
            return renewals.TryShrink();
        }

        if (!_hasFlushed)
        {
            _hasFlushed = true;
            using RocksDatabase? database = current.TryAcquire();
            database?.BeginFlush();
        }

        return false;
    }
}
