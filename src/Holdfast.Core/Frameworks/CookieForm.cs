using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Frameworks;

/// <summary>How a cookie carries the id of a session.</summary>
/// <param name="Description">For the manual.</param>
/// <param name="ReadId">Returns the id as the key has it, or null if the text is no such cookie.</param>
public sealed partial record CookieForm(string Description, Func<string, string?> ReadId)
{
    public static CookieForm Plain { get; } = new("the id", value => IdIn(PlainId(), value));

    /// <summary>Express writes <c>s:ID.SIGNATURE</c>. Fastify and Flask write <c>ID.SIGNATURE</c>.</summary>
    public static CookieForm Signed { get; } =
        new("the id, with or without a signature", value => IdIn(SignedId(), value) ?? Plain.ReadId(value));

    /// <summary>From version 11.1.6 on, Fastify encodes a JSON list that begins with the id.</summary>
    public static CookieForm OfFastify { get; } =
        new("the id, signed and in newer versions encoded", value =>
            value.Split('.') is ["@fastify/session:v1", var list, ..]
                ? Decode(list).Split('"').ElementAtOrDefault(1)
                : Signed.ReadId(value)
        );

    public static CookieForm Hashed { get; } =
        new("an id, whose SHA-256 is in the key", value =>
            Plain.ReadId(value) is { } id ? Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id))) : null
        );

    public static CookieForm Base64 { get; } =
        new("the id in Base64", value => Guid.TryParseExact(Decode(value), "D", out _) ? Decode(value) : Plain.ReadId(value));

    /// <summary>gorilla/securecookie encodes a time, the encoded id and a signature.</summary>
    public static CookieForm SecureCookie { get; } =
        new("the id, signed and encoded", value =>
            Decode(value).Split('|') is [_, var signed, _, ..] ? IdIn(Base32Id(), Decode(signed)) : null
        );

    /// <summary>Whether a cookie is encrypted, so that only the application can read its id.</summary>
    public Func<string, bool> IsEncrypted { get; private init; } = static _ => false;

    /// <summary>Sentences that tell an operator how to get the id out of an encrypted cookie.</summary>
    public string? HowToDecrypt { get; private init; }

    /// <summary>Finds the site's name in the name of a cookie. It returns null if the cookie does not have it.</summary>
    public Func<string, string?> ReadSiteName { get; private init; } = static _ => null;

    /// <summary>MediaWiki names its cookie after the wiki.</summary>
    public static CookieForm NamedAfterSite => Plain with { ReadSiteName = name => IdIn(SiteName(), name) };

    /// <summary>The operator pastes the decrypted id in place of the cookie.</summary>
    /// <param name="start">How each cookie begins, as it stands or after decoding its Base64.</param>
    public static CookieForm Encrypted(string start, string howToDecrypt) =>
        Plain with
        {
            Description = "the id, encrypted",
            IsEncrypted = value =>
                value.StartsWith(start, StringComparison.Ordinal) || Decode(value).StartsWith(start, StringComparison.Ordinal),
            HowToDecrypt = howToDecrypt,
        };

    private static string? IdIn(Regex form, string text) =>
        form.Match(text) is { Success: true } match ? match.Groups["id"].Value : null;

    /// <summary>Takes both alphabets of Base64. Returns an empty text for anything else.</summary>
    private static string Decode(string text) =>
        text.Replace('+', '-').Replace('/', '_') is var encoded && Base64Url.IsValid(encoded)
            ? Encoding.Latin1.GetString(Base64Url.DecodeFromChars(encoded))
            : "";

    [GeneratedRegex(@"^(?<id>[\w,-]+)$")]
    private static partial Regex PlainId();

    [GeneratedRegex(@"^(s:(?<id>[^.]+)\.\S+|(?<id>[\w-]{24,})\.[\w+/-]{27,43}=?)$", RegexOptions.ExplicitCapture)]
    private static partial Regex SignedId();

    [GeneratedRegex("(?<id>[A-Z2-7]{52})$")]
    private static partial Regex Base32Id();

    [GeneratedRegex("^(?<id>.+)(_session|Session)$", RegexOptions.ExplicitCapture)]
    private static partial Regex SiteName();
}
