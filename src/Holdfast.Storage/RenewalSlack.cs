namespace Holdfast.Storage;

/// <summary>A renewal stores a later expiry than its client asks for, so that the next renewals need no write.</summary>
/// <param name="MaxMs">The longest slack. It is never more than a tenth of the TTL.</param>
public readonly record struct RenewalSlack(long MaxMs)
{
    public static RenewalSlack TenthOfTtl => new(long.MaxValue);

    public bool IsOn => MaxMs > 0;

    /// <summary>The latest expiry that may be stored for an exact one in the future.</summary>
    public long AddTo(long exactMs, long nowMs) =>
        exactMs + Math.Min(Math.Min(MaxMs, (exactMs - nowMs) / 10), long.MaxValue - exactMs);

    /// <summary>The slack for a TTL, if clients can see it. It leaves room for the error of a reported TTL, and 0 means no slack.</summary>
    /// <remarks>It has whole seconds, so that rounding a TTL to seconds cannot lengthen it.</remarks>
    public long GrantFor(long ttlMs) => Math.Max(0, (Math.Min(MaxMs, ttlMs / 10) / 1000 * 1000) - SlackRule.MaxReportErrorMs);

    /// <summary>Whether a stored expiry is neither too early nor too late for an exact one.</summary>
    public bool Covers(long storedMs, long exactMs, long nowMs) => exactMs <= storedMs && storedMs <= AddTo(exactMs, nowMs);
}
