using Holdfast.Engines.Postgres.Tables;

namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>Tells the operator when the primary in use may have lost logouts. It needs the lock of the <see cref="Election"/>.</summary>
internal sealed class LostWrites(ILogger logger)
{
    private static readonly TimeSpan s_shownFor = TimeSpan.FromHours(1);

    private (TimeSpan At, string Warning)? _loss;

    /// <summary>For an hour after a loss: what it means, in sentences. Else null.</summary>
    public string? FindWarning(TimeSpan now) => now - _loss?.At < s_shownFor ? _loss?.Warning : null;

    /// <param name="sought">The receipt that the primary was asked for.</param>
    /// <param name="nowMs">The time of the <see cref="StoreClock"/>.</param>
    public void Check(HostAnswer primary, BatchReceipt? sought, long nowMs, TimeSpan now)
    {
        if (
            sought is null
            || primary.Holds is not null
            || sought.MayBeSweptAt(nowMs)
            || primary.Markers!.WereAcceptedAfter(sought)
        )
        {
            return;
        }

        string warning =
            $"PostgreSQL has lost writes up to {sought.WrittenAt.UtcDateTime:u}, by a failover or a crash. Sessions that were "
            + "logged out before then may be back. To end all sessions, run 'holdfast sessions end-all'.";
        _loss = (now, warning);
        logger.WritesLost(warning);
    }
}
