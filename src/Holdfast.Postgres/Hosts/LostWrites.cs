using Holdfast.Postgres.Tables;
using Microsoft.Extensions.Logging;

namespace Holdfast.Postgres.Hosts;

/// <summary>Tells the operator when the primary in use may have lost logouts. It needs the lock of the <see cref="Election"/>.</summary>
internal sealed class LostWrites(ILogger logger)
{
    private static readonly TimeSpan s_shownFor = TimeSpan.FromHours(1);

    /// <summary>Holdfast 0.3 removes every receipt that is older than this.</summary>
    private static readonly TimeSpan s_receiptsKeptFor = TimeSpan.FromHours(2);

    private (TimeSpan At, string Warning)? _loss;

    /// <summary>The last answer that had <see cref="HostAnswer.Markers"/>.</summary>
    private HostAnswer? _earlier;

    /// <summary>For an hour after a loss: what it means, in sentences. Else null.</summary>
    public string? FindWarning(TimeSpan now) => now - _loss?.At < s_shownFor ? _loss?.Warning : null;

    /// <param name="sought">The receipt that the primary was asked for.</param>
    /// <param name="nowMs">The time of the <see cref="StoreClock"/>.</param>
    public void Check(HostAnswer primary, Receipt? sought, long nowMs, TimeSpan now)
    {
        // Under traffic, a writer's next batch brings its receipt back before anybody has missed it. So a restore needs its own sign.
        bool isSameCluster = primary.StartedAt == _earlier?.StartedAt || (primary.Cluster is { } id && id == _earlier?.Cluster);
        bool wasRestored = isSameCluster && primary.Markers?.ShowRestoreSince(_earlier!.Markers!) is true;
        _earlier = primary.Markers is null ? _earlier : primary;
        if (sought is null)
        {
            return;
        }

        bool mayBeSwept = nowMs - sought.WrittenAt.ToUnixTimeMilliseconds() > s_receiptsKeptFor.TotalMilliseconds;
        string? loss =
            primary.Holds is null && !mayBeSwept
                ? $"PostgreSQL has lost writes up to {sought.WrittenAt.UtcDateTime:u}, by a failover, a crash or a restore. Sessions that were "
                    + "logged out before then may be back."
            : wasRestored
                ? $"Holdfast's tables were replaced or emptied at about {DateTimeOffset.FromUnixTimeMilliseconds(nowMs):u}, as by a restore. Sessions "
                    + "that were logged out since its backup may be back."
            : null;
        if (loss is not null)
        {
            _loss = (now, $"{loss} To end all sessions, run 'holdfast sessions end-all'.");
            logger.WritesLost(_loss.Value.Warning);
        }
    }
}
