using Holdfast.Http;
using Holdfast.Sessions;
using Holdfast.Transactions;
using Holdfast.Users.Stories;

namespace Holdfast.Admin;

/// <summary>POST /admin/sessions/why tells the story of one session. Only the Unix socket has it, because it confirms a guessed key.</summary>
internal static class WhyEndpoint
{
    public const string Path = "/admin/sessions/why";

    public static AdminEndpoint Create(SessionService service) => new("POST", Path, context => HandleAsync(context, service));

    private static async Task HandleAsync(HttpContext context, SessionService service)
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
            StoryReader reader = new(service.Store, service.Users);
            var story = await reader.ReadAsync(request.Key!, request.Prefix, request.Database, context.RequestAborted);
            await AdminHttp.AnswerAsync(context, story, AdminJson.Default.SessionStory);
        }
        catch (StoreFailedException failure)
        {
            var detail = $"The storage failed ({failure.Message}), so nothing is known of the session. See 'holdfast status'.";
            await AdminHttp.RefuseAsync(context, SessionsEndpoints.StorageFailed(detail));
        }
    }
}

/// <param name="Key">A key or a cookie.</param>
/// <param name="Database">Null for any.</param>
internal sealed record WhyRequest(string? Key, string? Prefix, int? Database)
{
    public const int MaxLength = 8_192;

    public string? FindMistake(int databaseCount = Databases.MaxCount) =>
        string.IsNullOrWhiteSpace(Key) ? "Give a key or a cookie, on standard input or as the argument."
        : Key.Length + (Prefix?.Length ?? 0) > MaxLength ? $"A key or a cookie can have at most {MaxLength} characters."
        : Database < 0 || Database >= databaseCount ? $"The database must be a number from 0 to {databaseCount - 1}."
        : null;

    public override string ToString() => "(session key)";
}
