using System.Text;
using Holdfast.Frameworks;
using Holdfast.Operations;
using Holdfast.Protocols.Http;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Watching;
using Holdfast.Watching.Stories;

namespace Holdfast.Admin;

/// <summary>POST /admin/sessions/why tells the story of one session. Only the Unix socket has it, because it confirms a guessed key.</summary>
internal static class WhyEndpoint
{
    public const string Path = "/admin/sessions/why";

    public static AdminEndpoint Create(SessionService service, UserWatch users) =>
        new("POST", Path, context => HandleAsync(context, service, users));

    private static async Task HandleAsync(HttpContext context, SessionService service, UserWatch users)
    {
        if (await AdminHttp.ReadAsync(context, AdminJson.Default.WhyRequest, """{"key": "KEY OR COOKIE"}""") is not { } request)
        {
            return;
        }

        if (request.FindMistake(service.DatabaseCount) is { } mistake)
        {
            await AdminHttp.RefuseAsync(context, AdminError.BadRequest(mistake));
            return;
        }

        try
        {
            var choice = await ChooseLoginsAsync(service, request, context.RequestAborted);
            await (
                choice?.Obstacle is { } obstacle
                    ? AdminHttp.RefuseAsync(context, AdminError.BadRequest(obstacle))
                    : AdminHttp.AnswerAsync(
                        context,
                        await TellAsync(service, users, request, choice, context.RequestAborted),
                        AdminJson.Default.SessionStory
                    )
            );
        }
        catch (Exception failure) when (failure is OperationException or StoreFailedException)
        {
            var detail = $"The storage failed ({failure.Message}), so nothing is known of the session. See 'holdfast status'.";
            await AdminHttp.RefuseAsync(context, SessionsEndpoints.StorageFailed(detail));
        }
    }

    /// <summary>Returns null unless the request is about Holdfast.AspNetCore.</summary>
    private static async Task<LoginChoice?> ChooseLoginsAsync(
        SessionService service,
        WhyRequest request,
        CancellationToken cancellation
    ) =>
        request.User is { } user
            ? await LoginChoice.OfUserAsync(
                service,
                user,
                request.Site,
                await EndEndpoint.ListDatabasesAsync(service, request.Database, cancellation)
            )
        : LoginKeys.FindInCookies(request.Key!) is [var place, ..]
            ? await LoginChoice.OfCookieAsync(
                service,
                place,
                await EndEndpoint.ListDatabasesAsync(service, request.Database, cancellation)
            )
        : null;

    private static async Task<SessionStory> TellAsync(
        SessionService service,
        UserWatch users,
        WhyRequest request,
        LoginChoice? choice,
        CancellationToken cancellation
    )
    {
        StoryReader reader = new(service.Store, users);
        if (choice is null)
        {
            return await reader.ReadAsync(request.Key!, request.Prefix, request.Database, cancellation);
        }

        var index = Encoding.ASCII.GetString(Databases.NameOf(choice.Indexes[0].Key).Span);
        return await new LoginStory(users, service.Store.NowMs).TellAsync(choice, cancellation)
            ?? LoginStory.WithoutRecord(await reader.ReadAsync(index, prefix: null, request.Database, cancellation));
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
