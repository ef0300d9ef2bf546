namespace Holdfast.Users.Sampling;

/// <summary>How clients have used a key so far. That tells a session from a cache entry or a counter.</summary>
[Flags]
internal enum Habits : byte
{
    None = 0,

    /// <summary>Its last read was a hit.</summary>
    Found = 1,

    /// <summary>Its last read was a miss.</summary>
    Missed = 2,

    /// <summary>It was written before any hit. A session that a balancer has moved here begins with a hit.</summary>
    Created = 4,

    /// <summary>It was written after a miss, as a cache does.</summary>
    Refilled = 8,

    /// <summary>It was saved or renewed after a hit.</summary>
    Saved = 16,

    /// <summary>It is a counter, set or list.</summary>
    Edited = 32,

    /// <summary>It has had a TTL of ten minutes or more, or none.</summary>
    LongLived = 64,
}

internal static class HabitRule
{
    private const long LongTtlMs = 10 * TimeSpan.MillisecondsPerMinute;

    public static Habits After(this Habits habits, in KeyUse use, long nowMs)
    {
        habits = use.Read switch
        {
            KeyRead.None => habits,
            KeyRead.Hit => (habits & ~Habits.Missed) | Habits.Found,
            KeyRead.Miss => (habits & ~Habits.Found) | Habits.Missed,
        };
        habits |= use.Write switch
        {
            KeyWrite.Save when habits.HasFlag(Habits.Found) => Habits.Saved,
            KeyWrite.Save when habits.HasFlag(Habits.Missed) => Habits.Created | Habits.Refilled,
            KeyWrite.Save => Habits.Created,
            KeyWrite.Edit => Habits.Edited,
            KeyWrite.None or KeyWrite.Delete or KeyWrite.Rename => Habits.None,
        };

        // A new hash has no TTL until the next command, so only a read shows that a key stays without one.
        var isLongLived =
            use.ExpiresAtMs == 0 ? use is { Read: KeyRead.Hit, Write: KeyWrite.None } : use.ExpiresAtMs - nowMs >= LongTtlMs;
        return isLongLived ? habits | Habits.LongLived : habits;
    }
}
