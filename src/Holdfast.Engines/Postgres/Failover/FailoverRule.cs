namespace Holdfast.Engines.Postgres.Failover;

/// <summary>Why a failover would not work now.</summary>
/// <param name="Cause">One of <see cref="FailoverRule.Causes"/>.</param>
internal sealed record FailoverObstacle(string Cause, string Problem, string Remedy);

/// <summary>Decides whether Patroni would replace the primary if that were lost now. It does no I/O.</summary>
internal static class FailoverRule
{
    private const string Control = "patronictl -c /etc/patroni/config.yml";

    /// <summary>A synchronous standby has every acknowledged write. So a lower limit only refuses it for WAL that nobody was told about.</summary>
    private const long HarmlessLagLimit = 1L << 30;

    /// <summary>A few files of WAL. PostgreSQL stops when it cannot write the next one.</summary>
    private const long LeastFreeBytes = 128 << 20;

    /// <summary>The shipped loop reads etcd every two seconds, and Patroni's default is ten.</summary>
    private static readonly TimeSpan s_stalledAfter = TimeSpan.FromSeconds(15);

    public static IReadOnlyList<string> Causes { get; } = ["disk", "etcd", "patroni", "paused", "leader", "standby", "settings"];

    /// <summary>Returns null if a failover would work. Otherwise the deepest cause, because a fault of etcd shows in Patroni too.</summary>
    public static FailoverObstacle? Judge(FailoverFacts facts) =>
        JudgeDisk(facts.FreeBytes)
        ?? JudgeEtcd(facts.Etcd)
        ?? JudgeLoops(facts.Members)
        ?? JudgeSettings(facts)
        ?? JudgeRoles(facts.Members)
        ?? JudgeStandbys(facts.Members, facts.Settings);

    private static FailoverObstacle? JudgeDisk(long? freeBytes) =>
        freeBytes < LeastFreeBytes
            ? new(
                "disk",
                "the disk of this machine is full",
                $"Make room for {FailoverQuestions.DataFolder}, but delete no file there"
            )
            : null;

    private static FailoverObstacle? JudgeEtcd(EtcdAnswer? etcd) =>
        etcd switch
        {
            { Problem: { } problem } => new(
                "etcd",
                $"etcd on this machine does not answer ({problem})",
                "Read 'journalctl -u etcd', and restart it"
            ),
            { HasQuorum: false } => new(
                "etcd",
                "etcd on this machine has no quorum, and without one Patroni keeps no primary",
                "Start etcd on the other machines, and check that their port 2380 can be reached"
            ),
            { Peers: < 2 } => new(
                "etcd",
                "etcd has no spare member",
                "Run 'holdfast status' on the other machines to find the one that fails, or bring a lost one back"
            ),
            _ => null,
        };

    private static FailoverObstacle? JudgeLoops(IReadOnlyList<PatroniAnswer> members)
    {
        if (members.FirstOrDefault(one => one.Problem is not null) is { } silent)
        {
            return new(
                "patroni",
                $"Patroni on {silent.Host} does not answer ({silent.Problem})",
                "Read 'journalctl -u patroni' there, and restart it"
            );
        }

        if (members.FirstOrDefault(one => one.IdleFor >= s_stalledAfter) is { } stalled)
        {
            return new(
                "patroni",
                $"Patroni on {stalled.Host} has stalled, or cannot read etcd",
                "Read 'journalctl -u patroni' there, and restart it"
            );
        }

        return members.Any(one => one.IsPaused) ? new("paused", "Patroni is paused", $"Run '{Control} resume'") : null;
    }

    private static FailoverObstacle? JudgeSettings(FailoverFacts facts) =>
        facts switch
        {
            { PinnedHosts: [var host, ..] } => new(
                "settings",
                $"ALTER SYSTEM has set synchronous_standby_names on {host}, which overrides Patroni",
                "Run 'ALTER SYSTEM RESET synchronous_standby_names' and 'SELECT pg_reload_conf()' there"
            ),
            { Settings.MaxLagBytes: < HarmlessLagLimit } => new(
                "settings",
                "Patroni would promote no standby if the primary died with more unconfirmed WAL than maximum_lag_on_failover",
                $"Run '{Control} edit-config -s maximum_lag_on_failover={1L << 50}'. Patroni accepts no unit there"
            ),
            _ => null,
        };

    private static FailoverObstacle? JudgeRoles(IReadOnlyList<PatroniAnswer> members) =>
        !members.Any(one => one.IsLeader)
            ? new("leader", "Patroni has no leader", $"If that lasts, see '{Control} list' and 'journalctl -u patroni'")
        : !members.Any(one => one.MayBePromoted)
            ? new("standby", "Patroni has no synchronous standby that it would promote", $"If that lasts, see '{Control} list'")
        : null;

    private static FailoverObstacle? JudgeStandbys(IReadOnlyList<PatroniAnswer> members, PatroniSettings? settings) =>
        settings is null
            ? new("patroni", "Patroni's leader does not tell its settings", $"If that lasts, see '{Control} show-config'")
            : JudgeVotes(members, settings)
                ?? (settings.IsStrict ? JudgeConfirmations(members) : null)
                ?? (settings.ChoosesBySite ? null : JudgeQuorum(members));

    /// <summary>A candidate needs the vote of a standby that has the last commit. Patroni counts no vote of a standby that it would not promote.</summary>
    private static FailoverObstacle? JudgeVotes(IReadOnlyList<PatroniAnswer> members, PatroniSettings settings) =>
        members.Where(one => one is { IsInQuorum: true, MayBePromoted: false }).ToList() is [var mute, ..] all
        && all.Count >= settings.NodeCount
            ? new(
                "standby",
                $"{mute.Host} is in Patroni's quorum, but could not vote for a new primary",
                "If that lasts, check Patroni's tags and its watchdog there"
            )
            : null;

    /// <summary>One standby becomes the primary, and the strict mode lets it commit only with a second one.</summary>
    private static FailoverObstacle? JudgeConfirmations(IReadOnlyList<PatroniAnswer> members) =>
        members.Count(one => one is { IsLeader: false, NeverConfirms: false }) < 2
        && members.FirstOrDefault(one => one is { IsLeader: false, NeverConfirms: true }) is { } tagged
            ? new(
                "standby",
                $"a tag keeps {tagged.Host} from confirming commits, so a new primary could not write",
                "Remove Patroni's tag nosync, sync_priority or nostream there"
            )
            : null;

    /// <summary>A new primary begins with the quorum of the old one, and takes some seconds to admit another standby.</summary>
    private static FailoverObstacle? JudgeQuorum(IReadOnlyList<PatroniAnswer> members) =>
        members.Count(one => one.IsInQuorum) == 1
        && members.FirstOrDefault(one => one is { BelongsInQuorum: true, IsInQuorum: false }) is { } outsider
            ? new(
                "standby",
                $"{outsider.Host} is not in Patroni's quorum, so it could not confirm the commits of a new primary",
                $"If that lasts, see '{Control} list', and 'journalctl -u patroni' there"
            )
            : null;
}
