using System.Text.Json;

namespace Holdfast.Users.Sampling;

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

internal static class LossCauses
{
    public static string Label(this LossCause cause) => JsonNamingPolicy.SnakeCaseLower.ConvertName(cause.ToString());
}
