using System.Globalization;

namespace Holdfast.AspNetCore.Storage;

/// <summary>A stored login: three times in Unix milliseconds and three texts, with spaces between them. The browser and the ticket are sealed.</summary>
/// <param name="Expires">That of the ticket, or later while a Blazor tab is open.</param>
internal sealed record LoginRecord(
    string Id,
    DateTimeOffset Expires,
    DateTimeOffset LastUsed,
    DateTimeOffset Started,
    string Browser,
    string SecretHash,
    string Ticket
)
{
    public static LoginRecord Parse(string id, string text) =>
        text.Split(' ') is [var expires, var lastUsed, var started, var browser, var secretHash, var ticket]
            ? new(id, ParseTime(expires), ParseTime(lastUsed), ParseTime(started), browser, secretHash, ticket)
            : throw new InvalidDataException($"Another program has written to the keys {LoginIndex.Prefix}*.");

    public string Format() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{Expires.ToUnixTimeMilliseconds()} {LastUsed.ToUnixTimeMilliseconds()} {Started.ToUnixTimeMilliseconds()} {Browser} {SecretHash} {Ticket}"
        );

    private static DateTimeOffset ParseTime(string text) =>
        DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(text, CultureInfo.InvariantCulture));
}
