namespace Holdfast.Sessions;

/// <summary>Keeps slack from adding up when a client reads a TTL and writes it back. It does no I/O.</summary>
/// <remarks>
/// A renewal that needs no write leaves no trace, so nobody knows the exact expiry afterwards. A reported TTL must therefore include the
/// slack, or writing it back would end the key early. That write must get no further slack, however late it comes.
/// <para>
/// So a key gets slack for one TTL only, and never reports that TTL. A command that names it is then a true renewal. Any other new expiry
/// is stored as it is, and makes the key <see cref="SlackState.Barred"/>.
/// </para>
/// </remarks>
internal static class SlackRule
{
    private const long SecondMs = 1000;

    /// <summary>The most that <see cref="ReportedExpiry"/> adds to the stored expiry.</summary>
    public const long MaxReportErrorMs = 2 * SecondMs;

    /// <summary>Whether a command names the TTL that the entry was last written with.</summary>
    /// <param name="ttlMs">Null if the command names no TTL.</param>
    public static bool RepeatsTtl(in Entry entry, long? ttlMs) => entry.EndsAtMs != 0 && ttlMs == entry.TtlSeconds * SecondMs;

    /// <summary>The state of a key after a write or a renewal that gets no new slack.</summary>
    /// <param name="keepsExpiry">True for a write of a value that leaves the expiry alone.</param>
    public static SlackState StateAfter(in Entry earlier, long? ttlMs, bool keepsExpiry) =>
        earlier.Slack == SlackState.Granted && !keepsExpiry && !RepeatsTtl(earlier, ttlMs) ? SlackState.Barred : earlier.Slack;

    /// <summary>The expiry that clients see. It skips the time in which any rounding to seconds could give the TTL that gets slack.</summary>
    public static long ReportedExpiry(in Entry entry, long nowMs)
    {
        long renewedMs = nowMs + (entry.TtlSeconds * SecondMs);
        bool looksRenewed = entry.Slack == SlackState.Granted && Math.Abs(entry.EndsAtMs - renewedMs) < SecondMs;
        return looksRenewed ? renewedMs + SecondMs : entry.EndsAtMs;
    }
}
