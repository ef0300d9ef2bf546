using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Records;

namespace Holdfast.Proxy.Instances;

/// <summary>Decides which instances share the proxy's storage. A user whose pages went to two storages would be logged out. It does no I/O.</summary>
/// <remarks>
/// The first instance of <c>proxy.to</c> that answers sets the storage, and only an operator can replace it. Another instance, and the same one
/// after a restart, needs the same id. A copy has that too, so two instances must also find each other in their lists of peers. While no admitted
/// instance can read, the id is enough, and the check follows later.
/// </remarks>
internal static class StorageChoice
{
    /// <summary>At the start, the proxy waits so long for the storage of an earlier address. All proxies with the same list then choose alike.</summary>
    public static readonly TimeSpan FirstAnswers = TimeSpan.FromSeconds(2);

    /// <summary>Instances read their list every two seconds.</summary>
    private static readonly TimeSpan s_listing = TimeSpan.FromSeconds(10);

    /// <param name="all">In the order of <c>proxy.to</c>.</param>
    /// <param name="known">The storage that the proxy has used so far; null for none.</param>
    /// <param name="now">The time since the start of the proxy.</param>
    /// <param name="wallClockMs">Tells the age of an operator's acceptance.</param>
    /// <returns>The storage that the proxy uses from now on.</returns>
    public static StorageIdentity? Judge(
        IReadOnlyList<InstanceHealth> all,
        StorageIdentity? known,
        TimeSpan now,
        long wallClockMs
    )
    {
        foreach (var one in all)
        {
            Follow(one);
        }

        if (known is not null && all.FirstOrDefault(one => one.Storage?.Replaces(known, wallClockMs) is true) is { } accepted)
        {
            known = accepted.Storage;
            foreach (var replaced in all.Where(one => one.Storage?.Id != accepted.Storage!.Id))
            {
                (replaced.Membership.Verdict, replaced.Membership.AdmittedStorage) = (StorageMatch.Pending, null);
            }
        }

        Admit(all, known, now);
        var used = all.Where(one => one is { Membership.Verdict: StorageMatch.Shares, Problem: null, Storage: not null })
            .Select(one => one.Storage!)
            .ToList();
        return used.Exists(storage => storage.Id == known?.Id)
            ? used.Prepend(known!).Where(storage => storage.Id == known!.Id).MaxBy(storage => storage.AcceptedAtMs)
            : used.FirstOrDefault() ?? known;
    }

    private static void Admit(IReadOnlyList<InstanceHealth> all, StorageIdentity? known, TimeSpan now)
    {
        foreach (var one in all)
        {
            if (
                one is { Problem: null, Report: null or { Storage: null, CanRead: false } }
                && now < FirstAnswers
                && known is null
                && all.All(other => other.Membership.AdmittedStorage is null)
            )
            {
                return;
            }

            var (membership, witnesses) = (one.Membership, FindWitnesses(all, now));
            if (membership.Verdict == StorageMatch.Shares && one.IsWell(now) && !witnesses.Contains(one))
            {
                (membership.Verdict, membership.Since) = (StorageMatch.Pending, null);
            }

            if (one.Report is { } report && membership.Verdict != StorageMatch.Shares)
            {
                membership.Group = witnesses is [var witness, ..] ? witness.Membership.Group : NextGroup(all);
                membership.Verdict = Decide(one, report, all, known, witnesses, now);
                Follow(one);
            }
        }
    }

    /// <summary>The admitted instances that can read. If some were admitted while the others could not, only the oldest group counts.</summary>
    private static List<InstanceHealth> FindWitnesses(IReadOnlyList<InstanceHealth> all, TimeSpan now)
    {
        var well = all.Where(one => one.Membership.Verdict == StorageMatch.Shares && one.IsWell(now)).ToList();
        return well.FindAll(one => well.TrueForAll(other => one.Membership.Group <= other.Membership.Group));
    }

    private static int NextGroup(IReadOnlyList<InstanceHealth> all) =>
        1 + all.Max(one => one.Membership.Verdict == StorageMatch.Shares ? one.Membership.Group : 0);

    /// <summary>An admitted process stays so if its id changes, as when two instances give a new storage its id at the same time.</summary>
    private static void Follow(InstanceHealth instance)
    {
        var (membership, report) = (instance.Membership, instance.Report);
        if (report?.Process != membership.Process)
        {
            (membership.Process, membership.Verdict, membership.Since) = (report?.Process, StorageMatch.Pending, null);
        }

        if (instance.Storage?.Id is { } storage)
        {
            membership.AdmittedStorage =
                membership.Verdict == StorageMatch.Shares || storage == membership.AdmittedStorage ? storage : null;
        }
    }

    private static StorageMatch Decide(
        InstanceHealth candidate,
        InstanceReport report,
        IReadOnlyList<InstanceHealth> all,
        StorageIdentity? known,
        List<InstanceHealth> witnesses,
        TimeSpan now
    )
    {
        var membership = candidate.Membership;
        if (candidate.Storage?.Id is not { } id)
        {
            // An instance that can read would have found the id of the known storage.
            return !report.CanRead ? membership.Verdict
                : known is null ? StorageMatch.Unchecked
                : StorageMatch.OtherStorage;
        }

        var admitted = all.Select(one => one.Membership.AdmittedStorage).OfType<string>().ToList();
        if ((known is not null || admitted.Count > 0) && id != known?.Id && !admitted.Contains(id))
        {
            return StorageMatch.OtherStorage;
        }

        if (witnesses.Exists(witness => KnowEachOther(witness.Report!, report)))
        {
            return StorageMatch.Shares;
        }

        var strangers = witnesses.FindAll(witness => Misses(witness.Report!, report) || Misses(report, witness.Report!));
        membership.Since = strangers.Count > 0 ? membership.Since ?? now : null;
        var provenBy = membership.Since + (report.Peers is null ? TimeSpan.Zero : s_listing);
        if (
            (membership.Verdict == StorageMatch.Copy && admitted.Count > 0)
            || (candidate.ProvenAt > provenBy && strangers.Exists(witness => witness.ProvenAt > provenBy))
        )
        {
            return StorageMatch.Copy;
        }

        return witnesses.Count == 0 && candidate.Problem is null ? StorageMatch.Shares : StorageMatch.Pending;
    }

    /// <summary>A missing row points to a copy only if its instance has written it, and the reader's list is recent.</summary>
    private static bool Misses(InstanceReport reader, InstanceReport writer) =>
        writer.IsListed is not false && reader.HasRecentPeers is not false && reader.Peers?.Contains(writer.Process) is not true;

    private static bool KnowEachOther(InstanceReport one, InstanceReport other) =>
        one.Process == other.Process
        || (one.Peers?.Contains(other.Process) is true && other.Peers?.Contains(one.Process) is true);
}
