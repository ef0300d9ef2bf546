using System.Collections.Concurrent;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Watching.Recognition;

namespace Holdfast.Watching.Sampling;

/// <summary>Watches a bounded sample of the sessions that clients find. This class does no I/O. Thread-safe.</summary>
/// <remarks>
/// A sample of requests would see too little of each session, so the hash of its id chooses it. That hash ignores the prefix and the
/// database, so a miss after a deployment matches the session under its old key. Each instance has its own sample, because a sample in
/// the storage would be lost with the sessions.
/// </remarks>
/// <param name="seed">Keeps clients from choosing ids that the sample takes.</param>
/// <param name="restoredAtMs">The start on a restored store; null for another start.</param>
internal sealed class SessionSample(ulong seed, SessionKinds kinds, long? restoredAtMs)
{
    /// <summary>With so many, an estimate is off by about 3 %.</summary>
    public const int Capacity = 2_048;

    /// <summary>Fewer sessions are no kind of sessions, and their loss is no alarm.</summary>
    public const int Several = 5;

    // Bounds on what clients can make this class keep.
    private const int MaxKeyBytes = 256;
    private const int MaxTwins = 64;

    /// <summary>No sample survives a restore. So each cookie that arrives within this time counts as one that was in use.</summary>
    private const long AfterRestoreMs = 2 * Spans.MinuteMs;

    private readonly HashSample<WatchedSession> _sessions = new(Capacity);
    private readonly ConcurrentDictionary<KeyShape, Twins> _twins = new();
    private readonly RecentKeys _recent = new();
    private volatile bool _hasTwins;

    /// <summary>A miss has no value. So it gets the kind of the watched sessions whose keys have the same shape.</summary>
    private volatile Dictionary<KeyShape, KeyKind> _kindsByShape = [];

    public long InUse { get; private set; }

    public long Logins { get; private set; }

    public long Logouts { get; private set; }

    /// <summary>For how many sessions each watched one stands.</summary>
    public long Weight => _sessions.Weight;

    public IEnumerable<WatchedSession> Sessions => _sessions.Items;

    /// <summary>The watched session with the same id, under any prefix and in any database.</summary>
    public WatchedSession? WithIdOf(in SessionKey key) => _sessions.Find(IdOf(key));

    public WatchedSession? Find(in SessionKey key) => WithIdOf(key) is { } watched && watched.Key.Equals(key) ? watched : null;

    public void Note(in SessionKey key, in KeyUse use, IRequester client, long nowMs)
    {
        var id = IdOf(key);
        var change = client.Notes is { } notes ? ((IdChanges)(notes.OfObserver ??= new IdChanges())).Note(id, use, nowMs) : null;
        if (change is (var oldId, IsLogin: true))
        {
            _sessions.Find(oldId)?.HasSuccessor = true;
        }

        if (_hasTwins && use.GivesTtl && _twins.TryGetValue(KeyShape.Of(key), out var twins))
        {
            twins.TtlMs = Math.Max(0, use.ExpiresAtMs - nowMs);
        }

        var watched = _sessions.Covers(id)
            ? _sessions.Find(id) ?? TryWatch(key, id, use, change is (_, IsLogin: false), nowMs)
            : null;
        if (watched?.Key.Equals(key) is false)
        {
            NoteTwin(watched, key, use, client, nowMs);
        }
        else if (watched is not null && use.Write == KeyWrite.Edit)
        {
            _sessions.Remove(id); // a counter, a set or a list
        }
        else
        {
            watched?.Note(use, client.Address, nowMs);
        }
    }

    /// <summary>Call this once a second.</summary>
    public void Count(long nowMs)
    {
        long inUse = 0;
        foreach (var session in Sessions)
        {
            var (isLogin, isLogout) = session.TakeCounts(nowMs);
            isLogin &= !LoginKeys.IsIndex(session.Key); // its logins are counted one by one
            (Logins, Logouts) = (Logins + (isLogin ? Weight : 0), Logouts + (isLogout ? Weight : 0));
            inUse += session.IsInUse(nowMs) ? Weight : 0;
        }

        InUse = inUse;
    }

    /// <summary>Forgets the sessions that are long unused, and notes the kinds of the others.</summary>
    /// <param name="isEnded">Whether the operator has ended a session.</param>
    public void Review(long nowMs, Predicate<WatchedSession> isEnded)
    {
        // The rules compare the last minutes with as many before them. But a session that has moved makes room for its new key.
        _sessions.Prune(one =>
            Math.Abs(nowMs - one.LastUseMs) > (one.Loss?.Elsewhere is null ? 2 : 1) * Spans.InUseMs || isEnded(one)
        );
        _twins
            .Keys.Except(Sessions.Select(one => one.Loss?.Elsewhere?.Shape ?? default))
            .ToList()
            .ForEach(shape => _twins.TryRemove(shape, out _));
        _hasTwins = !_twins.IsEmpty;
        _kindsByShape = Sessions.DistinctBy(one => one.Shape).ToDictionary(one => one.Shape, one => one.Kind);
    }

    private ulong IdOf(in SessionKey key) => KeyNames.HashOfId(Databases.NameOf(key).Span, seed);

    private KeyKind? KindOf(in SessionKey key, in KeyUse use) =>
        kinds.Judge(key, use.Value)
        ?? (
            use is { Read: KeyRead.Miss, Value.Shape: ValueShape.Unknown }
                ? _kindsByShape.GetValueOrDefault(KeyShape.Of(key))
                : null
        );

    private void NoteTwin(WatchedSession watched, in SessionKey twin, in KeyUse use, IRequester client, long nowMs)
    {
        var own = Databases.NameOf(watched.Key).Span;
        var other = Databases.NameOf(twin).Span;
        var framework = watched.Kind.Framework;
        if (use.Read == KeyRead.Miss && !KeyNames.IsEditedCopy(own, other, framework) && _twins.Count < MaxTwins)
        {
            var isSessionKey = other.SequenceEqual(own) || framework?.HasKeyUnderAnyPrefix(other) is true;
            var twins = _twins.GetOrAdd(
                KeyShape.Of(twin),
                static (shape, key) => new(shape, KeyNames.PatternOf([key], framework: null)),
                twin
            );
            watched.NoteTwin(twins, isSessionKey, client.Address, nowMs);
            _hasTwins = true;
        }
    }

    private WatchedSession? TryWatch(in SessionKey key, ulong id, in KeyUse use, bool isLeftByLogout, long nowMs)
    {
        var (isFound, createdAtMs) = _recent.Note(KeyNames.Mix(id + (ulong)key.Utf8.Length), use, isLeftByLogout, nowMs);

        // With a TTL below the time between two pages, a session is never found.
        var writtenMs = use.Expired is { TtlSeconds: > 0 } expired
            ? expired.AtMs - (expired.TtlSeconds * TimeSpan.MillisecondsPerSecond)
            : 0;
        var sinceMs =
            use.Write is KeyWrite.Delete or KeyWrite.Rename or KeyWrite.Edit || key.Utf8.Length > MaxKeyBytes ? null
            : use.Read == KeyRead.Miss && nowMs - writtenMs <= Spans.InUseMs ? writtenMs
            : use.Read != KeyRead.None && createdAtMs is null && nowMs - restoredAtMs <= AfterRestoreMs
                ? restoredAtMs - Spans.StepMs - 1
            : isFound ? nowMs
            : null;
        if (sinceMs is null || KindOf(key, use) is not { } kind)
        {
            return null;
        }

        // A user who returns after a long pause is no new login.
        var loginMs = nowMs - createdAtMs <= Spans.InUseMs ? createdAtMs : null;
        _sessions.Add(id, new(new(key.Utf8.ToArray()), kind, sinceMs.Value) { LoginMs = loginMs });
        return _sessions.Find(id);
    }
}
