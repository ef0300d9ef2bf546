using System.Text.Json;

namespace Holdfast.Engines.Postgres.Failover;

/// <summary>What decides whether Patroni would replace a lost primary.</summary>
/// <param name="Etcd">Null if no member is watched.</param>
internal sealed record FailoverFacts(IReadOnlyList<PatroniAnswer> Members, EtcdAnswer? Etcd)
{
    /// <summary>The hosts on which <c>ALTER SYSTEM</c> has set <c>synchronous_standby_names</c>.</summary>
    public IReadOnlyList<string> PinnedHosts { get; init; } = [];

    /// <summary>Patroni's <c>maximum_lag_on_failover</c>; null if it has not told.</summary>
    public long? MaxLagBytes { get; init; }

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

    /// <summary>True for a running standby that has all commits by Patroni's records, and is not tagged <c>nofailover</c>.</summary>
    public bool MayBePromoted { get; init; }

    /// <summary>Only in Patroni's quorum mode can this be true.</summary>
    public bool IsInQuorum { get; init; }

    /// <summary>True for a running standby that no tag keeps out of the quorum.</summary>
    public bool BelongsInQuorum { get; init; }

    /// <summary>When its loop has last read etcd, by its own clock. Only a change of this number means something.</summary>
    public long LastRound { get; init; }

    /// <summary>How long <see cref="LastRound"/> has stayed the same, by the clock of this instance.</summary>
    public TimeSpan IdleFor { get; init; }

    public static PatroniAnswer Parse(string host, JsonElement answer)
    {
        var role = answer.GetProperty("role").GetString();
        var isRunning = answer.GetProperty("state").GetString() == "running";
        var hasTags = answer.TryGetProperty("tags", out var tags);
        var isExcluded = hasTags && IsSet(tags, "nofailover");
        var isKeptOut = isExcluded || (hasTags && (IsSet(tags, "nosync") || tags.TryGetProperty("replicatefrom", out _)));
        return new(host)
        {
            IsPaused = IsSet(answer, "pause"),
            IsLeader = isRunning && role is ("primary" or "master") && !IsSet(answer, "cluster_unlocked"),
            MayBePromoted = isRunning && !isExcluded && (IsSet(answer, "sync_standby") || IsSet(answer, "quorum_standby")),
            IsInQuorum = IsSet(answer, "quorum_standby"),
            BelongsInQuorum = isRunning && role == "replica" && !isKeptOut,
            LastRound = answer.GetProperty("dcs_last_seen").GetInt64(),
        };

        static bool IsSet(JsonElement parent, string name) =>
            parent.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.True;
    }
}

/// <summary>What one member of etcd says at <c>/metrics</c>.</summary>
/// <param name="Peers">The number of other members to which it is connected.</param>
internal sealed record EtcdAnswer(bool HasQuorum, int Peers)
{
    /// <summary>Why there is no answer; null if there is one.</summary>
    public string? Problem { get; init; }

    public static EtcdAnswer Parse(string metrics)
    {
        var lines = metrics.Split('\n');
        return new(CountOnes("etcd_server_has_leader ") > 0, CountOnes("etcd_network_active_peers{"));

        int CountOnes(string start) =>
            lines.Count(line =>
                line.StartsWith(start, StringComparison.Ordinal) && line.EndsWith(" 1", StringComparison.Ordinal)
            );
    }
}
