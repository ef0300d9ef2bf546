namespace Holdfast.Storage;

/// <summary>What the operator wants of a restore or a repair that cannot know all logouts.</summary>
public enum RecoveryChoice
{
    /// <summary>The operator has not chosen, so such a recovery is refused.</summary>
    None,

    /// <summary>Users stay logged in, and the unknown logouts are undone.</summary>
    KeepSessions,

    /// <summary>No logout is undone, because all users must log in again.</summary>
    EndSessions,
}

/// <summary>What a restore and a repair both tell the operator about logouts that they cannot know.</summary>
public static class RecoveryText
{
    public const string Choices =
        "--keep-sessions keeps the users logged in, but whoever has the cookie of such a logout is logged in again. "
        + "--end-sessions removes all sessions and all other keys with a TTL, so that everybody must log in again.";

    public static string DescribeKept(string doubt) => $"Logouts may be undone, as you have chosen: {doubt}.";

    public static string DescribeEnded(long count) =>
        $"Everybody must log in again. Sessions and other keys with a TTL that were removed: {count:N0}.";
}
