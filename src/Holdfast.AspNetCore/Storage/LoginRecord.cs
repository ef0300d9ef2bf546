using System.Globalization;

namespace Holdfast.AspNetCore.Storage;

/// <summary>The sealed ticket of one cookie.</summary>
internal readonly record struct StoredTicket(string SecretHash, string Sealed);

/// <summary>A stored login: three times in Unix milliseconds, the sealed browser, and both parts of each ticket, with spaces between them.</summary>
/// <param name="Expires">That of the ticket, or later while a Blazor tab is open.</param>
/// <param name="Tickets">The first is that of the cookie in use. The others are of new cookies, which may never have reached the browser.</param>
internal sealed record LoginRecord(
    string Id,
    DateTimeOffset Expires,
    DateTimeOffset LastUsed,
    DateTimeOffset Started,
    string Browser,
    IReadOnlyList<StoredTicket> Tickets
)
{
    public static LoginRecord Parse(string id, string text) =>
        text.Split(' ') is [var expires, var lastUsed, var started, var browser, .. [_, ..] tickets] && tickets.Length % 2 == 0
            ? new(
                id,
                ParseTime(expires),
                ParseTime(lastUsed),
                ParseTime(started),
                browser,
                [.. tickets.Chunk(2).Select(pair => new StoredTicket(pair[0], pair[1]))]
            )
            : throw new InvalidDataException($"Another program has written to the keys {LoginIndex.Prefix}*.");

    /// <summary>Returns null if a later cookie has replaced this one.</summary>
    public string? TicketOf(string secretHash) => Tickets.FirstOrDefault(ticket => ticket.SecretHash == secretHash).Sealed;

    public string Format() =>
        string.Join(
            ' ',
            [
                FormatTime(Expires),
                FormatTime(LastUsed),
                FormatTime(Started),
                Browser,
                .. Tickets.Select(ticket => $"{ticket.SecretHash} {ticket.Sealed}"),
            ]
        );

    private static string FormatTime(DateTimeOffset time) => time.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);

    private static DateTimeOffset ParseTime(string text) =>
        DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(text, CultureInfo.InvariantCulture));
}
