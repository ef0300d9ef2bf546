using System.Collections.Immutable;
using Holdfast.Sessions;
using Holdfast.Users.History;
using Holdfast.Users.Recognition;

namespace Holdfast.Users.Sampling;

/// <summary>A page that has found its session.</summary>
internal readonly record struct Page(string Client, long AtMs);

/// <summary>A class, so that other threads read it whole.</summary>
internal sealed record Ending(long AtMs);

/// <summary>A TTL that a client has given a session.</summary>
/// <param name="Ms">0 for a session that never expires.</param>
internal sealed record GivenTtl(string Client, long AtMs, long Ms)
{
    public bool IsShort => Ms is > 0 and < Spans.InUseMs;
}

/// <summary>The recent life of one session in the sample. This class does no I/O. Any thread may read it, and its methods lock.</summary>
/// <param name="key">Its bytes belong to this object.</param>
internal sealed class WatchedSession(SessionKey key, long firstUseMs)
{
    private const int MaxClients = 8;

    private readonly Lock _lock = new();

    /// <summary>The last page of each client, before the <see cref="_latest"/> one.</summary>
    private ImmutableArray<Page> _earlier = [];
    private Page? _latest;
    private long _size;
    private long? _missedAtMs;
    private long _expiresAtMs;
    private bool _savesOnlyChanges;
    private bool _isLoginCounted;
    private bool _isLogoutCounted;

    /// <summary>The shapes of other keys with the same id that its pages also read, such as a cart.</summary>
    private ImmutableHashSet<KeyShape> _companions = [];

    /// <summary>The shape of the key under which a client has last looked for this id in vain.</summary>
    private KeyShape? _twin;

    public SessionKey Key => key;

    public KeyShape Shape { get; } = KeyShape.Of(key);

    public Likeness Likeness { get; set; }

    /// <summary>Null unless this instance has seen a user begin it.</summary>
    public long? LoginMs { get; init; }

    /// <summary>When it has grown after a miss, as at a new login under the same id.</summary>
    public long? LoginAgainMs { get; private set; }

    public long FirstUseMs { get; } = firstUseMs;

    public long LastUseMs { get; private set; } = firstUseMs;

    public long LastHitMs { get; private set; } = firstUseMs;

    /// <summary>When Holdfast itself last looked for it, and did not miss it.</summary>
    public long CheckedAtMs { get; private set; }

    public int PageCount { get; private set; }

    /// <summary>False after a delete or a miss, until it is written or found again.</summary>
    public bool IsLive { get; private set; } = true;

    /// <summary>When a client has deleted it or made it smaller, as a logout does. Null if it was found since.</summary>
    public Ending? End { get; private set; }

    /// <summary>Whether the last page that has found it has also ended it.</summary>
    public bool IsEndedByPage => End?.AtMs - LastHitMs <= Spans.PageMs;

    /// <summary>The time of this session's last delete through any instance, as the history has it. Null if unknown.</summary>
    public long? DeletedAtMs { get; set; }

    /// <summary>Whether a login has given its user a new id.</summary>
    public bool HasSuccessor { get; set; }

    public GivenTtl? Ttl { get; private set; }

    public GivenTtl? LastLongTtl { get; private set; }

    public bool HadLongTtl { get; private set; }

    /// <summary>When a read of it has failed or was slow; 0 if a page has found, saved or renewed it since.</summary>
    public long FailedAtMs { get; set; }

    /// <summary>How long that read had waited.</summary>
    public long WaitedMs { get; set; }

    /// <summary>A miss that the history has not yet explained.</summary>
    public UnexpectedMiss? Miss { get; private set; }

    /// <summary>The last time that its user lost it.</summary>
    public Loss? Loss { get; private set; }

    /// <summary>A doubtful loss is none if the session was found since.</summary>
    public bool IsLost => Loss is { } loss && !(loss.IsDoubtful && LastHitMs > loss.AtMs);

    public bool IsInUse(long nowMs) =>
        IsLive && !(Loss is { IsElsewhere: true } loss && LastHitMs <= loss.AtMs) && nowMs - LastUseMs <= Spans.InUseMs;

    /// <summary>Returns the last page of each client that has left the user logged in, and the time of the <see cref="End"/>.</summary>
    public (ImmutableArray<Page> Pages, long? EndMs) ReadCourse()
    {
        lock (_lock)
        {
            return (_latest is { } latest && !IsEndedByPage ? With(_earlier, latest) : _earlier, End?.AtMs);
        }
    }

    public void Note(in KeyUse use, string client, long nowMs)
    {
        lock (_lock)
        {
            if (use.Read == KeyRead.Hit)
            {
                NoteHit(use, client, nowMs);
            }
            else if (use.Read == KeyRead.Miss)
            {
                NoteMiss(use.Expired, ExpectedExpiry(), nowMs);
            }

            if (use.GivesTtl)
            {
                End = IsLive && _savesOnlyChanges && use.Size > 0 && use.Size < _size ? new(nowMs) : End;
                LoginAgainMs ??= use.Size > _size && nowMs - _missedAtMs >= Spans.PageMs ? nowMs : null;
                _savesOnlyChanges |= use.Write == KeyWrite.Renew;
                (IsLive, LastUseMs, FailedAtMs, _expiresAtMs) = (true, nowMs, 0, use.ExpiresAtMs);
                NoteTtl(client, nowMs);
            }
            else if (use.Write is KeyWrite.Delete or KeyWrite.Rename && IsLive)
            {
                (IsLive, End, HasSuccessor) = (false, new(nowMs), use.Write == KeyWrite.Rename);
            }

            _size = use.Size > 0 ? use.Size : _size;
            HadLongTtl |= use.ExpiresAtMs - nowMs >= Spans.InUseMs || use is { Read: KeyRead.Hit, ExpiresAtMs: 0 };
        }
    }

    /// <summary>A client has used the same id under another prefix, or in another database.</summary>
    public void NoteTwin(in SessionKey twin, in KeyUse use, string client, long nowMs)
    {
        var (shape, name) = (KeyShape.Of(twin), Databases.NameOf(key));
        var twinName = Databases.NameOf(twin).Span;
        var isSameName = twinName.SequenceEqual(name.Span);
        var prefix = KeyNames.PrefixOf(name.Span);
        if (
            !isSameName
            && (!prefix.IsEmpty || KeyNames.IsOfFramework(twinName))
            && KeyNames.PrefixOf(twinName).SequenceEqual(prefix)
        )
        {
            return; // a visitor has edited the cookie
        }

        lock (_lock)
        {
            var isNews = Loss is not { IsElsewhere: true } || (!IsLost && shape != _twin);
            if (use.Read == KeyRead.Miss && IsLive && isNews && !_companions.Contains(shape))
            {
                var cause = shape.Database == Shape.Database ? LossCause.ChangedPrefix : LossCause.ChangedDatabase;
                _twin = shape;
                Loss = new(cause, nowMs)
                {
                    OtherDatabase = shape.Database,
                    Client = client,
                    IsDoubtful = !isSameName,
                };
                ForgiveTwinOf(LastHitMs);
            }

            // A framework that keeps the id saves a new session there.
            if (
                use.GivesTtl
                && shape == _twin
                && Loss is { IsElsewhere: true }
                && Math.Abs(use.ExpiresAtMs - nowMs - (Ttl?.Ms ?? 0)) <= Ttl?.Ms / 8
            )
            {
                Loss = Loss with { IsDoubtful = false };
            }
        }
    }

    /// <summary>Holdfast has looked for the key itself. An expiry that no user has met is no loss.</summary>
    public void NoteCheck(bool isStored, long nowMs)
    {
        lock (_lock)
        {
            if (isStored || ExpectedExpiry()?.AtMs <= nowMs)
            {
                CheckedAtMs = nowMs;
            }
            else
            {
                NoteMiss(expired: null, expected: null, nowMs);
            }
        }
    }

    /// <summary>Its user is logged out now, and need not come back to show it.</summary>
    public void NoteFlush(KeyRecord flush)
    {
        lock (_lock)
        {
            if (IsLive && LastUseMs <= flush.AtMs && flush.AtMs - LastUseMs <= Spans.InUseMs)
            {
                (IsLive, Loss) = (false, new(LossCause.Flush, flush.AtMs, flush));
            }
        }
    }

    /// <param name="loss">Null if the <see cref="Miss"/> has followed a logout.</param>
    public void Explain(Loss? loss)
    {
        lock (_lock)
        {
            var named = loss?.Cause == LossCause.ShortTtl && Ttl is { IsShort: true } ? loss with { Client = Ttl.Client } : loss;
            (Miss, Loss) = (null, named ?? Loss);
        }
    }

    /// <summary>Returns each of the two only once, and only after its page has ended.</summary>
    public (bool IsLogin, bool IsLogout) TakeCounts(long nowMs)
    {
        lock (_lock)
        {
            var isLogin = !_isLoginCounted && LoginMs is not null && nowMs - FirstUseMs >= Spans.PageMs;
            var isLogout = !_isLogoutCounted && !IsLive && nowMs - End?.AtMs >= Spans.PageMs;
            (_isLoginCounted, _isLogoutCounted) = (_isLoginCounted || isLogin, _isLogoutCounted || isLogout);
            return (isLogin && !HasSuccessor, isLogout && !HasSuccessor);
        }
    }

    private static ImmutableArray<Page> With(ImmutableArray<Page> pages, Page page) =>
        [page, .. pages.Where(other => other.Client != page.Client).Take(MaxClients - 1)];

    private void NoteHit(in KeyUse use, string client, long nowMs)
    {
        // Some frameworks read a session twice in a page. The redirect after a logout finds the session that it has emptied.
        var followsLogout = nowMs - End?.AtMs < Spans.PageMs;
        if (!followsLogout && (_latest is not { } latest || latest.Client != client || nowMs - latest.AtMs >= Spans.PageMs / 8))
        {
            // Keep the previous page, in case this one ends the session. To save allocations, skip it if its client has a page that is nearly as recent.
            var isWorthKeeping =
                _latest is { } last
                && (_earlier is not [var kept, ..] || kept.Client != last.Client || last.AtMs - kept.AtMs >= Spans.PageMs);
            _earlier = isWorthKeeping ? With(_earlier, _latest!.Value) : _earlier;
            (_latest, End, PageCount) = (new(client, nowMs), null, PageCount + 1);
        }

        // The operator may have put the prefix back, and the next deployment can change it again.
        Loss = Loss is { IsElsewhere: true, IsDoubtful: false } loss && nowMs - loss.AtMs > Spans.InUseMs ? null : Loss;
        ForgiveTwinOf(nowMs);
        (IsLive, LastHitMs, LastUseMs, FailedAtMs, _expiresAtMs) = (true, nowMs, nowMs, 0, use.ExpiresAtMs);
        if (Ttl is null && LoginMs is { } loginMs)
        {
            NoteTtl(client, loginMs);
        }
    }

    private void NoteMiss(ExpiredEntry? expired, ExpiredEntry? expected, long nowMs)
    {
        if (IsLive)
        {
            (IsLive, Miss, _missedAtMs, _size) = (false, Miss ?? new(nowMs, LastHitMs, expired, expected), nowMs, 0);
        }
    }

    private void NoteTtl(string client, long givenMs)
    {
        if (Ttl is null || givenMs - Ttl.AtMs >= Spans.PageMs / 8 || Ttl.Ms == 0)
        {
            Ttl = new(client, givenMs, _expiresAtMs == 0 ? 0 : _expiresAtMs - givenMs);
            LastLongTtl = Ttl is { IsShort: false, Ms: > 0 } ? Ttl : LastLongTtl;
        }
    }

    /// <summary>If a page finds this session and misses its twin, the twin is something else.</summary>
    private void ForgiveTwinOf(long hitMs)
    {
        var pauseMs = PageCount > 1 ? (LastHitMs - FirstUseMs) / (PageCount - 1) : long.MaxValue;
        if (Loss is { IsElsewhere: true } loss && Math.Abs(hitMs - loss.AtMs) < Math.Min(Spans.PageMs, pauseMs / 4))
        {
            (Loss, _companions) = (null, _companions.Count < MaxClients ? _companions.Add(_twin!.Value) : _companions);
        }
    }

    private ExpiredEntry? ExpectedExpiry() =>
        _expiresAtMs == 0 ? null : new(_expiresAtMs, Ttl is null ? 0 : SessionTtl.Until(_expiresAtMs, Ttl.AtMs).Seconds);
}
