using System.Globalization;

namespace Holdfast.AspNetCore.Storage;

/// <summary>The sealed ticket of one cookie.</summary>
internal sealed record StoredTicket(string SecretHash, string Sealed)
{
    /// <summary>The secret of a new cookie is derived from this time. Holdfast stores it only for a successor.</summary>
    public DateTimeOffset Issued { get; init; }
}

/// <summary>A stored login: three times in Unix milliseconds, the sealed browser, and both parts of its ticket, with spaces between them.</summary>
/// <param name="Expires">That of the ticket, or later while a Blazor tab is open.</param>
internal sealed record LoginRecord(
    string Id,
    DateTimeOffset Expires,
    DateTimeOffset LastUsed,
    DateTimeOffset Started,
    string Browser,
    StoredTicket Ticket
)
{
    /// <summary>The longest time that a response with a new cookie may need to reach the browser.</summary>
    private static readonly TimeSpan s_delivery = TimeSpan.FromSeconds(10);

    /// <summary>That of a new cookie, which may never have reached the browser. <see cref="LoginScripts.Renew"/> appends it, with its time.</summary>
    public StoredTicket? Successor { get; private init; }

    public static LoginRecord Parse(string id, string text) =>
        text.Split(' ') is [var expires, var lastUsed, var started, var browser, var secretHash, var ticket, .. var rest]
            ? new(id, ParseTime(expires), ParseTime(lastUsed), ParseTime(started), browser, new(secretHash, ticket))
            {
                Successor = rest is [var nextHash, var nextTicket, var issued]
                    ? new(nextHash, nextTicket) { Issued = ParseTime(issued) }
                    : null,
            }
            : throw new InvalidDataException($"Another program has written to the keys {LoginIndex.Prefix}*.");

    /// <summary>Returns null if a later cookie has replaced this one.</summary>
    public string? TicketOf(string secretHash) =>
        secretHash == Ticket.SecretHash ? Ticket.Sealed
        : secretHash == Successor?.SecretHash ? Successor.Sealed
        : null;

    /// <summary>For a request that comes with the earlier cookie. Returns null while the browser may still get the successor.</summary>
    public StoredTicket? FindMissedSuccessor(DateTimeOffset now) => now - Successor?.Issued >= s_delivery ? Successor : null;

    public string Format() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{Expires.ToUnixTimeMilliseconds()} {LastUsed.ToUnixTimeMilliseconds()} {Started.ToUnixTimeMilliseconds()} {Browser} {Ticket.SecretHash} {Ticket.Sealed}"
        );

    private static DateTimeOffset ParseTime(string text) =>
        DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(text, CultureInfo.InvariantCulture));
}
