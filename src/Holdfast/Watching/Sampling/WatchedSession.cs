using System.Runtime.CompilerServices;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Watching.Recognition;

namespace Holdfast.Watching.Sampling;

/// <summary>A TTL that a client has given a session.</summary>
/// <param name="Ms">0 for a session that never expires.</param>
internal sealed record GivenTtl(string Client, long AtMs, long Ms)
{
    public bool IsShort => Ms is > 0 and < Spans.InUseMs;
}

/// <summary>A read whose client got an error, or had hung up.</summary>
internal sealed record LostRead(long BeganMs, long EndedMs, bool IsProxied);

/// <summary>The recent life of one session in the sample. This class does no I/O. Thread-safe.</summary>
/// <param name="key">Its bytes belong to this object.</param>
internal sealed class WatchedSession(SessionKey key, KeyKind kind, long firstUseMs)
{
    /// <summary>To look for the user in a larger value would hold up the other clients of a socket thread.</summary>
    private const int MaxReadBytes = 16 * 1024;

    private long _size;
    private bool _hasUser;
    private long? _lostUserAtMs;
    private long _missedAtMs;
    private long _expiresAtMs;
    private int _pauses;
    private bool _isLoginCounted;
    private bool _isLogoutCounted;

    public SessionKey Key => key;

    public KeyKind Kind => kind;

    public KeyShape Shape { get; } = KeyShape.Of(key);

    /// <summary>When a user has logged in to it; null unless this instance has seen that.</summary>
    public long? LoginMs { get; set; }

    public long FirstUseMs { get; } = firstUseMs;

    /// <summary>When a later page has first found it; null if its user has loaded only one page.</summary>
    public long? SecondPageMs { get; private set; }

    public long LastUseMs { get; private set; } = firstUseMs;

    public long LastHitMs { get; private set; } = firstUseMs;

    /// <summary>The address of the client that has last found it.</summary>
    public string? LastClient { get; private set; }

    /// <summary>The last time that its cookie has reached Holdfast, even in vain.</summary>
    public long LastSeenMs => Math.Max(Math.Max(LastUseMs, _missedAtMs), Math.Max(EndedAtMs, Loss?.AtMs ?? 0));

    /// <summary>When Holdfast itself last looked for it, and did not miss it.</summary>
    public long CheckedAtMs { get; private set; }

    /// <summary>False after a delete or a miss, until it is written or found again.</summary>
    public bool IsLive { get; private set; } = true;

    /// <summary>When a client has last deleted or emptied it; 0 for never.</summary>
    public long EndedAtMs { get; private set; }

    /// <summary>Whether a login has given its user a new id.</summary>
    public bool HasSuccessor { get; set; }

    public GivenTtl? Ttl { get; private set; }

    public bool HadLongTtl { get; private set; }

    /// <summary>True if a read has found it without a TTL, and no command has given it one since.</summary>
    public bool NeverExpires => _expiresAtMs == 0 && LastClient is not null;

    public LostRead? LostRead { get; set; }

    /// <summary>A miss that the history has not yet explained.</summary>
    public UnexpectedMiss? Miss { get; private set; }

    /// <summary>The last time that its user lost it.</summary>
    public Loss? Loss { get; private set; }

    /// <summary>The mean time between two of its pages. The present pause counts too, or a new instance would know only short ones.</summary>
    public long PauseUntil(long nowMs) => (nowMs - FirstUseMs) / Math.Max(1, _pauses);

    public bool IsInUse(long nowMs) =>
        IsLive && !(Loss is { Elsewhere: not null } loss && LastHitMs <= loss.AtMs) && nowMs - LastUseMs <= Spans.InUseMs;

    /// <summary>Whether a save before this time has removed its user, and no delete has followed. Such a logout cannot be final.</summary>
    public bool HasLostUserBefore(long timeMs) => _lostUserAtMs <= timeMs;

    [MethodImpl(MethodImplOptions.Synchronized)]
    public void Note(in KeyUse use, string client, long nowMs)
    {
        NoteUser(use, nowMs);
        if (use.Read == KeyRead.Hit)
        {
            SecondPageMs ??= nowMs - FirstUseMs >= Spans.PageMs ? nowMs : null;
            _pauses += nowMs - LastHitMs >= Spans.SameRequestMs ? 1 : 0;
            Loss =
                Loss is { Elsewhere: not null } loss && (IsOfSamePage(loss.AtMs, nowMs) || nowMs - loss.AtMs > Spans.InUseMs)
                    ? null
                    : Loss;
            (IsLive, LastHitMs, LastUseMs, LastClient, _expiresAtMs) = (true, nowMs, nowMs, client, use.ExpiresAtMs);
            Ttl ??= LoginMs is { } loginMs ? TtlFrom(client, loginMs) : null;
        }
        else if (use.Read == KeyRead.Miss)
        {
            NoteMiss(use.Expired, ExpectedExpiry(), nowMs);
        }

        if (use.GivesTtl)
        {
            // A framework that keeps the id makes the value smaller at a logout, and larger at the login after a miss.
            EndedAtMs = kind.Framework is { DeletedBy: null } && use.Size > 0 && use.Size < _size ? nowMs : EndedAtMs;
            LoginMs = use.Size > _size && _missedAtMs > (LoginMs ?? 0) && nowMs - _missedAtMs >= Spans.PageMs ? nowMs : LoginMs;
            (IsLive, LastUseMs, _expiresAtMs) = (true, nowMs, use.ExpiresAtMs);
            Ttl = Ttl is { Ms: > 0 } && nowMs - Ttl.AtMs < Spans.SameRequestMs ? Ttl : TtlFrom(client, nowMs);
        }
        else if (use.Write is KeyWrite.Delete or KeyWrite.Rename && IsLive)
        {
            (IsLive, EndedAtMs, HasSuccessor) = (false, nowMs, use.Write == KeyWrite.Rename);
        }

        _size = use.Size > 0 ? use.Size : _size;
        HadLongTtl |= use.ExpiresAtMs - nowMs >= Spans.InUseMs || use is { Read: KeyRead.Hit, ExpiresAtMs: 0 };
    }

    /// <summary>A client has missed the same id under another prefix, or in another database.</summary>
    /// <param name="isSessionKey">Whether the name of that key shows that it is meant for a session.</param>
    [MethodImpl(MethodImplOptions.Synchronized)]
    public void NoteTwin(Twins twins, bool isSessionKey, string client, long nowMs)
    {
        var isKnown = Loss is { Elsewhere: not null } loss && (!loss.IsDoubtful || LastHitMs <= loss.AtMs);
        if (IsOfSamePage(LastHitMs, nowMs))
        {
            twins.ReadsBesideSessions += client == LastClient ? 1 : 0;
        }
        else if (IsLive && !isKnown)
        {
            var cause = twins.Shape.Database == Shape.Database ? LossCause.ChangedPrefix : LossCause.ChangedDatabase;
            Loss = new(cause, nowMs)
            {
                Elsewhere = twins,
                Client = client,
                IsDoubtful = !isSessionKey,
            };
        }
    }

    /// <summary>Holdfast has looked for the key itself. An expiry that no user has met is no loss.</summary>
    [MethodImpl(MethodImplOptions.Synchronized)]
    public void NoteCheck(bool isStored, long nowMs)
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

    /// <summary>Its user is logged out now, and need not come back to show it.</summary>
    [MethodImpl(MethodImplOptions.Synchronized)]
    public void NoteFlush(KeyRecord flush)
    {
        if (IsLive && LastUseMs <= flush.AtMs && flush.AtMs - LastUseMs <= Spans.InUseMs)
        {
            (IsLive, Loss) = (false, new(LossCause.Flush, flush.AtMs, flush));
        }
    }

    /// <param name="loss">Null if the <see cref="Miss"/> has followed a logout.</param>
    [MethodImpl(MethodImplOptions.Synchronized)]
    public void Explain(Loss? loss) =>
        (Miss, Loss) = (
            null,
            loss?.Cause == LossCause.ShortTtl && Ttl is { IsShort: true } ? loss with { Client = Ttl.Client } : loss ?? Loss
        );

    /// <summary>Returns each of the two only once, and only after its page has ended.</summary>
    [MethodImpl(MethodImplOptions.Synchronized)]
    public (bool IsLogin, bool IsLogout) TakeCounts(long nowMs)
    {
        var isLogin = !_isLoginCounted && LoginMs is not null && nowMs - FirstUseMs >= Spans.PageMs;
        var isLogout = !_isLogoutCounted && !IsLive && EndedAtMs >= LastUseMs && nowMs - EndedAtMs >= Spans.PageMs;
        (_isLoginCounted, _isLogoutCounted) = (_isLoginCounted || isLogin, _isLogoutCounted || isLogout);
        return (isLogin && !HasSuccessor, isLogout && !HasSuccessor);
    }

    /// <summary>If one page finds this session and misses its twin, the twin is something else, such as a cart.</summary>
    /// <remarks>A fast user's next page can come within <see cref="Spans.PageMs"/>. So a page lasts at most a quarter of the usual pause.</remarks>
    private bool IsOfSamePage(long earlierMs, long laterMs) =>
        laterMs - earlierMs < (_pauses == 0 ? Spans.PageMs : Math.Min(Spans.PageMs, PauseUntil(laterMs) / 4));

    /// <summary>A login and a logout both change the size of the value, so no other use needs a look.</summary>
    private void NoteUser(in KeyUse use, long nowMs)
    {
        if (use.Read == KeyRead.Miss || use.Write is KeyWrite.Delete or KeyWrite.Rename)
        {
            (_hasUser, _lostUserAtMs) = (false, null);
        }
        else if (
            use is { Size: > 0 and <= MaxReadBytes, IsStoppedSave: false }
            && use.Size != _size
            && kind.Framework is { } framework
        )
        {
            var hadUser = _hasUser;
            _hasUser = new RecognizedSession(framework, kind.IsCertain, use.Value).SeemsToHaveUser();
            _lostUserAtMs = hadUser && !_hasUser && use.Write == KeyWrite.Save && use.Size < _size ? nowMs : _lostUserAtMs;
        }
    }

    private void NoteMiss(ExpiredEntry? expired, ExpiredEntry? expected, long nowMs)
    {
        if (IsLive)
        {
            (IsLive, Miss, _missedAtMs, _size) = (false, Miss ?? new(nowMs, LastHitMs, expired, expected), nowMs, 0);
        }
    }

    private GivenTtl TtlFrom(string client, long givenMs) => new(client, givenMs, _expiresAtMs == 0 ? 0 : _expiresAtMs - givenMs);

    private ExpiredEntry? ExpectedExpiry() =>
        _expiresAtMs == 0 ? null : new(_expiresAtMs, Ttl is null ? 0 : SessionTtl.Until(_expiresAtMs, Ttl.AtMs).Seconds);
}
