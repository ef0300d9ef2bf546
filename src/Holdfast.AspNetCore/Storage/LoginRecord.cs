using System.Globalization;

namespace Holdfast.AspNetCore.Storage;

/// <summary>The sealed ticket of one cookie.</summary>
internal sealed record StoredTicket(string SecretHash, string Sealed)
{
    /// <summary>Holdfast stores this time only for a successor.</summary>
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

    /// <summary>Those of new cookies that no request has brought yet, the newest last. <see cref="LoginScripts.Renew"/> appends them.</summary>
    public IReadOnlyList<StoredTicket> Successors { get; private init; } = [];

    public static LoginRecord Parse(string id, string text) =>
        text.Split(' ') is [var expires, var lastUsed, var started, var browser, var secretHash, var ticket, .. var rest]
            ? new(id, ParseTime(expires), ParseTime(lastUsed), ParseTime(started), browser, new(secretHash, ticket))
            {
                Successors =
                [
                    .. rest.Chunk(3).Select(next => new StoredTicket(next[0], next[1]) { Issued = ParseTime(next[2]) }),
                ],
            }
            : throw new InvalidDataException($"Another program has written to the keys {LoginIndex.Prefix}*.");

    /// <summary>Returns null if a later cookie has replaced this one.</summary>
    public string? TicketOf(string secretHash) =>
        Successors.Prepend(Ticket).FirstOrDefault(ticket => ticket.SecretHash == secretHash)?.Sealed;

    /// <summary>For a request that comes with the earlier cookie. Returns null while the browser may still get a successor.</summary>
    public StoredTicket? FindMissedSuccessor(DateTimeOffset now) =>
        Successors is [.., var newest] && now - newest.Issued >= s_delivery ? newest : null;

    public string Format() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{Expires.ToUnixTimeMilliseconds()} {LastUsed.ToUnixTimeMilliseconds()} {Started.ToUnixTimeMilliseconds()} {Browser} {Ticket.SecretHash} {Ticket.Sealed}"
        );

    public static DateTimeOffset ParseTime(string text) =>
        DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(text, CultureInfo.InvariantCulture));
}
