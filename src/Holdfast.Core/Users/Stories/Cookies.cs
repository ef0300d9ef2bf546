using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Users.Stories;

/// <summary>Turns what an operator has pasted into the keys that it can stand for.</summary>
internal static partial class Cookies
{
    private const int MaxCookies = 8;

    /// <summary>Of Express, PHP, Symfony, Django's two backends, and Rails before Rack 2.0.8.</summary>
    private static readonly string[] s_prefixes =
    [
        "sess:",
        "PHPREDIS_SESSION:",
        "sf_s",
        ":1:django.contrib.sessions.cache",
        ":1:django.contrib.sessions.cached_db",
        "_session_id:",
    ];

    /// <summary>Rails and redis-rack store a hash of the id.</summary>
    private static readonly string[] s_rackPrefixes = ["_session_id:", "rack:session:", ""];

    /// <param name="text">A key, the value of a cookie, <c>name=value</c>, or a whole Cookie header.</param>
    /// <param name="prefix">The application's own prefix. It may replace the framework's, or stand before it.</param>
    public static List<string> KeysOf(string text, string? prefix)
    {
        var ids = text.Split(';')
            .OrderByDescending(cookie => SessionName().IsMatch(cookie))
            .Select(cookie => Id().Match(Uri.UnescapeDataString(cookie).Trim()))
            .Where(match => match.Success)
            .Select(match => match.Groups["id"].Value)
            .Take(MaxCookies);
        List<string> keys = [text, text.Trim(), .. ids.SelectMany(KeysOfId)];
        return [.. keys.Concat(keys.Select(key => prefix + key)).Distinct(StringComparer.Ordinal)];
    }

    private static IEnumerable<string> KeysOfId(string id)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)));
        return [id, .. s_prefixes.Select(prefix => prefix + id), .. s_rackPrefixes.Select(prefix => $"{prefix}2::{hash}")];
    }

    /// <summary>Express signs its id: <c>s:ID.SIGNATURE</c>.</summary>
    [GeneratedRegex("""^([^=]+=)?"?(s:(?<id>[^.]+)\.\S+?|(?<id>[\w,-]+))"?$""", RegexOptions.ExplicitCapture)]
    private static partial Regex Id();

    [GeneratedRegex("^[^=]*(sess|sid)", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex SessionName();
}
