using System.Buffers;

namespace Holdfast.Storage;

/// <summary>Keeps slack from adding up when a client reads a TTL and writes it back. It does no I/O.</summary>
/// <remarks>
/// A renewal that needs no write leaves no trace, so nobody knows the exact expiry afterwards. A reported TTL must therefore include the
/// slack, or writing it back would end the key early. That write must get no further slack, however late it comes.
/// <para>
/// So a key gets slack for one TTL only, and never reports that TTL. A command that names it is then a true renewal. Any other new expiry
/// is stored as it is, and makes the key <see cref="SlackState.Barred"/>.
/// </para>
/// </remarks>
public static class SlackRule
{
    private const long SecondMs = 1000;

    /// <summary>A framework computes an absolute time when its page begins, and by its own clock. So its TTL varies by this much.</summary>
    private const long PageMs = 10 * SecondMs;

    /// <summary>The most that <see cref="ReportedExpiry"/> adds to the stored expiry.</summary>
    public const long MaxReportErrorMs = 2 * SecondMs;

    /// <summary>Whether a command names the TTL that the entry was last written with.</summary>
    /// <param name="ttlMs">Null if the command names no TTL.</param>
    public static bool RepeatsTtl(in Entry entry, long? ttlMs) => entry.EndsAtMs != 0 && ttlMs == entry.TtlSeconds * SecondMs;

    /// <summary>Whether a put stores the bytes that an entry already has. If its key may expire late, such a save is only a renewal.</summary>
    public static bool HasBytesOf(in Entry stored, in Change put) =>
        stored.Value != BytesValue.Omitted && HasBytesOf(stored.Kind, stored.Value.ToMemory().Span, put);

    /// <inheritdoc cref="HasBytesOf(in Entry, in Change)"/>
    public static bool HasBytesOf(EntryKind kind, ReadOnlySpan<byte> stored, in Change put) =>
        kind == EntryKind.Bytes
        && put.EntryKind == EntryKind.Bytes
        && stored.Length == put.Value.Length
        && new SequenceReader<byte>(put.Value).IsNext(stored);

    /// <summary>Whether the stored stamp already names the users that a put gives its session.</summary>
    public static bool HasOwnersOf(OwnerStamp? stored, in Change put) =>
        put.Owners is null || stored?.Owners.SequenceEqual(put.Owners.Owners) is true;

    /// <summary>Whether a client may have computed an absolute time from the entry's reported TTL, and so from its slack.</summary>
    /// <remarks>Such a time is near the stored expiry. So is that of a true renewal, but that one also repeats the TTL that got the slack.</remarks>
    public static bool MayWriteBack(in Entry entry, long expiresAtMs, long nowMs, long slackMs)
    {
        bool repeatsTtl =
            entry.Slack == SlackState.Granted && Math.Abs(expiresAtMs - nowMs - (entry.TtlSeconds * SecondMs)) <= PageMs;
        return entry.Slack != SlackState.None && !repeatsTtl && Math.Abs(expiresAtMs - entry.EndsAtMs) <= slackMs;
    }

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
