using System.Text;
using Holdfast.Frameworks.Serializers;

namespace Holdfast.Frameworks;

/// <summary>What a framework does when a cookie brings the id of a session that has ended.</summary>
public enum IdReuse
{
    /// <summary>It draws a new id.</summary>
    Never,

    /// <summary>It saves a guest's session under the old id, but each login draws a new one.</summary>
    ForGuests,

    /// <summary>It keeps the id, also for the next login.</summary>
    Always,
}

/// <summary>What a page sends to keep an unchanged session alive.</summary>
public enum RenewalStyle
{
    /// <summary>Nothing: only a change gives the session a new TTL.</summary>
    None,
    Expire,
    Save,

    /// <summary>It saves the time of the page, and sets an absolute expiry. The framework checks a session's age itself.</summary>
    SaveAndExpireAt,
}

/// <summary>One row of the <see cref="FrameworkTable"/>.</summary>
public sealed class Framework(string name, string title)
{
    /// <summary>As an operator writes it.</summary>
    public string Name => name;

    /// <summary>As the manual writes it.</summary>
    public string Title => title;

    /// <summary>The forms of its default keys, the newest first.</summary>
    public required KeyForm[] Keys { get; init; }

    public required IdForm Id { get; init; }

    /// <summary>The ids with which its default keys belong to no other program. Null if only a value can tell its sessions.</summary>
    public IdForm? UnmistakableId { get; init; }

    /// <summary>Whether other frameworks store their sessions under its default keys too. A value's marks then decide.</summary>
    public bool LendsKeys { get; init; }

    public MarkTest Marks { get; init; } = ValueMarks.None;

    /// <summary>Whether each of its sessions has the <see cref="Marks"/>, unless the site encrypts or compresses them.</summary>
    public bool MarksEverySession { get; init; }

    /// <summary>The types as which it stores a session.</summary>
    public ValueShape Shape { get; init; } = ValueShape.Text;

    /// <summary>Whether its cache has the same prefix, so that only the id tells a session.</summary>
    public bool SharesPrefix { get; init; }

    /// <summary>What the framework puts between the prefix of its own setting and the id.</summary>
    public string AfterOwnPrefix { get; init; } = "";

    /// <summary>Prefixes of its other or older stores, before the cookie's plain value. Only the search for a cookie tries them.</summary>
    public string[] OtherPrefixes { get; init; } = [];

    /// <summary>What the key of a session's lock has before and after the id; null if it takes no locks.</summary>
    public (string BeforeId, string AfterId)? Lock { get; init; }

    /// <summary>The form of a timer: a key whose expiry announces a session's timeout. Null without timers.</summary>
    public KeyForm? TimerKey { get; init; }

    public required string CookieName { get; init; }

    public required CookieForm Cookie { get; init; }

    /// <summary>What an application calls to log out with a delete. No store can tell a logout that only changes the session from a save.</summary>
    /// <remarks>Null if the framework has no such call, and saves an empty session.</remarks>
    public required string? DeletedBy { get; init; }

    public required IdReuse Reuse { get; init; }

    /// <summary>Whether a page reads and saves its session over one connection, which serves no other page meanwhile.</summary>
    public bool HasConnectionPerPage { get; init; }

    /// <summary>What else the site needs for its logouts to be final; null if nothing. It follows "logouts are final only".</summary>
    public string? NeedsForFinalLogouts { get; init; }

    public required RenewalStyle Renewal { get; init; }

    /// <summary>Whether a failed read can cost the user the cookie, with some version or setting.</summary>
    public bool MayDropCookie { get; init; }

    /// <summary>Whether it deletes a session whose login another secret has signed, just as at a logout.</summary>
    public bool DeletesRejectedSessions { get; init; }

    public required SessionFormat Format { get; init; }

    /// <summary>Whether Holdfast can drop the saves after a logout without dropping a login.</summary>
    public bool AllowsFinalLogouts => DeletedBy is not null && (Reuse != IdReuse.Always || HasConnectionPerPage);

    private KeyForm? UnderOwnPrefix => AfterOwnPrefix is "" ? null : field ??= KeyForm.AfterName("", AfterOwnPrefix);

    public bool HasDefaultKey(ReadOnlySpan<byte> key) => HasKeyOf(Keys, key);

    public bool HasUnmistakableKey(ReadOnlySpan<byte> key)
    {
        foreach (var form in UnmistakableId is null ? [] : Keys)
        {
            if (form.Matches(key, UnmistakableId!))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a value without marks can still be its session. A plain value that lacks them belongs to the site's cache.</summary>
    /// <remarks>ASP.NET Core has no prefix, so its name would take each cached GUID. Without final logouts, a name gains nothing.</remarks>
    public bool MayHaveWritten(in ValueView value) =>
        AllowsFinalLogouts
        && (Shape & value.Shape) != 0
        && !(MarksEverySession && (value.Fields is not null || value.Bytes is [(byte)'{', ..]));

    /// <summary>Whether the expiry of a key tells this framework that a session has timed out.</summary>
    public bool IsTimer(ReadOnlySpan<byte> key) => TimerKey?.Matches(key, Id) is true;

    /// <summary>Returns what stands before the id in the key of a session. In doubt it returns less, so it has no part of the id.</summary>
    public ReadOnlySpan<byte> PrefixIn(ReadOnlySpan<byte> key)
    {
        foreach (var form in Keys)
        {
            if (form.Matches(key, Id))
            {
                return key[..form.LengthIn(key, Id)];
            }
        }

        return Id.MinLength == Id.MaxLength && Id.Ends(key) ? key[..^Id.MinLength] : KeyNames.BeforeIdCharacters(key);
    }

    /// <summary>Returns all that stands before the id in the key of a session. It tells one application from another.</summary>
    public ReadOnlySpan<byte> ApplicationIn(ReadOnlySpan<byte> key)
    {
        // Without a separator, the key may have an id of another form than the framework's own.
        var start = Id.Ends(key) ? Id.StartIn(key) : 0;
        var isSeparated = start > 0 && !char.IsAsciiLetterOrDigit((char)key[start - 1]);
        var shortest = HasDefaultKey(key) ? PrefixIn(key) : KeyNames.BeforeIdCharacters(key);
        return isSeparated && start > shortest.Length ? key[..start] : shortest;
    }

    /// <summary>Whether a key has one of these forms, with an id of this framework.</summary>
    public bool HasKeyOf(KeyForm[] forms, ReadOnlySpan<byte> key)
    {
        foreach (var form in forms)
        {
            if (form.Matches(key, Id))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a key shows that it is one of this framework's sessions, whatever prefix its site has chosen.</summary>
    public bool HasKeyUnderAnyPrefix(ReadOnlySpan<byte> key) => HasDefaultKey(key) || UnderOwnPrefix?.Matches(key, Id) is true;

    /// <summary>Returns all that can stand before the id.</summary>
    /// <param name="own">The value of the framework's own setting, or all of a key up to its id.</param>
    public IEnumerable<string> PrefixesFor(string own) => AfterOwnPrefix is "" ? [own] : [own, own.TrimEnd(':') + AfterOwnPrefix];

    /// <summary>Whether a key is the lock of a session. A lock that only appends to the session's key needs the default prefix.</summary>
    public bool IsLock(ReadOnlySpan<byte> key)
    {
        if (Lock is not var (before, after) || !EndsWith(key, after))
        {
            return false;
        }

        var throughId = key[..^after.Length];
        return before is "" ? HasDefaultKey(throughId) : Id.Ends(throughId) && EndsWith(throughId[..^Id.MinLength], before);

        static bool EndsWith(ReadOnlySpan<byte> name, string end) =>
            name.Length >= end.Length && Ascii.Equals(name[^end.Length..], end);
    }

    /// <summary>Returns the key that the session's lock would have, or null.</summary>
    public byte[]? LockOf(byte[] key)
    {
        var idAt = Math.Max(0, key.Length - Id.MinLength);
        return Lock is var (before, after) && (before is "" || Id.Fits(key.AsSpan(idAt)))
            ? [.. key[..idAt], .. Encoding.ASCII.GetBytes(before), .. key[idAt..], .. Encoding.ASCII.GetBytes(after)]
            : null;
    }
}
