using Holdfast.Sessions;
using Holdfast.Users.History;
using Holdfast.Users.Recognition;

namespace Holdfast.Users.Sampling;

/// <summary>Watches a bounded sample of the sessions that clients find. This class does no I/O. Thread-safe.</summary>
/// <remarks>
/// A sample of requests would see too little of each session, so the hash of its id chooses it. That hash ignores the prefix and the
/// database, so a miss after a deployment matches the session under its old key. Each instance has its own sample, because a sample in
/// the storage would be lost with the sessions.
/// </remarks>
/// <param name="seed">Keeps clients from choosing ids that the sample takes.</param>
internal sealed class SessionSample(ulong seed, SessionKinds kinds)
{
    public const int Capacity = 2_048;

    /// <summary>Fewer sessions are no kind of sessions, and their loss is no alarm.</summary>
    public const int Several = 5;

    private const int MaxKeyBytes = 256;

    private readonly HashSample<WatchedSession> _sessions = new(Capacity);
    private readonly HabitTable _habits = new();

    /// <summary>The start on a restored store. No sample has survived, so each cookie that arrives soon counts as one that was in use.</summary>
    public long? RestoredAtMs { get; init; }

    public long Logins { get; private set; }

    public long Logouts { get; private set; }

    /// <summary>For how many sessions each watched one stands.</summary>
    public long Weight => _sessions.Weight;

    public IEnumerable<WatchedSession> Sessions => _sessions.Items;

    /// <summary>The kinds of sessions in use, the commonest first.</summary>
    public IReadOnlyList<SessionKeys> Keys { get; private set; } = [];

    /// <summary>How the keys of sessions begin, as the setting says or the sample shows.</summary>
    public IEnumerable<string> PrefixesIn(int database) =>
        kinds.Prefixes.Concat(Keys.Where(keys => keys.Database == database).Select(keys => keys.Pattern[..^1]));

    public long InUse { get; private set; }

    /// <summary>The watched session with the same id, under any prefix and in any database.</summary>
    public WatchedSession? WithIdOf(in SessionKey key) => _sessions.Find(IdOf(key));

    public WatchedSession? Find(in SessionKey key) => WithIdOf(key) is { } watched && watched.Key.Equals(key) ? watched : null;

    public void Note(in SessionKey key, in KeyUse use, IRequester client, long nowMs)
    {
        var id = IdOf(key);
        var change = client.IdChanges?.Note(id, use, nowMs);
        if (change is (var oldId, IsLogin: true))
        {
            _sessions.Find(oldId)?.HasSuccessor = true;
        }

        if (!_sessions.Covers(id))
        {
            return;
        }

        var watched = _sessions.Find(id);
        if (watched?.Key.Equals(key) is false)
        {
            watched.NoteTwin(key, use, client.Address, nowMs);
            return;
        }

        watched?.Note(use, client.Address, nowMs);
        if (watched?.Likeness != Likeness.Certain || use.Write == KeyWrite.Edit)
        {
            var more = change is (_, IsLogin: false) ? Habits.LeftByLogout : Habits.None;
            var (habits, createdAtMs) = _habits.Note(KeyNames.Mix(id + (ulong)key.Utf8.Length), use, more, nowMs);
            if (watched is not null)
            {
                watched.Likeness = kinds.Judge(key, habits);
            }
            else if (
                InUseSince(habits, use, nowMs) is { } sinceMs
                && kinds.Judge(key, habits) is var likeness
                && kinds.Counts(likeness)
            )
            {
                // A user who returns after a long pause is no new login.
                var isLogin = nowMs - createdAtMs <= Spans.InUseMs && !habits.HasFlag(Habits.LeftByLogout);
                Watch(
                    key,
                    id,
                    new(new(key.Utf8.ToArray()), sinceMs) { Likeness = likeness, LoginMs = isLogin ? createdAtMs : null }
                )
                    ?.Note(habits.HasFlag(Habits.Found) ? use with { Read = KeyRead.Hit } : use, client.Address, nowMs);
            }
        }
    }

    /// <summary>Call this once a second.</summary>
    public void Count(long nowMs)
    {
        long inUse = 0;
        foreach (var session in Sessions.Where(one => kinds.Counts(one.Likeness)))
        {
            var (isLogin, isLogout) = session.TakeCounts(nowMs);
            isLogin &= !LoginKeys.IsIndex(session.Key); // its logins are counted one by one
            (Logins, Logouts) = (Logins + (isLogin ? Weight : 0), Logouts + (isLogout ? Weight : 0));
            inUse += session.IsInUse(nowMs) ? Weight : 0;
        }

        InUse = inUse;
    }

    /// <summary>Forgets the sessions that are long unused, and learns the kinds of the others.</summary>
    /// <param name="isEnded">Whether the operator has ended a session.</param>
    public void Review(long nowMs, Predicate<WatchedSession> isEnded)
    {
        // A loss in the last minutes is compared with the minutes before it.
        // But a session that has moved makes room for its new key.
        _sessions.Prune(one =>
            Math.Abs(nowMs - one.LastUseMs) > (one.Loss is { IsElsewhere: true } ? 1 : 2) * Spans.InUseMs
            || !kinds.Counts(one.Likeness)
            || isEnded(one)
        );
        var common = Sessions
            .Where(one => one.IsInUse(nowMs))
            .GroupBy(one => (one.Shape, one.Likeness))
            .Where(kind => kind.Count() >= Several)
            .ToList();
        kinds.Learn(common.ConvertAll(kind => kind.Key), nowMs);
        Keys =
        [
            .. common
                .Where(kind => kinds.Counts(kind.Key.Likeness))
                .OrderByDescending(kind => kind.Count())
                .Take(2 * Several)
                .Select(kind => new SessionKeys(
                    kind.Key.Shape.Database,
                    SessionKeys.PatternOf([.. kind.Select(one => one.Key)]),
                    Weight * kind.Count(),
                    kinds.AreNamed ? "setting" : $"{kind.Key.Likeness}".ToLowerInvariant()
                )),
        ];
    }

    private ulong IdOf(in SessionKey key) => KeyNames.HashOfId(Databases.NameOf(key).Span, seed);

    private WatchedSession? Watch(in SessionKey key, ulong id, WatchedSession session)
    {
        if (key.Utf8.Length <= MaxKeyBytes)
        {
            _sessions.Add(id, session);
        }

        return Find(key);
    }

    /// <summary>Returns null unless a key is worth watching. With a TTL below the time between two pages, a session is never found.</summary>
    private long? InUseSince(Habits habits, in KeyUse use, long nowMs)
    {
        if (use.Write is KeyWrite.Delete or KeyWrite.Rename)
        {
            return null;
        }

        if (use is { Read: KeyRead.Miss, Expired: { TtlSeconds: > 0 } expired })
        {
            var writtenMs = expired.AtMs - (expired.TtlSeconds * 1000L);
            return nowMs - writtenMs <= Spans.InUseMs ? writtenMs : null;
        }

        if (nowMs - RestoredAtMs <= 2 * Spans.MinuteMs && use.Read != KeyRead.None && !habits.HasFlag(Habits.Created))
        {
            return RestoredAtMs - (Spans.MinuteMs / 4);
        }

        return habits.HasFlag(Habits.Found) ? nowMs : null;
    }
}
