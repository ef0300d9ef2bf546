using System.Text.Json;
using Holdfast.Observing;
using Holdfast.Watching.Recognition;

namespace Holdfast.Watching.Sampling;

/// <summary>Why users have lost their sessions. The names are labels of a metric.</summary>
internal enum LossCause
{
    Flush,
    BulkDelete,
    ChangedPrefix,
    ChangedDatabase,
    ShortTtl,
    LostWrites,
    DroppedCookies,
    ChangedCookies,
}

/// <summary>Other keys, under which clients have looked for the ids of sessions.</summary>
/// <param name="pattern">The start of such a key and a star. It has no id, so it may be shown.</param>
internal sealed class Twins(KeyShape shape, string pattern)
{
    public KeyShape Shape => shape;

    public string Pattern => pattern;

    /// <summary>How often a page has found the session first. Such keys are something else, such as carts.</summary>
    public long ReadsBesideSessions { get; set; }

    /// <summary>The last TTL that a client has given such a key; null for none.</summary>
    public long? TtlMs { get; set; }
}

/// <summary>How one user has lost a session.</summary>
/// <param name="AtMs">When the user met the loss, or when it became certain.</param>
/// <param name="Record">The flush, the delete or the expiry; null for the other causes.</param>
internal sealed record Loss(LossCause Cause, long AtMs, KeyRecord? Record = null)
{
    /// <summary>Where the application has looked for a session that is still stored; null for the other causes.</summary>
    public Twins? Elsewhere { get; init; }

    /// <summary>The address of the client that has caused it; null if that is unknown.</summary>
    public string? Client { get; init; }

    /// <summary>True if it may be harmless: a logout that has left no record, or a read of something else with the same id.</summary>
    public bool IsDoubtful { get; init; }

    /// <summary>Whether the session is gone before its expiry.</summary>
    public bool HasVanished => Cause is LossCause.Flush or LossCause.BulkDelete or LossCause.LostWrites;

    public static string LabelOf(LossCause cause) => JsonNamingPolicy.SnakeCaseLower.ConvertName(cause.ToString());
}
