using System.Text.Json;

namespace Holdfast.Engines.Postgres.Failover;

/// <summary>What decides whether Patroni would replace a lost primary.</summary>
/// <param name="Etcd">Null if no member is watched.</param>
internal sealed record FailoverFacts(IReadOnlyList<PatroniAnswer> Members, EtcdAnswer? Etcd)
{
    /// <summary>The hosts on which <c>ALTER SYSTEM</c> has set <c>synchronous_standby_names</c>.</summary>
    public IReadOnlyList<string> PinnedHosts { get; init; } = [];

    /// <summary>Null if no leader has told them.</summary>
    public PatroniSettings? Settings { get; init; }

    /// <summary>The room for PostgreSQL on this machine; null if that is not known.</summary>
    public long? FreeBytes { get; init; }
}

/// <summary>What the Patroni of one host says at <c>/patroni</c>.</summary>
internal sealed record PatroniAnswer(string Host)
{
    /// <summary>Why there is no answer; null if there is one.</summary>
    public string? Problem { get; init; }

    public bool IsPaused { get; init; }

    public bool IsLeader { get; init; }

    /// <summary>True for a running standby that has all commits by Patroni's records, unless a tag or a failed watchdog rules it out.</summary>
    public bool MayBePromoted { get; init; }

    /// <summary>Only in Patroni's quorum mode can this be true.</summary>
    public bool IsInQuorum { get; init; }

    /// <summary>True for a running standby that no tag keeps out of the quorum.</summary>
    public bool BelongsInQuorum { get; init; }

    /// <summary>True if a tag keeps it from confirming commits even as the last standby. Before version 5, Patroni's strict mode then accepts any standby.</summary>
    public bool NeverConfirms { get; init; }

    /// <summary>When its loop has last read etcd, by its own clock. Only a change of this number means something.</summary>
    public long LastRound { get; init; }

    /// <summary>How long <see cref="LastRound"/> has stayed the same, by the clock of this instance.</summary>
    public TimeSpan IdleFor { get; init; }

    public static PatroniAnswer Parse(string host, JsonElement answer)
    {
        JsonElement? fields = answer;
        var (role, tags) = (answer.GetProperty("role").GetString(), fields.Find("tags"));
        var isRunning = answer.GetProperty("state").GetString() == "running";
        var version = Version.TryParse(fields.Find("patroni").Find("version").ToWord(), out var told) ? told : null;
        var noFailover = IsOptedOut("nofailover", "failover_priority", since: new(3, 2));
        var noSync = IsOptedOut("nosync", "sync_priority", since: new(4, 1));
        var noStream = IsAtLeast(new(3, 3)) && tags.Find("nostream").IsOn();
        var isInQuorum = fields.Find("quorum_standby").IsOn();
        var isSynchronous = isInQuorum || fields.Find("sync_standby").IsOn();
        return new(host)
        {
            IsPaused = fields.Find("pause").IsOn(),
            IsLeader = isRunning && role is ("primary" or "master") && !fields.Find("cluster_unlocked").IsOn(),
            MayBePromoted = isRunning && isSynchronous && !noFailover && !noSync && !fields.Find("watchdog_failed").IsOn(),
            IsInQuorum = isInQuorum,
            BelongsInQuorum =
                isRunning && role == "replica" && !(noFailover || noSync || noStream || tags.Find("replicatefrom").IsTruthy()),
            NeverConfirms = noStream || (noSync && IsAtLeast(new(5, 0))),
            LastRound = answer.GetProperty("dcs_last_seen").GetInt64(),
        };

        // A version that cannot be read counts as the newest.
        bool IsAtLeast(Version least) => version is null || version >= least;

        // The tag overrides the priority, even if the tag is false.
        bool IsOptedOut(string tag, string priority, Version since) =>
            tags.Find(tag) is null ? IsAtLeast(since) && tags.Find(priority).ToNumber() <= 0 : tags.Find(tag).IsTruthy();
    }
}

/// <summary>What one member of etcd says at <c>/metrics</c>.</summary>
/// <param name="Peers">The number of other members to which it is connected.</param>
internal sealed record EtcdAnswer(bool HasQuorum, int Peers)
{
    /// <summary>Why there is no answer; null if there is one.</summary>
    public string? Problem { get; init; }

    /// <remarks>A member that has joined a running cluster can have two links to a peer, and then reports 2 for it.</remarks>
    public static EtcdAnswer Parse(string metrics)
    {
        var lines = metrics.Split('\n');
        return new(CountPositive("etcd_server_has_leader ") > 0, CountPositive("etcd_network_active_peers{"));

        int CountPositive(string start) =>
            lines.Count(line =>
                line.StartsWith(start, StringComparison.Ordinal) && line[(line.LastIndexOf(' ') + 1)..] is [>= '1' and <= '9', ..]
            );
    }
}
