using System.Collections.Concurrent;
using Holdfast.Sessions;

namespace Holdfast.Users.Sampling;

/// <summary>Watches a bounded sample of the keys that clients find. This class does no I/O. Thread-safe.</summary>
/// <remarks>
/// A sample of requests would see too little of each session. So a key is watched if the hash of its id is below a limit, which
/// halves when the sample is full. The hash ignores the prefix and the database, so a miss after a deployment matches the session
/// under its old key. Each instance has its own sample, because a sample in the storage would be lost with the sessions.
/// </remarks>
/// <param name="seed">Keeps clients from choosing ids that the sample takes.</param>
internal sealed class SessionSample(ulong seed)
{
    /// <summary>A session is in use for so long after a request.</summary>
    public const long InUseMs = 5 * TimeSpan.MillisecondsPerMinute;

    private const int MaxKeyBytes = 256;
    private const int MaxKeysOfId = 4;

    /// <summary>With so many certain sessions, the possible ones are probably something else.</summary>
    public const int MinCertain = 10;

    private const long RestoreMs = 15_000;
    private const long AfterRestoreMs = 2 * TimeSpan.MillisecondsPerMinute;

    /// <summary>Keys that look like sessions have their own rate, so that a large cache does not crowd them out.</summary>
    private readonly Stratum _promising = new();
    private readonly Stratum _others = new();

    private readonly ConcurrentDictionary<ulong, WatchedKey[]> _byId = new();
    private readonly Lock _changing = new();

    /// <summary>
    /// The habits of keys outside the sample: 24 bits of a hash, and a byte. Keys overwrite each other, without a lock. The unknown
    /// cookies of bots get no further than this.
    /// </summary>
    private readonly uint[] _unwatched = new uint[ushort.MaxValue + 1];

    private volatile Likeness _counted = Likeness.Possible;
    private long _logins;
    private long _logouts;

    /// <summary>The start on a restored store. No sample has survived, so each cookie that arrives soon counts as one that was in use.</summary>
    public long? RestoredAtMs { get; set; }

    public long Logins => Interlocked.Read(ref _logins);

    public long Logouts => Interlocked.Read(ref _logouts);

    public IEnumerable<WatchedKey> Keys => _byId.SelectMany(pair => pair.Value);

    public IEnumerable<WatchedKey> Sessions => Keys.Where(key => key.Likeness >= _counted);

    public long WeightOf(WatchedKey key) => StratumOf(key.IsPromising).Weight;

    /// <summary>The watched keys with the same id, under any prefix and in any database.</summary>
    public WatchedKey[] WithIdOf(in SessionKey key) =>
        _byId.GetValueOrDefault(KeyNames.HashOfId(Databases.NameOf(key).Span, seed), []);

    public WatchedKey? Find(SessionKey key) => Array.Find(WithIdOf(key), watched => watched.Key.Equals(key));

    public void Note(in SessionKey key, in KeyUse use, long nowMs)
    {
        var name = Databases.NameOf(key).Span;
        var id = KeyNames.HashOfId(name, seed);
        if (_promising.Covers(id) || (_others.Covers(id) && !KeyNames.SaysSession(name)))
        {
            NoteCovered(key, id, use, nowMs);
        }
    }

    /// <summary>Forgets the keys that are no longer in use, and adapts the rates. Call this once a second.</summary>
    /// <param name="isEnded">Whether the operator has ended a key.</param>
    public void Prune(long nowMs, Predicate<WatchedKey> isEnded)
    {
        var (promising, others, certain) = (0, 0, 0);
        foreach (var key in Keys)
        {
            if (Math.Abs(nowMs - key.LastUseMs) > InUseMs || !StratumOf(key.IsPromising).Covers(key.Id) || isEnded(key))
            {
                Forget(key);
                continue;
            }

            (key.IsPromising ? ref promising : ref others)++;
            certain += key.Likeness == Likeness.Certain ? 1 : 0;
        }

        _promising.Adapt(promising);
        _others.Adapt(others);
        _counted = certain >= MinCertain ? Likeness.Certain : Likeness.Possible;
    }

    private void NoteCovered(in SessionKey key, ulong id, in KeyUse use, long nowMs)
    {
        if (_byId.TryGetValue(id, out var twins))
        {
            foreach (var watched in twins)
            {
                if (watched.Key.Equals(key))
                {
                    Note(watched, use, nowMs);
                    return;
                }
            }

            foreach (var twin in twins)
            {
                twin.NoteTwin(key, use, nowMs);
            }
        }

        var habits = NoteUnwatched(KeyNames.Mix(id + (ulong)key.Utf8.Length), use, nowMs);
        var stratum = StratumOf(WatchedKey.Promises(KeyNames.SaysSession(key.Utf8.Span), habits));
        if (
            stratum.Covers(id)
            && stratum.HasRoom
            && twins is not { Length: MaxKeysOfId }
            && InUseSince(habits, use, nowMs) is { } sinceMs
        )
        {
            Watch(key, id, habits, use, sinceMs, nowMs);
        }
    }

    /// <summary>Returns null unless a key is worth watching. With a TTL below the time between two pages, a session is never found.</summary>
    private long? InUseSince(Habits habits, in KeyUse use, long nowMs)
    {
        if (habits.HasFlag(Habits.Edited) || use.Write is KeyWrite.Delete or KeyWrite.Rename)
        {
            return null;
        }

        if (use is { Read: KeyRead.Miss, Expired: { TtlSeconds: > 0 } expired })
        {
            var writtenMs = expired.AtMs - (expired.TtlSeconds * 1000L);
            return nowMs - writtenMs <= InUseMs ? writtenMs : null;
        }

        if (nowMs - RestoredAtMs <= AfterRestoreMs && use.Read != KeyRead.None && !habits.HasFlag(Habits.Created))
        {
            return RestoredAtMs - RestoreMs;
        }

        return habits.HasFlag(Habits.Found) ? nowMs : null;
    }

    private Stratum StratumOf(bool isPromising) => isPromising ? _promising : _others;

    private Habits NoteUnwatched(ulong hash, in KeyUse use, long nowMs)
    {
        const uint TagBits = ~(uint)byte.MaxValue;
        ref var cell = ref _unwatched[(ushort)hash];
        var (tag, before) = ((uint)(hash >> 32) & TagBits, cell);
        var habits = (before & TagBits) == tag ? (Habits)before : Habits.None;
        if (use.Read == KeyRead.Hit && habits.HasFlag(Habits.Found))
        {
            habits &= ~Habits.Created; // a user who returns after a pause is no new login
        }

        habits = habits.After(use, nowMs);
        cell = tag | (uint)habits;
        return habits;
    }

    private void Watch(in SessionKey key, ulong id, Habits habits, in KeyUse use, long sinceMs, long nowMs)
    {
        if (key.Utf8.Length > MaxKeyBytes || KeyNames.SaysLock(Databases.NameOf(key).Span))
        {
            return;
        }

        lock (_changing)
        {
            if (Find(key) is null && WithIdOf(key) is { Length: < MaxKeysOfId } twins)
            {
                WatchedKey watched = new(new(key.Utf8.ToArray()), id, habits, sinceMs);
                _byId[id] = [.. twins, watched];
                StratumOf(watched.IsPromising).NoteAdded();
                Note(watched, habits.HasFlag(Habits.Found) ? use with { Read = KeyRead.Hit } : use, nowMs);
            }
        }
    }

    private void Forget(WatchedKey key)
    {
        lock (_changing)
        {
            if ((_byId[key.Id] = Array.FindAll(_byId[key.Id], twin => twin != key)).Length == 0)
            {
                _byId.TryRemove(key.Id, out _);
            }
        }
    }

    private void Note(WatchedKey watched, in KeyUse use, long nowMs)
    {
        var (isLogin, isLogout) = watched.Note(use, nowMs);
        if ((isLogin || isLogout) && watched.Likeness >= _counted)
        {
            Interlocked.Add(ref _logins, isLogin ? WeightOf(watched) : 0);
            Interlocked.Add(ref _logouts, isLogout ? WeightOf(watched) : 0);
        }
    }
}
