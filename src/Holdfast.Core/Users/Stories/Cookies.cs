using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Users.Stories;

/// <summary>Turns what an operator has pasted into the keys that it can stand for.</summary>
internal static partial class Cookies
{
    private const int MaxCookies = 8;

    /// <summary>Of Express and Fastify, PHP, Symfony, Django's two backends, Rails before Rack 2.0.8, and Go's scs.</summary>
    private static readonly string[] s_prefixes =
    [
        "sess:",
        "PHPREDIS_SESSION:",
        "sf_s",
        ":1:django.contrib.sessions.cache",
        ":1:django.contrib.sessions.cached_db",
        "_session_id:",
        "scs:session:",
    ];

    /// <summary>Rails and redis-rack store a hash of the id.</summary>
    private static readonly string[] s_rackPrefixes = ["_session_id:", "rack:session:", ""];

    /// <param name="text">A key, the value of a cookie, <c>name=value</c>, or a whole Cookie header.</param>
    /// <param name="prefix">The application's own prefix. It may replace the framework's, or stand before it.</param>
    public static List<string> KeysOf(string text, string? prefix)
    {
        List<string> keys = [text, text.Trim(), .. Split(text).SelectMany(KeysOfCookie)];
        return [.. keys.Concat(keys.Select(key => prefix + key)).Distinct(StringComparer.Ordinal)];
    }

    /// <summary>Returns the framework that has encrypted a cookie of the text; null for none.</summary>
    public static string? FindEncrypter(string text) =>
        Split(text)
            .Select(cookie =>
                cookie.Value.StartsWith("CfDJ8", StringComparison.Ordinal) ? "ASP.NET Core"
                : Decode(cookie.Value).StartsWith("""{"iv":""", StringComparison.Ordinal) ? "Laravel"
                : null
            )
            .FirstOrDefault(framework => framework is not null);

    private static IEnumerable<(string Name, string Value)> Split(string text) =>
        text.Split(';')
            .Select(cookie => Cookie().Match(Uri.UnescapeDataString(cookie).Trim()))
            .Where(match => match.Success)
            .Select(match => (Name: match.Groups["name"].Value, match.Groups["value"].Value))
            .OrderByDescending(cookie => SessionName().IsMatch(cookie.Name))
            .Take(MaxCookies);

    private static IEnumerable<string> KeysOfCookie((string Name, string Value) cookie)
    {
        // Spring encodes its id. Go's gorilla/sessions encodes a time, the encoded id and a signature.
        var decoded = Decode(cookie.Value);
        if (Guid.TryParseExact(decoded, "D", out _))
        {
            return [$"spring:session:sessions:{decoded}", $"sessions:{decoded}", decoded];
        }

        if (decoded.Split('|') is [_, var signed, _, ..] && GorillaId().Match(Decode(signed)) is { Success: true } gorilla)
        {
            return [$"session_{gorilla.Value}", gorilla.Value];
        }

        if (Id().Match(cookie.Value) is not { Success: true } match)
        {
            return [];
        }

        // MediaWiki names its cookie after the wiki.
        var id = match.Groups["id"].Value;
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)));
        string[] ofWiki = WikiName().Match(cookie.Name) is { Success: true } wiki ? [$"{wiki.Value}:MWSession:{id}"] : [];
        return
        [
            id,
            .. ofWiki,
            .. s_prefixes.Select(prefix => prefix + id),
            .. s_rackPrefixes.Select(prefix => $"{prefix}2::{hash}"),
        ];
    }

    /// <summary>Takes both alphabets of Base64. Returns an empty text for anything else.</summary>
    private static string Decode(string text) =>
        text.Replace('+', '-').Replace('/', '_') is var encoded && Base64Url.IsValid(encoded)
            ? Encoding.Latin1.GetString(Base64Url.DecodeFromChars(encoded))
            : "";

    /// <summary>A value in Base64 can end with <c>=</c>, which begins no value.</summary>
    [GeneratedRegex(
        """^(?i:cookie:\s*(?=[^=]+=))?((?<name>[^=]+)=(?!=*$))?"?(?<value>[^"\s]+)"?$""",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex Cookie();

    /// <summary>Express signs its id as <c>s:ID.SIGNATURE</c>, and Fastify as <c>ID.SIGNATURE</c>.</summary>
    [GeneratedRegex(@"^(s:(?<id>[^.]+)\.\S+|(?<id>[\w-]{24,})\.[\w+/-]{43}|(?<id>[\w,-]+))$", RegexOptions.ExplicitCapture)]
    private static partial Regex Id();

    [GeneratedRegex("[A-Z2-7]{52}$")]
    private static partial Regex GorillaId();

    [GeneratedRegex("^.+(?=_session$|Session$)")]
    private static partial Regex WikiName();

    [GeneratedRegex("sess|sid", RegexOptions.IgnoreCase)]
    private static partial Regex SessionName();
}
