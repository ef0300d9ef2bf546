using Holdfast.Storage;

namespace Holdfast.Users;

/// <summary>Decides for how long the index vouches for a session, so that most renewals need not touch the index. This class does no I/O.</summary>
/// <remarks>An expiry of 0 stands for never.</remarks>
public static class Coverage
{
    /// <summary>A row stays for so long after its session has ended.</summary>
    public const long HistoryMs = 7 * TimeSpan.MillisecondsPerDay;

    /// <summary>An expiry may pass the coverage by so much, because the row is still there. Background work then extends the coverage.</summary>
    private const long GraceMs = HistoryMs - TimeSpan.MillisecondsPerDay;

    private const long LeastMarginMs = TimeSpan.MillisecondsPerHour;

    /// <summary>The expiry and a tenth of the TTL, but at least an hour more.</summary>
    public static long For(long expiresAtMs, long nowMs)
    {
        if (expiresAtMs is 0 or > OwnerStamp.Forever / 2)
        {
            return OwnerStamp.Forever;
        }

        var untilMs = expiresAtMs + Math.Max(LeastMarginMs, (expiresAtMs - nowMs) / 10);
        return untilMs - (untilMs % TimeSpan.MillisecondsPerMinute);
    }

    /// <summary>Whether the row outlasts the session. Otherwise the commit of this expiry must change the index.</summary>
    public static bool IsSafe(long coveredUntilMs, long expiresAtMs) =>
        coveredUntilMs == OwnerStamp.Forever || (expiresAtMs != 0 && expiresAtMs <= coveredUntilMs + GraceMs);

    /// <summary>Whether the index needs no work. A session that has got its TTL after its first save must not keep its row for ever.</summary>
    public static bool IsCurrent(long coveredUntilMs, long expiresAtMs) =>
        coveredUntilMs == OwnerStamp.Forever
            ? expiresAtMs is 0 or > OwnerStamp.Forever / 2
            : expiresAtMs != 0 && expiresAtMs <= coveredUntilMs;
}
