using Holdfast.Engines.Postgres.Hosts;

namespace Holdfast.Engines.Postgres.Standbys;

/// <summary>Decides which server has every acknowledged write, if one host does not answer. It does no I/O.</summary>
/// <remarks>
/// Such a write is on the disks of two listed hosts, so the rule can ignore one host, which may be silent or in an uncertain state.
/// A server has all writes if it certainly has everything that each remaining host has confirmed.
/// </remarks>
internal static class StandbyRule
{
    /// <summary>Returns why an acknowledged write may be on only one host, with the remedy. Null if the rule holds.</summary>
    /// <param name="primary">The last answer of the last primary.</param>
    /// <param name="hosts">The number of hosts in the URL.</param>
    public static string? FindObstacle(HostAnswer? primary, int hosts) =>
        primary switch
        {
            _ when hosts < 2 => "postgres.url has only one host. List the primary and all its standbys there",
            null => "this instance has not reached a primary since its start",
            { IsReadOnly: true } => "the primary is read-only, and may have a successor",
            { Cluster: null } => "the primary refuses pg_control_system. Allow that function for Holdfast's user",
            { Replication.CommitLevel: not ("on" or "remote_apply") } =>
                $"synchronous_commit is {primary.Replication.CommitLevel}. Turn it on for Holdfast's user",
            { Replication.Required: 0 } =>
                "commits wait for no standby. Set synchronous_standby_names, or Patroni's synchronous_mode_strict",
            { Replication.Candidates: null } => "Holdfast cannot see the standbys. Grant its user the role pg_monitor",
            _ => null,
        };

    /// <summary>Returns why a server outside the URL may confirm commits, now or when it returns, with the remedy. Null if none can.</summary>
    public static string? FindOutsider(Replication primary, IReadOnlyList<HostReport> hosts)
    {
        // Several connected standbys can have one name.
        string? outsider = primary
            .OtherCandidates.Concat(
                from named in (primary.Candidates ?? []).CountBy(name => name)
                where named.Value > hosts.Count(host => host.HasStandbyName(named.Key))
                select named.Key
            )
            .Concat(primary.ListNames().Where(name => !hosts.Any(host => host.HasStandbyName(name))))
            .FirstOrDefault();
        return outsider switch
        {
            null => null,
            "*" => "the * in synchronous_standby_names lets any server confirm commits. List the standbys there by name. "
                + "Patroni does so by itself once a standby streams",
            "__patroni_strict_sync_replica_placeholder__" =>
                "Patroni has no standby that may confirm commits. Start one, or remove its tag nosync",
            _ => $"{outsider} can confirm commits, but is not known as a host of postgres.url. List it there, or remove it from "
                + $"synchronous_standby_names. If it is the primary, put application_name={outsider} into its primary_conninfo",
        };
    }

    /// <summary>Returns the host that may serve a read, or null. A standby must first reach its <see cref="FindReplayTarget"/>.</summary>
    /// <param name="positions">Of each host, asked for after the read began; null without an answer.</param>
    /// <param name="primary">The last answer of the last primary.</param>
    /// <param name="hasOutsider">Whether <see cref="FindOutsider"/> objects. Then only a primary with its own standbys can serve.</param>
    public static int? Choose(WalPosition?[] positions, HostAnswer primary, bool hasOutsider)
    {
        List<WalPosition> known = [.. positions.OfType<WalPosition>().Where(one => one.Cluster == primary.Cluster)];
        List<WalPosition> standbys = known.FindAll(one => one is { IsPrimary: false, FollowedTimeline: not null });
        WalPosition? chosen = known.Where(HasAllWrites).MaxBy(one => (one.IsPrimary, one.Replayed));
        return chosen is null ? null : Array.IndexOf(positions, chosen);

        bool HasAllWrites(WalPosition server)
        {
            bool hasTrustedWal = !hasOutsider && HasCertainWal(server, primary);
            int covered = standbys.Count(standby =>
                !ReferenceEquals(standby, server) && (Follows(standby, server) || (hasTrustedWal && IsWithin(standby, server)))
            );
            bool isKnown = hasTrustedWal || covered > 0 || (server.IsPrimary && server.StartedAt == primary.StartedAt);
            return isKnown && server.NewestTimeline >= primary.Timeline && covered >= positions.Length - 2;
        }
    }

    /// <summary>Returns how far the chosen server must have replayed to show every acknowledged write.</summary>
    /// <remarks>
    /// Its WAL can end inside a record, and it then never replays up to that end. Nothing tells that state from a replay that is slow. But
    /// if commits wait for a standby's replay, then what no standby has replayed was not acknowledged.
    /// </remarks>
    public static long FindReplayTarget(WalPosition chosen, WalPosition?[] positions, HostAnswer primary) =>
        primary.Replication.WaitsForReplay ? Math.Min(chosen.End, positions.Max(one => one?.Replayed ?? 0)) : chosen.End;

    /// <summary>True if the server's <see cref="WalPosition.End"/> lies on its followed timeline, and lacks nothing that was confirmed.</summary>
    private static bool HasCertainWal(WalPosition server, HostAnswer primary) =>
        server.FollowedTimeline is { } followed
        && (server.IsPrimary || server.NewestTimeline == followed)
        && (followed, server.End).CompareTo((primary.Timeline!.Value, primary.Replication.Confirmed)) >= 0;

    /// <summary>True if the standby has confirmed nothing beyond the WAL that the server has streamed.</summary>
    private static bool IsWithin(WalPosition standby, WalPosition server) =>
        (standby.NewestTimeline, standby.End).CompareTo((server.FollowedTimeline!.Value, server.End)) <= 0;

    /// <summary>A primary without any standby may have got the number of another primary's timeline.</summary>
    private static bool Follows(WalPosition standby, WalPosition server) =>
        server is { IsPrimary: true, HasStandby: true } && standby.NewestTimeline == server.NewestTimeline;
}
