namespace Holdfast.Storage;

/// <summary>On PostgreSQL, a flush or a write of many keys locks its database. Other commits are then sent again.</summary>
public static class LockedDatabase
{
    /// <summary>The commit has changed nothing.</summary>
    public static WriteResult Result { get; } =
        WriteResult.Unavailable("a flush, or a write of many keys, has locked the database");

    /// <summary>The pause grows, so that many waiting commits do not slow the one that has the lock.</summary>
    public static TimeSpan PauseAfter(TimeSpan waited) => TimeSpan.FromMilliseconds(25) + (waited / 20);
}
