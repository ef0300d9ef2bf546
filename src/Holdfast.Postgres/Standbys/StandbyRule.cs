using Holdfast.Postgres.Hosts;

namespace Holdfast.Postgres.Standbys;

/// <summary>Decides which server has every acknowledged write, if one host does not answer. It does no I/O.</summary>
/// <remarks>
/// Such a write is on the disks of two listed hosts. If all hosts but one answer, the longest WAL among them
/// contains the write. This holds whichever host is missing, and whether or not that host lives.
/// </remarks>
internal static class StandbyRule
{
    /// <summary>Returns why an acknowledged write may be on fewer than two listed hosts, with the remedy. Null if the rule holds.</summary>
    /// <param name="primary">The last answer of the last primary.</param>
    /// <param name="names">For each host, the name under which it was last seen to stream; null for never.</param>
    public static string? FindObstacle(HostAnswer? primary, IReadOnlyList<string?> names) =>
        primary switch
        {
            _ when names.Count < 2 => "postgres.url has only one host. List the primary and all its standbys there",
            null => "this instance has not reached a primary since its start",
            { IsReadOnly: true } => "the primary is read-only, and may have a successor",
            { Cluster: null } => "the primary refuses pg_control_system. Allow that function for Holdfast's user",
            { Replication.CommitLevel: not ("on" or "remote_apply") } =>
                $"synchronous_commit is {primary.Replication.CommitLevel}. Turn it on for Holdfast's user",
            { Replication.Required: 0 } =>
                "commits wait for no standby. Set synchronous_standby_names, or Patroni's synchronous_mode_strict",
            { Replication.Candidates: null } => "Holdfast cannot see the standbys. Grant its user the role pg_monitor",
            _ when FindUnlisted(primary.Replication, names) is { } name =>
                $"{name} can confirm commits, but is not known as a host of postgres.url. List it there, or remove it from synchronous_standby_names",
            _ => null,
        };

    /// <summary>Returns the host that may serve a read once it has replayed up to its <see cref="WalPosition.End"/>, or null.</summary>
    /// <param name="positions">Of each host, asked for after the read began; null without an answer.</param>
    /// <param name="primary">The last answer of the last primary.</param>
    public static int? Choose(WalPosition?[] positions, HostAnswer primary)
    {
        List<WalPosition> known =
        [
            .. positions.OfType<WalPosition>().Where(one => one.Received is not null && one.Cluster == primary.Cluster),
        ];
        if (known.Count < positions.Length - 1)
        {
            return null;
        }

        WalPosition longest = known.MaxBy(one => (one.Timeline, one.End, one.Replayed))!;
        int primaries = known.Count(one => one.IsPrimary && one.Timeline == longest.Timeline);

        // From an archive, a standby gets a file of a new timeline before it has replayed up to the promotion.
        bool mayLackOldTimeline = longest.UsesArchive && known.Exists(one => one.End > longest.End);
        bool isComparable = primaries == 1 || (primaries == 0 && !mayLackOldTimeline);

        // A standby that was rebuilt from a backup has lost what it had confirmed.
        bool hasGoneBack =
            (longest.Timeline, longest.End).CompareTo((primary.Timeline!.Value, primary.Replication.Confirmed)) < 0;
        return isComparable && !hasGoneBack ? Array.IndexOf(positions, longest) : null;
    }

    private static string? FindUnlisted(Replication copies, IReadOnlyList<string?> names) =>
        copies.OtherCandidates is [var other, ..]
            ? other
            : copies
                .Candidates!.CountBy(name => name)
                .FirstOrDefault(named => named.Value > names.Count(name => name == named.Key))
                .Key;
}
