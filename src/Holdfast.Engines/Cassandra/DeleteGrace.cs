using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>Computes the <c>gc_grace_seconds</c> with which Kask's table remembers a logout for as long as its session could live.</summary>
/// <remarks>The key of each expired session stays on disk for that time too, so the value is no larger than it must be.</remarks>
internal static class DeleteGrace
{
    private const int Day = 24 * 60 * 60;

    /// <summary>Flask's default, which is the longest among the common frameworks.</summary>
    private static readonly SessionTtl s_longestUsualTtl = new(31 * Day);

    /// <summary>Returns whole days, in seconds. They exceed the usual TTLs and the given ones, also after a renewal.</summary>
    /// <param name="ttls">No value covers a session that never expires, so such a TTL does not count.</param>
    public static int SecondsFor(params IEnumerable<SessionTtl> ttls) =>
        ((ttls.Append(s_longestUsualTtl).Max(ttl => ttl.WithMargin.Seconds) / Day) + 1) * Day;
}
