using System.Text;
using System.Text.Json.Serialization;
using Holdfast.Frameworks;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Indexing;
using Holdfast.Users;
using Holdfast.Watching;
using Holdfast.Watching.Stories;

namespace Holdfast.Admin;

/// <summary>Tells the story of one session.</summary>
internal sealed class WhyEndpoint(SessionService service, UserWatch users)
{
    /// <param name="mayUse"><inheritdoc cref="UserQuestion.MayUse"/></param>
    public async Task<SessionStory> TellAsync(WhyRequest request, Func<byte[], bool> mayUse, CancellationToken cancellation)
    {
        if (request.FindMistake(service.DatabaseCount) is { } mistake)
        {
            throw AdminException.BadRequest(mistake);
        }

        if (request.User is not null)
        {
            return await UserChoice.FindAsync(
                service,
                request.Question with
                {
                    MayUse = mayUse,
                },
                request.Site,
                cancellation
            ) switch
            {
                UserChoice.OfPackage(var logins) => await TellAsync(logins, request.Database, cancellation),
                UserChoice.OfIndex(var found) => await TellAsync(found, cancellation),
            };
        }

        if (LoginKeys.FindInCookies(request.Key!) is not [var place, ..])
        {
            return await new StoryReader(service.Store, users).ReadAsync(
                request.Key!,
                request.Prefix,
                request.Database,
                cancellation
            );
        }

        var databases = await EndEndpoint.ListDatabasesAsync(service, request.Database, cancellation);
        return await TellAsync(await LoginChoice.OfCookieAsync(service, place, databases), request.Database, cancellation);
    }

    private async Task<SessionStory> TellAsync(LoginChoice choice, int? database, CancellationToken cancellation)
    {
        var index = Encoding.ASCII.GetString(Databases.NameOf(choice.Indexes[0].Key).Span);
        return await new LoginStory(users, service.Store.NowMs).TellAsync(choice, cancellation)
            ?? LoginStory.WithoutRecord(
                await new StoryReader(service.Store, users).ReadAsync(index, prefix: null, database, cancellation)
            );
    }

    private async Task<SessionStory> TellAsync(UserSessions found, CancellationToken cancellation)
    {
        await users.Flushes.RefreshAsync(cancellation);
        var (index, flush) = (service.UserIndex, users.Flushes.LastOf(found.User!.Value.Application.Database));
        return new UserStory(found, index.Labels, flush, index.Head?.BulkEnd ?? default).Tell();
    }
}

/// <param name="Key">A key or a cookie.</param>
/// <param name="Database">Null for any.</param>
internal sealed record WhyRequest(string? Key, string? Prefix, int? Database)
{
    public const int MaxLength = 8_192;

    /// <summary>The id of a user, in place of a key.</summary>
    public string? User { get; init; }

    public string? Site { get; init; }

    public string? Guard { get; init; }

    [JsonIgnore]
    public UserQuestion Question =>
        new(User!)
        {
            Database = Database,
            Prefix = Prefix,
            Guard = Guard,
        };

    public string? FindMistake(int databaseCount = Databases.MaxCount) =>
        User is not null && Key is not null ? "Give either a user or a key."
        : User is "" || (User is null && (Site ?? Guard) is not null) ? "Give the id of a user after --user."
        : User is null && string.IsNullOrWhiteSpace(Key) ? "Give a key or a cookie, on standard input or as the argument."
        : (Key ?? User)!.Length + (Prefix?.Length ?? 0) > MaxLength
            ? $"A key or a cookie can have at most {MaxLength} characters."
        : Database < 0 || Database >= databaseCount ? $"The database must be a number from 0 to {databaseCount - 1}."
        : null;

    public override string ToString() => "(session key)";
}
