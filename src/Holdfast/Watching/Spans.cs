namespace Holdfast.Watching;

/// <summary>The times by which the watch over users measures.</summary>
internal static class Spans
{
    /// <summary>Some frameworks read or renew a session twice in one request. No user clicks again so soon.</summary>
    public const long SameRequestMs = 250;

    /// <summary>The commands of one page come within this time.</summary>
    public const long PageMs = 2_000;

    /// <summary>The alarm judges this often, and tries the beginnings of a loss at this distance.</summary>
    public const long StepMs = 5_000;

    /// <summary>A session is in use for so long after a page. A shorter TTL therefore ends sessions that are in use.</summary>
    public const long InUseMs = 5 * MinuteMs;

    public const long MinuteMs = TimeSpan.MillisecondsPerMinute;
}
