using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;

namespace Holdfast.Engines.Postgres;

/// <summary>Says what the states of the hosts mean for sessions.</summary>
internal static class PrimaryStatus
{
    public const string StatisticsHidden =
        "Holdfast cannot see which standbys are synchronous. Grant its user the role pg_read_all_stats.";

    /// <param name="refusal">Why the primary gets no further connections; null if it does.</param>
    /// <param name="waitsForStandby">Whether Holdfast itself lets logouts and saves wait for an asynchronous standby.</param>
    /// <param name="watchedSince">The zero of the steady clock in the reports.</param>
    public static EngineStatus Of(
        StoreHealth storage,
        IReadOnlyList<HostReport> hosts,
        string? refusal,
        bool waitsForStandby,
        DateTimeOffset watchedSince
    )
    {
        var copies = hosts.FirstOrDefault(host => host.State == HostState.Primary)?.Answer!.Replication;
        var status = EngineStatus.Of(storage) with
        {
            Hosts = [.. hosts.Select(host => ViewOf(host, copies, watchedSince))],
            WriteProblem = storage.CanRead ? storage.Reason : null,
            Copies = copies is null ? null : DescribeLoss(copies, waitsForStandby, listsStandbys: hosts.Count > 1),
            Warnings = [.. FindWarnings(hosts, copies, refusal)],
        };
        return storage.IsHealthy && hosts.FirstOrDefault(host => !host.IsInOrder) is { } sick
            ? status with
            {
                Health = StatusHealth.Degraded,
                Summary = $"All sessions are served, but {sick.Address} {sick.Describe()}.",
            }
            : status;
    }

    public static string DescribeOtherCandidates(Replication copies) =>
        $"synchronous_standby_names lets {string.Join(", ", copies.OtherCandidates)} confirm commits. A logical subscriber or a backup "
        + "tool cannot replace the primary, so a failover can undo logouts. List only the standbys there, by name.";

    private static string DescribeLoss(Replication copies, bool waitsForStandby, bool listsStandbys)
    {
        const string Loss = "Losing the primary now would";
        if (copies.LacksStandby)
        {
            return $"{Loss} lose sessions, unless its synchronous standby comes back with its data.";
        }

        if (copies.Guaranteed > 0)
        {
            return $"{Loss} lose no session: a synchronous standby has every acknowledged write.";
        }

        if (waitsForStandby)
        {
            return $"{Loss} lose only the newest renewals: Holdfast confirms a save or a logout when an asynchronous standby has it.";
        }

        if (copies.Connected is null)
        {
            return "The server does not show its standbys, so Holdfast cannot say what its loss would cost. Ask your provider.";
        }

        if (copies.Connected == 0)
        {
            return $"{Loss} lose all sessions, unless its disk survives: no standby is connected.";
        }

        var cause =
            copies.Candidates is null && !listsStandbys
                ? "Holdfast cannot wait for a standby, because its user lacks the role pg_read_all_stats"
                : "no standby keeps up with the primary";
        return $"{Loss} lose the newest sessions and undo the newest logouts: {cause}.";
    }

    private static HostView ViewOf(HostReport host, Replication? copies, DateTimeOffset watchedSince)
    {
        var reason = host.State switch
        {
            HostState.Primary when host.IsReadOnlyPrimary => "read-only",
            HostState.Primary => host.Answer!.Timeline == HostAnswer.NoTimeline
                ? "no timeline"
                : $"timeline {host.Answer.Timeline}",
            HostState.Replaced => host.Describe(),
            HostState.Standby => DescribeStandby(host.Answer!.Replication, copies),
            _ => host.Problem ?? host.Describe(),
        };
        return new HostView(host.Address.ToString(), host.State.ToString(), watchedSince + host.Since, reason);
    }

    private static string? DescribeStandby(Replication standby, Replication? copies)
    {
        if (copies?.Candidates is not { } candidates)
        {
            return null;
        }

        if (standby.Upstream is null)
        {
            return "receives nothing from a primary";
        }

        return copies.Required > 0 && candidates.Contains(standby.OwnName) ? "can confirm commits" : "asynchronous";
    }

    private static IEnumerable<EngineWarning> FindWarnings(IReadOnlyList<HostReport> hosts, Replication? copies, string? refusal)
    {
        if (hosts.FirstOrDefault(host => host.State == HostState.Primary) is not { } primary)
        {
            yield break;
        }

        if (refusal == Primary.OtherServer)
        {
            yield return new(
                $"The name of {primary.Address} leads to a server that is read-only or has an older timeline, so this instance keeps its open "
                    + "connections. An instance that starts uses that server, and misses logouts. Point the name at the right one.",
                LosesWrites: true
            );
        }
        else if (refusal is not null)
        {
            yield return new(
                $"{primary.Address} serves over the open connections, but new ones fail: {refusal}.",
                LosesWrites: false
            );
        }

        if (primary.Answer!.Timeline == HostAnswer.NoTimeline)
        {
            yield return new(
                $"{primary.Address} does not tell its timeline. So a failover that loses writes looks like a restore, and stops all requests "
                    + "until you accept it. If your provider lets you, allow pg_current_wal_lsn and pg_walfile_name.",
                LosesWrites: false
            );
        }

        foreach (var old in hosts.Where(host => host is { State: HostState.Replaced, Answer.IsReadOnly: false }))
        {
            yield return new(
                $"{old.Address} still runs as a primary. An instance that cannot reach the new one uses it, and undoes logouts. Stop it.",
                LosesWrites: true
            );
        }

        if (copies is { OtherCandidates.Count: > 0, Required: > 0 })
        {
            yield return new(DescribeOtherCandidates(copies), LosesWrites: false);
        }

        if (copies is { Candidates: null, Required: > 0 })
        {
            yield return new(StatisticsHidden, LosesWrites: false);
        }

        if (copies is { Candidates: null } && hosts.Count > 1)
        {
            yield return new(
                "Holdfast cannot see which timeline a standby streams. An instance that does not reach a promoted host stays with the old "
                    + "primary, and undoes logouts. Grant its user the role pg_read_all_stats.",
                LosesWrites: false
            );
        }
    }
}
