using Holdfast.Engines.Embedded.Renewals;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>
/// Does work of the stop and of the next start during the drain, when no client waits for it. Only the commit thread uses this class.
/// </summary>
/// <remarks>
/// For three quarters of the drain, the commits settle renewals. Then the journal is merged, so that the next start has little of
/// it to replay.
/// <para>
/// Rails waits only one second for a restart. So the stop writes just one more step of renewals, and leaves the others to
/// the <see cref="RenewalNotes"/>. After a drain of less than four seconds, the stop writes on, up to three seconds in
/// total.
/// </para>
/// </remarks>
internal sealed class StopPreparation(RenewalTable renewals, Action mergeSoon, TimeSpan began, TimeSpan drain)
{
    private bool _hasMerged;

    public TimeSpan SettlingTime => drain * 0.75;

    /// <summary>Call this before each commit. True if renewals are to be settled now, even if no write waits.</summary>
    public bool Step(TimeSpan now)
    {
        if (now - began < SettlingTime)
        {
            return renewals.TryShrink();
        }

        if (!_hasMerged)
        {
            _hasMerged = true;
            mergeSoon();
        }

        return false;
    }
}
