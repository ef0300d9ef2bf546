using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Storage;

namespace Holdfast.Frameworks;

/// <summary>A login as its cookie names it. Neither part is a credential.</summary>
/// <param name="Index">The name of the hash with its user's logins.</param>
public sealed record LoginPlace(byte[] Index, string Field);

/// <summary>The parts of a stored login that are not encrypted.</summary>
public sealed record StoredLogin(string Field, long ExpiresAtMs, long LastUsedMs, long StartedMs);

/// <summary>What the server knows of the keys of the package Holdfast.AspNetCore. docs/internals/design/logins.md describes them.</summary>
public static partial class LoginKeys
{
    public const string Prefix = "holdfast:logins:";

    /// <summary>With only an expiry as its value, this field keeps every site from taking over an old cookie of the user.</summary>
    public const string TakeoverEnd = "no-takeover";

    private const string LoginField = "login:";
    private const string LinkField = "link:";
    private const int HashBytes = 20;

    private static readonly byte[] s_prefix = Encoding.ASCII.GetBytes(Prefix);

    /// <summary>No cookie of the package lasts longer.</summary>
    public static TimeSpan MaxCookieAge { get; } = TimeSpan.FromDays(399);

    /// <summary>Whether these arguments of a script are those with which the package adds a new login.</summary>
    public static bool BeginsLogin(ReadOnlySpan<byte> key, ReadOnlySpan<byte> mark) =>
        mark.SequenceEqual("new:"u8) && key.StartsWith(s_prefix);

    public static SessionKey SitesIn(int database) => Databases.KeyOf(database, Encoding.ASCII.GetBytes($"{Prefix}sites"));

    /// <summary>Whether a key has the logins of a user.</summary>
    public static bool IsIndex(SessionKey key) =>
        Databases.NameOf(key).Span is var name && name.Length == s_prefix.Length + (2 * HashBytes) && name.StartsWith(s_prefix);

    public static bool IsSiteList(SessionKey key) => key.Equals(SitesIn(Databases.DatabaseOf(key.Utf8.Span)!.Value));

    public static SessionKey IndexOf(int database, string storedName, string userId)
    {
        var owner = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{storedName}\0{userId}")), 0, HashBytes);
        return Databases.KeyOf(database, Encoding.ASCII.GetBytes(Prefix + owner));
    }

    /// <summary>The history has a record under this name when a login has ended. It is no stored key.</summary>
    /// <param name="field">Empty for the user's last logout.</param>
    public static SessionKey HistoryKeyOf(SessionKey index, ReadOnlySpan<byte> field) =>
        new((byte[])[.. index.Utf8.Span, 0, .. field]);

    /// <summary>Finds the cookies of the package in a cookie or a whole header.</summary>
    public static List<LoginPlace> FindInCookies(string text) =>
        [
            .. from match in Cookie().Matches(text)
            select new LoginPlace(
                Encoding.ASCII.GetBytes(Prefix + match.Groups["owner"].Value),
                LoginField + match.Groups["id"].Value
            ),
        ];

    /// <summary>Returns null for another field. A value that another program has written gets no times.</summary>
    public static StoredLogin? ReadLogin(string field, string value)
    {
        var times = value
            .Split(' ', 4)
            .Select(part => long.TryParse(part, CultureInfo.InvariantCulture, out var ms) ? ms : 0)
            .ToArray();
        return field.StartsWith(LoginField, StringComparison.Ordinal)
            ? new(field, times[0], times.ElementAtOrDefault(1), times.ElementAtOrDefault(2))
            : null;
    }

    /// <summary>Returns the further index that a field names; null for another field.</summary>
    public static SessionKey? ReadLink(SessionKey index, string field) =>
        field.StartsWith(LinkField, StringComparison.Ordinal)
            ? Databases.KeyOf(
                Databases.DatabaseOf(index.Utf8.Span)!.Value,
                Encoding.UTF8.GetBytes(Prefix + field[LinkField.Length..])
            )
            : null;

    [GeneratedRegex(@"(?<![\w.])hf\.(?<owner>[0-9a-f]{40})\.(?<id>[0-9a-f]{40})\.", RegexOptions.ExplicitCapture)]
    private static partial Regex Cookie();
}
