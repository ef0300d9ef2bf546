using Holdfast.Redis.Protocol;

namespace Holdfast.Proxy.Instances;

/// <summary>Decides which instances share the proxy's storage. A user whose pages went to two storages would be logged out. It does no I/O.</summary>
/// <remarks>
/// The first instance of <c>proxy.to</c> that answers sets the storage. Another one needs the same id. A copy has that too, so the two must
/// also find each other in their lists of peers. Only while no admitted instance can read is the id enough.
/// </remarks>
internal static class StorageChoice
{
    /// <summary>At the start, the proxy waits so long for the storage of an earlier address. All proxies with the same list then choose alike.</summary>
    private static readonly TimeSpan s_firstAnswers = TimeSpan.FromSeconds(2);

    /// <summary>Instances read their list every two seconds.</summary>
    private static readonly TimeSpan s_listing = TimeSpan.FromSeconds(10);

    /// <param name="all">In the order of <c>proxy.to</c>.</param>
    /// <param name="now">The time since the start of the proxy.</param>
    public static void Judge(IReadOnlyList<InstanceHealth> all, TimeSpan now)
    {
        foreach (var one in all)
        {
            Follow(one.Membership, one.Report, now);
        }

        foreach (var one in all)
        {
            if (
                one is { Problem: null, Report: null or { Storage: null, CanRead: false } }
                && now < s_firstAnswers
                && all.All(other => other.Membership.AdmittedStorage is null)
            )
            {
                return;
            }

            if (one.Report is { } report && one.Membership.Verdict != Verdict.Shares)
            {
                one.Membership.Verdict = Decide(one, report, all, now);
                Follow(one.Membership, report, now);
            }
        }
    }

    /// <summary>An admitted process stays so if its id changes, as it does when an operator ends all sessions on some storages.</summary>
    private static void Follow(Membership membership, InstanceReport? report, TimeSpan now)
    {
        if (report?.Process != membership.Process)
        {
            (membership.Process, membership.Verdict, membership.Since) = (report?.Process, Verdict.Pending, null);
        }

        if (report?.Storage is { } storage)
        {
            membership.Since ??= now;
            membership.AdmittedStorage =
                membership.Verdict == Verdict.Shares || storage == membership.AdmittedStorage ? storage : null;
        }
    }

    private static Verdict Decide(
        InstanceHealth candidate,
        InstanceReport report,
        IReadOnlyList<InstanceHealth> all,
        TimeSpan now
    )
    {
        var membership = candidate.Membership;
        if (report.Storage is null)
        {
            return report.CanRead ? Verdict.Unchecked : membership.Verdict;
        }

        var admitted = all.Select(one => one.Membership.AdmittedStorage).OfType<string>().ToList();
        if (admitted.Count > 0 && !admitted.Contains(report.Storage))
        {
            return Verdict.OtherStorage;
        }

        var witnesses = all.Where(one => one.Membership.Verdict == Verdict.Shares && one.IsWell(now)).ToList();
        if (witnesses.Exists(witness => KnowEachOther(witness.Report!, report)))
        {
            return Verdict.Shares;
        }

        var provenBy = membership.Since + (report.Peers is null ? TimeSpan.Zero : s_listing);
        if (
            (membership.Verdict == Verdict.Copy && admitted.Count > 0)
            || (candidate.ProvenAt > provenBy && witnesses.Exists(witness => witness.ProvenAt > provenBy))
        )
        {
            return Verdict.Copy;
        }

        return witnesses.Count == 0 && candidate.Problem is null ? Verdict.Shares : Verdict.Pending;
    }

    private static bool KnowEachOther(InstanceReport one, InstanceReport other) =>
        one.Process == other.Process
        || (one.Peers?.Contains(other.Process) is true && other.Peers?.Contains(one.Process) is true);
}
