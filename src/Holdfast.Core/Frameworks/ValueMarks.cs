using System.Buffers;
using Holdfast.Frameworks.Serializers;
using Holdfast.Values;

namespace Holdfast.Frameworks;

/// <summary>Whether a value has what one framework writes into its sessions.</summary>
/// <param name="name">The name of its key, which ends in a random id.</param>
public delegate bool MarkTest(ReadOnlySpan<byte> name, in ValueView value);

/// <summary>What each framework writes into its sessions. The <see cref="FrameworkTable"/> refers to these tests.</summary>
/// <remarks>
/// A mark counts only where the framework puts it, because a cache or a job can contain a whole session. Each save is tested, so a
/// test first looks at a few bytes, and runs a reader only if those fit.
/// </remarks>
internal static class ValueMarks
{
    private const byte PickleStart = 0x80;

    private static readonly SearchValues<byte> s_endOfPhpName = SearchValues.Create("|\"{\n"u8);

    private static readonly SearchValues<byte> s_ofHashes = SearchValues.Create("0123456789abcdef-"u8);

    private static readonly byte[] s_creationTime = [.. "creationTime"u8];
    private static readonly byte[] s_lastAccessedTime = [.. "lastAccessedTime"u8];
    private static readonly byte[] s_maxInactiveInterval = [.. "maxInactiveInterval"u8];
    private static readonly byte[] s_data = [.. "data"u8];
    private static readonly byte[] s_lock = [.. "lock"u8];
    private static readonly byte[] s_sessdata = [.. "sessdata"u8];

    /// <summary>All fields at which the tests of hashes look.</summary>
    public static ReadOnlyMemory<byte>[] FieldsOfHashes { get; } =
    [s_creationTime, s_lastAccessedTime, s_maxInactiveInterval, s_data, s_lock, s_sessdata];

    public static bool None(ReadOnlySpan<byte> name, in ValueView value) => false;

    /// <summary>The format of <c>ISession</c>, within an entry of the distributed cache.</summary>
    public static bool AspNetCore(ReadOnlySpan<byte> name, in ValueView value) =>
        value.Bytes is [(byte)'$', ..]
        && IdForm.Guid.Ends(name)
        && DistributedCacheText.Unpack(value.Text) is [.., var data]
        && Serializer.AspNetCore.TryRead(data) is not null;

    public static bool AuthJs(ReadOnlySpan<byte> name, in ValueView value) =>
        EndsWithToken(name, JsonMembers.TextOf(value.Bytes, "sessionToken"u8)) && JsonMembers.Has(value.Bytes, "userId"u8);

    public static bool BetterAuth(ReadOnlySpan<byte> name, in ValueView value) =>
        EndsWithToken(name, JsonMembers.TextOf(value.Bytes, "session"u8, "token"u8)) && value.Contains("\"userId\""u8);

    /// <summary>A guest's session has no marks, but Django's usual keys need none.</summary>
    public static bool Django(ReadOnlySpan<byte> name, in ValueView value) =>
        JsonMembers.Has(value.Bytes, "_auth_user_backend"u8)
        || (
            value.Bytes is [PickleStart, ..]
            && value.Contains("_auth_user_backend"u8)
            && HasMember(Serializer.Pickle, value, "_auth_user_backend")
        );

    public static bool Express(ReadOnlySpan<byte> name, in ValueView value) =>
        JsonMembers.Has(value.Bytes, "cookie"u8, "originalMaxAge"u8);

    /// <summary>It stores the same members of the cookie as Express, in another order.</summary>
    public static bool Fastify(ReadOnlySpan<byte> name, in ValueView value) =>
        value.Contains("\"cookie\":{\"expires\":"u8) && Express(name, value);

    /// <summary>Flask-Session writes <c>_permanent</c> unless a setting turns that off. Its ids are no hexadecimal hashes, as a cache's are.</summary>
    public static bool Flask(ReadOnlySpan<byte> name, in ValueView value) =>
        value.Bytes is [(byte)'{' or (> 0x80 and <= 0x8F) or 0xDE, ..]
        && KeyNames.IdOf(name).ContainsAnyExcept(s_ofHashes)
        && value.Bytes switch
        {
            [(byte)'{', ..] => HasJsonOfFlask(value),
            [_, 0xAA, .. var rest] when rest.StartsWith("_permanent"u8) => true,
            _ => HasMemberOfFlask(Serializer.MessagePack, value),
        };

    public static bool OldFlask(ReadOnlySpan<byte> name, in ValueView value) =>
        value.Bytes is [PickleStart, ..]
            ? HasMemberOfFlask(Serializer.Pickle, value)
            : IdForm.Guid.Ends(name) && HasJsonOfFlask(value);

    /// <summary>Its id has exactly 16 hexadecimal digits. Other programs store the same kind of map under longer ids.</summary>
    public static bool Gitea(ReadOnlySpan<byte> name, in ValueView value) =>
        IsGobMap(value.Bytes) && name.Length - 1 - name.LastIndexOfAnyExcept(IdForm.HexDigits) is >= 16 and < 24;

    public static bool Gorilla(ReadOnlySpan<byte> name, in ValueView value) => IsGobMap(value.Bytes) && IdForm.Base32.Ends(name);

    /// <summary>koa-session stores the expiry, or <c>_session</c> for a cookie without one. koa-generic-session stores the cookie's options.</summary>
    public static bool Koa(ReadOnlySpan<byte> name, in ValueView value) =>
        (JsonMembers.Has(value.Bytes, "_maxAge"u8) && value.Contains("\"_expire\":"u8))
        || (value.Bytes.EndsWith("\"_session\":true}"u8) && JsonMembers.Has(value.Bytes, "_session"u8))
        || (JsonMembers.Has(value.Bytes, "cookie"u8, "overwrite"u8) && value.Contains("\"httpOnly\":"u8));

    /// <summary>Each save has the lists of flashed keys. Laravel's cache serializes the text of the session once more.</summary>
    public static bool Laravel(ReadOnlySpan<byte> name, in ValueView value) =>
        value.Bytes is [(byte)'s' or (byte)'a', (byte)':', ..] or [(byte)'{', ..]
        && IdForm.OfLaravel.Ends(name)
        && (value.Contains("s:6:\"_flash\";a:2:{"u8) || value.Contains("\"_flash\":{"u8));

    /// <summary>A page that only waits for the lock leaves a hash without <c>data</c>, which is no session yet.</summary>
    public static bool Magento(ReadOnlySpan<byte> name, in ValueView value) =>
        value.HasField(s_lock) && value.Fields!.Find(s_data) is { Span: var data } && (data.IsEmpty || IsDataOfMagento(data));

    /// <summary>A hash since Moodle 4.5, and a string before. phpredis serializes that string once more.</summary>
    public static bool Moodle(ReadOnlySpan<byte> name, in ValueView value)
    {
        var text = value.Bytes.StartsWith("s:"u8) ? value.Bytes[(value.Bytes.IndexOf((byte)'"') + 1)..] : [];
        return text.StartsWith(ByteReader.GzipStart)
            ? Serializer.Moodle.TryRead(value.Text) is { } session
                && session.MemberOrNull("USER") is not null
                && session.MemberOrNull("SESSION") is not null
            : value.HasField(s_sessdata)
                || (
                    IsPhpSession(text)
                    && value.Contains("USER|O:8:\"stdClass\""u8)
                    && value.Contains("SESSION|O:8:\"stdClass\""u8)
                );
    }

    public static bool Php(ReadOnlySpan<byte> name, in ValueView value) => IsPhpSession(value.Bytes);

    /// <summary>PHP's other serializers leave no marks: a session is then empty, a serialized array, or has the header of igbinary.</summary>
    public static bool MayBeOfPhp(in ValueView value) => value.Bytes is [] or [(byte)'a', (byte)':', ..] or [0, 0, 0, 2, ..];

    /// <summary>A hash under <c>2::</c> and the SHA-256 of the id. An older Rack has the plain id, and only Rails's CSRF token tells.</summary>
    /// <remarks>Spring's cache puts <c>::</c> after a name such as <c>oauth2</c>, and can store JSON. So JSON counts only after a colon.</remarks>
    public static bool Rack(ReadOnlySpan<byte> name, in ValueView value) =>
        value.Bytes switch
        {
            [4, 8, ..] => IsHashedAfter(name, "2::"u8)
                || (value.Contains("_csrf_token"u8) && HasMember(Serializer.Marshal, value, "_csrf_token")),
            [(byte)'{', ..] => IsHashedAfter(name, ":2::"u8),
            _ => false,
        };

    /// <summary>The definition of a struct with the fields <c>Deadline</c> and <c>Values</c>, with which the stream begins.</summary>
    public static bool Scs(ReadOnlySpan<byte> name, in ValueView value) =>
        value.Bytes is [< 0x80, >= 0x7F, ..] bytes
        && bytes[..Math.Min(bytes[0], bytes.Length)] is var definition
        && definition.IndexOf("\u0008Deadline\u0001"u8) >= 0
        && definition.IndexOf("\u0006Values\u0001"u8) >= 0;

    /// <summary>A page saves only the fields that it has changed, and the time of the page is always among them.</summary>
    public static bool Spring(ReadOnlySpan<byte> name, in ValueView value) =>
        value.HasField(s_lastAccessedTime)
        && (name.IndexOf(":sessions:"u8) >= 0 || (value.HasField(s_creationTime) && value.HasField(s_maxInactiveInterval)));

    public static bool Symfony(ReadOnlySpan<byte> name, in ValueView value) =>
        IsPhpSession(value.Bytes) && value.Contains("_sf2_meta|a:"u8);

    /// <summary>Such a session repeats its own id. A copy under another key, as in an index, is no session.</summary>
    private static bool EndsWithToken(ReadOnlySpan<byte> name, ReadOnlySpan<byte> token) =>
        token.Length >= KeyNames.MinIdBytes && name.EndsWith(token);

    private static bool IsHashedAfter(ReadOnlySpan<byte> name, ReadOnlySpan<byte> end) =>
        IdForm.Sha256.Ends(name) && name[..^IdForm.Sha256.MinLength].EndsWith(end);

    private static bool HasMember(Serializer serializer, in ValueView value, string member) =>
        serializer.TryRead(value.Text)?.MemberOrNull(member) is not null;

    /// <summary>Flask-Login writes <c>_fresh</c> beside the user.</summary>
    private static bool HasJsonOfFlask(in ValueView value) =>
        JsonMembers.Has(value.Bytes, "_permanent"u8)
        || (JsonMembers.Has(value.Bytes, "_fresh"u8) && value.Contains("\"_user_id\""u8));

    /// <inheritdoc cref="HasJsonOfFlask"/>
    private static bool HasMemberOfFlask(Serializer serializer, in ValueView value) =>
        (value.Contains("_permanent"u8) || (value.Contains("_fresh"u8) && value.Contains("_user_id"u8)))
        && serializer.TryRead(value.Text) is { } session
        && (session.MemberOrNull("_permanent") ?? session.MemberOrNull("_fresh")) is not null;

    /// <summary>A stream of gob begins with the definition of its type, here a map from any value to any value.</summary>
    private static bool IsGobMap(ReadOnlySpan<byte> bytes) =>
        bytes is [> 8 and < 20 and var length, ..]
        && bytes.Length > length
        && bytes[..(length + 1)].EndsWith((ReadOnlySpan<byte>)[1, 0x10, 1, 0x10, 0, 0]);

    /// <summary>The handler puts the name of the compression, such as <c>:gz:</c>, before a large session.</summary>
    private static bool IsDataOfMagento(ReadOnlySpan<byte> data) =>
        data is [(byte)':', _, _, (byte)':', ..] || IsPhpSession(data);

    /// <summary>Only PHP's <c>session_encode</c> writes a name, a bar and a serialized value.</summary>
    private static bool IsPhpSession(ReadOnlySpan<byte> text) =>
        text is [.., (byte)';' or (byte)'}']
        && text.IndexOfAny(s_endOfPhpName) is > 0 and var end
        && text[end..] switch
        {
            [(byte)'|', (byte)'N', (byte)';', ..] => true,
            [(byte)'|', var type, (byte)':', (>= (byte)'0' and <= (byte)'9') or (byte)'-', ..] => "abdisCEO"u8.Contains(type),
            _ => false,
        };
}
