namespace Holdfast.Users.Recognition;

/// <summary>How clients have used a key so far. That tells a session from a cache entry or a counter.</summary>
[Flags]
internal enum Habits : ushort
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

    /// <summary>It was saved after a hit.</summary>
    Saved = 16,

    /// <summary>It got a new expiry after a hit.</summary>
    Renewed = 32,

    /// <summary>It is a counter, set or list.</summary>
    Edited = 64,

    /// <summary>It has had a TTL that outlasts its use, or none.</summary>
    LongLived = 128,

    /// <summary>It was found twice in a row.</summary>
    FoundAgain = 256,

    /// <summary>A logout has saved it in place of the user's session.</summary>
    LeftByLogout = 512,
}

/// <summary>Remembers the habits of keys outside the sample, so that the cookies of bots get no further. Keys overwrite each other, without a lock.</summary>
internal sealed class HabitTable
{
    /// <summary>Each has 16 bits of a hash, the habits, and the second of the key's creation.</summary>
    private readonly ulong[] _cells = new ulong[ushort.MaxValue + 1];

    /// <returns>The habits after this use, and the time of the key's creation if this instance has seen it.</returns>
    public (Habits Habits, long? CreatedAtMs) Note(ulong hash, in KeyUse use, Habits more, long nowMs)
    {
        ref var cell = ref _cells[(ushort)hash];
        var known = (cell ^ hash) >> 48 == 0 ? cell : 0;
        var before = (Habits)(known >> 32);
        var habits = After(before, use, nowMs) | more;
        var isCreation = use.Write == KeyWrite.Save && !habits.HasFlag(Habits.Found);
        var second = isCreation ? (uint)(nowMs / 1000) : (uint)known;
        cell = (hash >> 48 << 48) | ((ulong)habits << 32) | second;
        return (habits, second == 0 ? null : second * 1000L);
    }

    private static Habits After(Habits habits, in KeyUse use, long nowMs)
    {
        habits = use.Read switch
        {
            KeyRead.None => habits,
            KeyRead.Hit when habits.HasFlag(Habits.Found) => habits | Habits.FoundAgain,
            KeyRead.Hit => (habits & ~Habits.Missed) | Habits.Found,
            KeyRead.Miss => (habits & ~Habits.Found) | Habits.Missed,
        };
        habits |= use.Write switch
        {
            KeyWrite.Save when habits.HasFlag(Habits.Found) => Habits.Saved,
            KeyWrite.Save when habits.HasFlag(Habits.Missed) => Habits.Created | Habits.Refilled,
            KeyWrite.Save => Habits.Created,
            KeyWrite.Renew when habits.HasFlag(Habits.Found) => Habits.Renewed,
            KeyWrite.Edit => Habits.Edited,
            KeyWrite.None or KeyWrite.Renew or KeyWrite.Delete or KeyWrite.Rename => Habits.None,
        };

        // A new hash has no TTL until the next command, so only a read shows that a key stays without one.
        var isLongLived =
            use.ExpiresAtMs == 0
                ? use is { Read: KeyRead.Hit, Write: KeyWrite.None }
                : use.ExpiresAtMs - nowMs > 2 * Spans.InUseMs;
        return isLongLived ? habits | Habits.LongLived : habits;
    }
}
