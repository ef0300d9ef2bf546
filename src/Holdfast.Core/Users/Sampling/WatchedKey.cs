using Holdfast.Sessions;

namespace Holdfast.Users.Sampling;

/// <summary>How sure it is that a key is a session.</summary>
internal enum Likeness
{
    None,

    /// <summary>Some cache entries look the same. Such keys count only on a site without certain ones.</summary>
    Possible,
    Certain,
}

/// <summary>The recent life of one key in the sample. This class does no I/O. Any thread may read it, and its methods lock.</summary>
/// <param name="key">Its bytes belong to this object.</param>
internal sealed class WatchedKey(SessionKey key, ulong id, Habits habits, long firstUseMs)
{
    /// <summary>Reads within this time belong to one page.</summary>
    private const long PageMs = 250;

    private const long SlowPageMs = 2_000;

    private readonly Lock _lock = new();
    private readonly bool _saysSession = KeyNames.SaysSession(key.Utf8.Span);
    private readonly bool _isOfFramework = KeyNames.IsOfFramework(Databases.NameOf(key).Span);
    private readonly bool _hasId = KeyNames.HasRandomId(Databases.NameOf(key).Span);
    private Habits _habits = habits;
    private long _hits;
    private long _pageBeganMs;
    private int _lastSavedPage;
    private int _savedPages;
    private long _expiresAtMs;
    private long _savedAtMs;
    private bool _wasSession;

    /// <summary>Whether the application also asks for other keys with the same id, such as a cart.</summary>
    private bool _hasCompanions;

    public SessionKey Key => key;

    public ulong Id => id;

    public int Database { get; } = Databases.DatabaseOf(key.Utf8.Span)!.Value;

    /// <summary>Whether this instance has seen its creation.</summary>
    public bool IsNew { get; } = habits.HasFlag(Habits.Created);

    public long FirstUseMs { get; } = firstUseMs;

    public long LastUseMs { get; private set; } = firstUseMs;

    public long LastHitMs { get; private set; } = firstUseMs;

    /// <summary>When Holdfast itself last looked for it, and did not miss it.</summary>
    public long CheckedAtMs { get; private set; }

    public int Pages { get; private set; }

    /// <summary>False after a delete or a miss, until it is written or found again.</summary>
    public bool IsLive { get; private set; } = true;

    /// <summary>When a request for it has failed; 0 if it was read since.</summary>
    public long FailedAtMs { get; private set; }

    /// <summary>A miss that the history has not yet explained.</summary>
    public UnexpectedMiss? Miss { get; private set; }

    /// <summary>The last time that its user lost it.</summary>
    public Loss? Loss { get; private set; }

    public bool IsPromising => Promises(_saysSession, _habits);

    public Likeness Likeness
    {
        get
        {
            var slides = _savedPages > 0 && 2 * _savedPages >= Pages;
            var isLongLived = _habits.HasFlag(Habits.LongLived);
            var isCached = _habits.HasFlag(Habits.Refilled) && !slides && !isLongLived && !_isOfFramework;
            if (_habits.HasFlag(Habits.Edited) || isCached || (!_saysSession && Pages < 2))
            {
                return Likeness.None;
            }

            if (_saysSession || (slides && isLongLived))
            {
                return _hasId || _isOfFramework ? Likeness.Certain : Likeness.Possible;
            }

            return (slides && _hasId) || (isLongLived && !_habits.HasFlag(Habits.Refilled)) ? Likeness.Possible : Likeness.None;
        }
    }

    /// <summary>Whether a key may turn out to be <see cref="Likeness.Certain"/>.</summary>
    public static bool Promises(bool saysSession, Habits habits) =>
        saysSession || habits.HasFlag(Habits.Saved | Habits.LongLived);

    public (bool IsLogin, bool IsLogout) Note(in KeyUse use, long nowMs)
    {
        lock (_lock)
        {
            if (use.Read == KeyRead.Hit)
            {
                NoteHit(use.ExpiresAtMs, nowMs);
            }
            else if (use.Read == KeyRead.Miss && IsLive)
            {
                (IsLive, Miss) = (false, Miss ?? new(nowMs, LastHitMs, use.Expired, ExpectedExpiry()));
            }

            (_habits, LastUseMs) = (_habits.After(use, nowMs), nowMs);
            if (use.Write == KeyWrite.Save)
            {
                NoteSave(use.ExpiresAtMs, nowMs);
            }

            var becomesSession = !_wasSession && Likeness != Likeness.None;
            _wasSession |= becomesSession;
            var isLogout = use.Write == KeyWrite.Delete && IsLive && _wasSession;
            IsLive &= use.Write is not (KeyWrite.Delete or KeyWrite.Rename);
            return (becomesSession && IsNew, isLogout);
        }
    }

    /// <summary>A client has used the same id under another prefix, or in another database.</summary>
    public void NoteTwin(in SessionKey twin, in KeyUse use, long nowMs)
    {
        if (_isOfFramework && KeyNames.PrefixOf(twin.Utf8.Span).SequenceEqual(KeyNames.PrefixOf(key.Utf8.Span)))
        {
            return; // a visitor has edited the cookie
        }

        var database = Databases.DatabaseOf(twin.Utf8.Span)!.Value;
        lock (_lock)
        {
            if (use.Read == KeyRead.Miss && IsLive && !_hasCompanions && Loss is not { IsElsewhere: true })
            {
                // If the page that has just found this key asks, it wants something else.
                _hasCompanions = Pages < 2 || nowMs - LastHitMs < Math.Min(SlowPageMs, (LastHitMs - FirstUseMs) / _hits / 4);
                var cause = database == Database ? LossCause.ChangedPrefix : LossCause.ChangedDatabase;
                Loss = _hasCompanions ? Loss : new(cause, nowMs) { OtherDatabase = database };
            }

            _habits |= use.Write == KeyWrite.Save && Loss is { IsElsewhere: true } ? Habits.Refilled : Habits.None;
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
            else if (IsLive)
            {
                (IsLive, Miss) = (false, Miss ?? new(nowMs, LastHitMs, Expired: null, Expected: null));
            }
        }
    }

    public void NoteFailure(long nowMs)
    {
        lock (_lock)
        {
            FailedAtMs = nowMs;
        }
    }

    public void ForgetFailureSince(long sinceMs)
    {
        lock (_lock)
        {
            FailedAtMs = FailedAtMs >= sinceMs ? 0 : FailedAtMs;
        }
    }

    /// <param name="loss">Null if the <see cref="Miss"/> has followed a logout.</param>
    public void Explain(Loss? loss)
    {
        lock (_lock)
        {
            (Miss, Loss) = (null, loss ?? Loss);
        }
    }

    private void NoteHit(long expiresAtMs, long nowMs)
    {
        if (nowMs - _pageBeganMs >= PageMs)
        {
            (_pageBeganMs, Pages) = (nowMs, Pages + 1);
        }

        if (Loss is { IsElsewhere: true })
        {
            (Loss, _hasCompanions) = (null, true);
        }

        (IsLive, LastHitMs, FailedAtMs, _hits, _expiresAtMs) = (true, nowMs, 0, _hits + 1, expiresAtMs);
    }

    private void NoteSave(long expiresAtMs, long nowMs)
    {
        if (IsLive && _lastSavedPage != Pages && nowMs - LastHitMs <= SlowPageMs)
        {
            (_lastSavedPage, _savedPages) = (Pages, _savedPages + 1);
        }

        (IsLive, _savedAtMs, _expiresAtMs) = (true, nowMs, expiresAtMs);
    }

    private ExpiredEntry? ExpectedExpiry() =>
        _expiresAtMs == 0 ? null : new(_expiresAtMs, _savedAtMs == 0 ? 0 : SessionTtl.Until(_expiresAtMs, _savedAtMs).Seconds);
}
