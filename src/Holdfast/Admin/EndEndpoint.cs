using System.Text;
using Holdfast.Frameworks;
using Holdfast.Move;
using Holdfast.Operations;
using Holdfast.Protocols.Http;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Ending;
using Holdfast.Watching;
using Holdfast.Watching.Stories;

namespace Holdfast.Admin;

/// <summary>POST /admin/sessions/end on the Unix socket ends chosen sessions. A search takes many requests, so it stops with its command.</summary>
internal sealed partial class EndEndpoint(
    SessionService service,
    UserWatch users,
    Mover mover,
    EndRequest request,
    HttpContext context
)
{
    public const string Path = "/admin/sessions/end";

    private const int PageKeys = 500;

    private static readonly TimeSpan s_stepLength = TimeSpan.FromSeconds(1);

    private readonly SessionEnder _ender = new(service);
    private long _examined;
    private long _matched;

    public static AdminEndpoint Create(SessionService service, UserWatch users, Mover mover) => new("POST", Path, async context =>
        {
            if (
                await AdminHttp.ReadAsync(context, AdminJson.Default.EndRequest, """{"prefix": "sess:", "ends": false}""") is
                { } request
            )
            {
                await new EndEndpoint(service, users, mover, request, context).HandleAsync();
            }
        });

    /// <summary>Those that may have keys; at least one.</summary>
    /// <param name="named">Null for all.</param>
    public static async Task<int[]> ListDatabasesAsync(SessionService service, int? named, CancellationToken cancellation)
    {
        var store = service.Store.Capabilities;
        var (result, inUse) = await store.FindDatabasesAsync(cancellation);
        Demand(result);
        return named is { } one ? [one]
            : store.HighDatabases is null ? [.. Enumerable.Range(0, service.DatabaseCount)]
            : inUse;
    }

    private async Task HandleAsync()
    {
        try
        {
            await (
                request.FindMistake(service.DatabaseCount) is { } mistake ? RefuseAsync(mistake)
                : request.IsSearch ? SearchAsync()
                : request.User is { } user
                    ? EndLoginsAsync(await LoginChoice.OfUserAsync(service, user, request.Site, await ListDatabasesAsync()))
                : LoginKeys.FindInCookies(request.Key!) is [var place]
                    ? EndLoginsAsync(await LoginChoice.OfCookieAsync(service, place, await ListDatabasesAsync()))
                : EndOneAsync()
            );
        }
        catch (Exception failure) when (failure is OperationException or StoreFailedException)
        {
            var detail = $"The storage failed ({failure.Message}), so sessions may be left. Run the command again.";
            await AdminHttp.RefuseAsync(context, SessionsEndpoints.StorageFailed(detail));
        }
        finally
        {
            if (_ender.Ended > 0)
            {
                service.Keyspace?.Forget();
                ChosenSessionsEnded(service.Logger, _ender.Ended);
            }
        }
    }

    /// <summary>A cookie can stand for many keys. A guess must not delete the wrong one, so a header with several cookies is not split.</summary>
    private async Task EndOneAsync()
    {
        var keys =
            from database in await ListDatabasesAsync()
            let prefixes = users.PrefixesIn(database).Append(request.KeyPrefix).OfType<string>()
            from name in request.Key!.Contains(';') ? [request.Key] : Cookies.KeysOf(request.Key, prefixes)
            let key = Databases.KeyOf(database, Encoding.UTF8.GetBytes(name))
            where service.Store.Supports(key, Need.Key)
            select key;
        var found = await _ender.FindAsync(keys, test: null);
        if (found.Count > 1)
        {
            await RefuseAsync($"This fits {found.Count} keys, so none was ended. Give its whole key, and --database.");
            return;
        }

        await TakeAsync(found);
        await AnswerAsync(searched: found.Count, unlisted: 0, next: null);
    }

    private async Task EndLoginsAsync(LoginChoice choice)
    {
        if (choice.Obstacle is { } obstacle)
        {
            await RefuseAsync(obstacle);
            return;
        }

        _matched = choice.Logins.Count(one => one.Login.ExpiresAtMs > service.Store.NowMs);
        if (request.Ends)
        {
            PackageLogins logins = new(service);
            foreach (var index in choice.Indexes)
            {
                await (choice.Field is { } field ? logins.EndAsync(index.Key, [field]) : logins.EndAllAsync(index.Key));
            }

            ChosenSessionsEnded(service.Logger, _matched);
        }

        await AnswerAsync(searched: _matched, unlisted: 0, next: null);
    }

    private async Task SearchAsync()
    {
        var databases = await ListDatabasesAsync();
        if (FindObstacle(databases) is { } obstacle)
        {
            await RefuseAsync(obstacle);
            return;
        }

        var prefix = Encoding.UTF8.GetBytes(request.Prefix ?? "");
        var attributes = request.Attribute is null ? null : await AttributeSearch.CreateAsync(service, request, databases);
        var test =
            attributes is not null ? attributes.JudgeAsync
            : request.Containing is { } text ? SessionSearch.Containing(text)
            : null;
        var (began, searched, unlisted) = (service.Time.GetTimestamp(), 0L, 0L);
        var next = request.From is { } from && databases.Contains(from.Database) ? from : After(request.From?.Database ?? -1);
        while (next is not null && service.Time.GetElapsedTime(began) < s_stepLength)
        {
            var page = await service.Listing.Keys!.ListAsync(next.Database, next.Cursor, PageKeys, context.RequestAborted);
            Demand(page.Result);
            var keys = page
                .Keys.Select(listed => listed.Key)
                .Where(key => Databases.NameOf(key).Span.StartsWith(prefix))
                .ToList();
            keys.RemoveAll(key => attributes?.MayBeSession(key) is false);
            await TakeAsync(test is null ? keys : await _ender.FindAsync(keys, test));
            _examined = attributes?.Examined ?? _examined + keys.Count;
            (searched, unlisted) = (searched + page.Keys.Count, unlisted + page.Unlisted);
            next = page.Cursor == 0 ? After(next.Database) : next with { Cursor = page.Cursor };
        }

        await AnswerAsync(
            searched,
            unlisted,
            next,
            request is { Database: null, Prefix: null } ? attributes?.FrameworksWithoutKeys : null
        );

        SearchPosition? After(int done) =>
            databases.Order().Where(one => one > done).Select(one => new SearchPosition(one, 0)).FirstOrDefault();
    }

    private string? FindObstacle(int[] databases) =>
        mover.Describe().IsForwarding && request is { Database: null } or { Prefix: null }
            ? "The other store of the move may have data of other programs too. Give both --database and --starting-with."
        : service.Listing.Keys is null
        || !databases.All(database => service.Store.Supports(Databases.KeyOf(database, default), Need.WholeDatabase))
            ? "A search needs listing, and this storage cannot list all of these databases. Name one with --database, or end each session by its key."
        : !service.Listing.Keys.CanList
            ? "A search needs listing, which is off. Start Holdfast with --listing or listing.key_file. Each key then becomes listable at its next use."
        : null;

    private Task<int[]> ListDatabasesAsync() => ListDatabasesAsync(service, request.Database, context.RequestAborted);

    private Task TakeAsync(List<SessionKey> matches)
    {
        matches.RemoveAll(LoginKeys.IsSiteList); // it is no session
        _matched += matches.Count;
        return request.Ends ? _ender.EndAsync(matches) : Task.CompletedTask;
    }

    private Task AnswerAsync(
        long searched,
        long unlisted,
        SearchPosition? next,
        IReadOnlyList<string>? frameworksWithoutKeys = null
    ) =>
        AdminHttp.AnswerAsync(
            context,
            new EndStep(searched, _matched, unlisted, _ender.Unreadable, next, _ender.StopsSaves)
            {
                Examined = _examined,
                Unjudged = _ender.Unjudged,
                FrameworksWithoutKeys = frameworksWithoutKeys,
            },
            AdminJson.Default.EndStep
        );

    private Task RefuseAsync(string reason) => AdminHttp.RefuseAsync(context, AdminError.BadRequest(reason));

    private static void Demand(WriteResult result)
    {
        if (result.Status != StoreStatus.Ok)
        {
            throw StoreFailedException.Of(result);
        }
    }

    [LoggerMessage(709, LogLevel.Warning, "An operator ended {Count} chosen sessions: their users are logged out")]
    private static partial void ChosenSessionsEnded(ILogger logger, long count);
}
