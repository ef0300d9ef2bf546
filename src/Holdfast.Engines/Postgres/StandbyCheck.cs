using Holdfast.Engines.Features;
using Holdfast.Engines.Postgres.Hosts;

namespace Holdfast.Engines.Postgres;

/// <summary>Decides whether a host of PostgreSQL may stop: only if reads and writes go on without it.</summary>
internal static class StandbyCheck
{
    /// <param name="claim">The last clearance; null if there is none.</param>
    public static StopAnswer Check(IReadOnlyList<HostReport> hosts, HostReport asked, StandbyClaim? claim, DateTimeOffset now)
    {
        if (hosts.FirstOrDefault(host => host.State == HostState.Primary)?.Answer!.Replication is not { } copies)
        {
            return new(StopVerdict.Unknown, "there is no primary.");
        }

        if (asked.State == HostState.Primary)
        {
            return new(StopVerdict.NotNow, $"{asked.Address} is the primary. Switch over to a standby first.");
        }

        if (claim is not null && claim.Host != asked.Address.ToString() && !IsBack(claim, hosts, copies))
        {
            return new(
                StopVerdict.NotNow,
                $"{claim.Host} was cleared to stop at {ShortTime.Format(claim.At, now)}, and is not back. "
                    + $"If it will not restart, run 'holdfast ok-to-stop --withdraw {claim.Host}'."
            );
        }

        if (copies.Required == 0)
        {
            var isLastCopy = asked.State == HostState.Standby && copies.Connected <= 1;
            return new(StopVerdict.Yes, $"no commit waits for {asked.Address}.")
            {
                Warnings = isLastCopy ? ["While it is away, the sessions have no copy."] : [],
            };
        }

        if (copies.Candidates is not { } candidates)
        {
            return new(StopVerdict.Unknown, PrimaryStatus.StatisticsHidden);
        }

        if (copies.OtherCandidates.Count > 0)
        {
            return new(StopVerdict.NotNow, PrimaryStatus.DescribeOtherCandidates(copies));
        }

        var left = candidates.Count - (MayBeCandidate(asked, hosts, candidates) ? 1 : 0);
        return left >= copies.Required && !copies.CommitsWait
            ? new(StopVerdict.Yes, $"other standbys confirm commits while {asked.Address} is away.")
            : new(
                StopVerdict.NotNow,
                $"without {asked.Address}, no write would succeed: a commit needs {copies.Required} synchronous standby, and "
                    + $"{left} would be left. Add a standby first. Only without Patroni, and if no instance has postgres.standby_reads, "
                    + "you can clear synchronous_standby_names on the primary instead."
            );
    }

    /// <summary>A host that this instance cannot reach may still stream, unless other hosts account for all who do.</summary>
    private static bool MayBeCandidate(HostReport asked, IReadOnlyList<HostReport> hosts, IReadOnlyList<string> candidates)
    {
        return asked.Answer is null ? hosts.Count(IsCandidate) < candidates.Count : IsCandidate(asked);

        bool IsCandidate(HostReport host) => candidates.Contains(host.Answer?.Replication.OwnName);
    }

    /// <summary>A host that this instance does not know is not back.</summary>
    private static bool IsBack(StandbyClaim claim, IReadOnlyList<HostReport> hosts, Replication copies) =>
        hosts.FirstOrDefault(host => host.Address.ToString() == claim.Host) is { IsInOrder: true, Answer: { } answer }
        && answer.StartedAt != claim.StartedAt
        && (answer.Timeline is not null || answer.Replication.Upstream is not null || copies.Candidates is null);
}
