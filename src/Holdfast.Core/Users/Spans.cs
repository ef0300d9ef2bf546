namespace Holdfast.Users;

/// <summary>The times by which the watch over users measures.</summary>
internal static class Spans
{
    /// <summary>The commands of one page come within this time.</summary>
    public const long PageMs = 2_000;

    /// <summary>A session is in use for so long after a page. A shorter TTL therefore ends sessions that are in use.</summary>
    public const long InUseMs = 5 * MinuteMs;

    public const long MinuteMs = TimeSpan.MillisecondsPerMinute;
}
