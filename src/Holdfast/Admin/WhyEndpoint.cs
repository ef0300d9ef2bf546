using System.Text;
using Holdfast.Frameworks;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Watching;
using Holdfast.Watching.Stories;

namespace Holdfast.Admin;

/// <summary>Tells the story of one session.</summary>
internal sealed class WhyEndpoint(SessionService service, UserWatch users)
{
    public async Task<SessionStory> TellAsync(WhyRequest request, CancellationToken cancellation)
    {
        if (request.FindMistake(service.DatabaseCount) is { } mistake)
        {
            throw AdminException.BadRequest(mistake);
        }

        StoryReader reader = new(service.Store, users);
        if (await ChooseLoginsAsync(request, cancellation) is not { } choice)
        {
            return await reader.ReadAsync(request.Key!, request.Prefix, request.Database, cancellation);
        }

        if (choice.Obstacle is { } obstacle)
        {
            throw AdminException.BadRequest(obstacle);
        }

        var index = Encoding.ASCII.GetString(Databases.NameOf(choice.Indexes[0].Key).Span);
        return await new LoginStory(users, service.Store.NowMs).TellAsync(choice, cancellation)
            ?? LoginStory.WithoutRecord(await reader.ReadAsync(index, prefix: null, request.Database, cancellation));
    }

    /// <summary>Returns null unless the request is about Holdfast.AspNetCore.</summary>
    private async Task<LoginChoice?> ChooseLoginsAsync(WhyRequest request, CancellationToken cancellation)
    {
        return request.User is { } user ? await LoginChoice.OfUserAsync(service, user, request.Site, await ListAsync())
            : LoginKeys.FindInCookies(request.Key!) is [var place, ..]
                ? await LoginChoice.OfCookieAsync(service, place, await ListAsync())
            : null;

        Task<int[]> ListAsync() => EndEndpoint.ListDatabasesAsync(service, request.Database, cancellation);
    }
}

/// <param name="Key">A key or a cookie.</param>
/// <param name="Database">Null for any.</param>
internal sealed record WhyRequest(string? Key, string? Prefix, int? Database)
{
    public const int MaxLength = 8_192;

    /// <summary>The id of a user of Holdfast.AspNetCore, in place of a key.</summary>
    public string? User { get; init; }

    public string? Site { get; init; }

    public string? FindMistake(int databaseCount = Databases.MaxCount) =>
        User is not null && (Key ?? Prefix) is not null ? "Give either a user or a key."
        : User is "" || (User is null && Site is not null) ? "Give the id of a user after --user."
        : User is null && string.IsNullOrWhiteSpace(Key) ? "Give a key or a cookie, on standard input or as the argument."
        : (Key ?? User)!.Length + (Prefix?.Length ?? 0) > MaxLength
            ? $"A key or a cookie can have at most {MaxLength} characters."
        : Database < 0 || Database >= databaseCount ? $"The database must be a number from 0 to {databaseCount - 1}."
        : null;

    public override string ToString() => "(session key)";
}
