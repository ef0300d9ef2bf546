using System.Text;
using Holdfast.Frameworks;
using Holdfast.Move;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Ending;
using Holdfast.Transactions.Indexing;
using Holdfast.Users;
using Holdfast.Watching;
using Holdfast.Watching.Stories;

namespace Holdfast.Admin;

/// <summary>Runs one request that ends chosen sessions. A search takes many requests, so it stops with its command.</summary>
internal sealed partial class EndEndpoint(
    SessionService service,
    UserWatch users,
    Mover mover,
    EndRequest request,
    CancellationToken cancellation
)
{
    private const int PageKeys = 500;

    private static readonly TimeSpan s_stepLength = TimeSpan.FromSeconds(1);

    private readonly SessionEnder _ender = new(service);
    private long _examined;
    private long _matched;

    /// <inheritdoc cref="UserQuestion.MayUse"/>
    public Func<byte[], bool> MayUse { private get; init; } = static _ => true;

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

    public async Task<EndStep> RunAsync()
    {
        if (request.FindMistake(service.DatabaseCount) is { } mistake)
        {
            throw AdminException.BadRequest(mistake);
        }

        try
        {
            var databases = await ListDatabasesAsync(service, request.Database, cancellation);
            return await (
                request.IsSearch ? SearchAsync(databases)
                : request.User is not null ? EndUserAsync()
                : request.Before is { } before ? EndOlderAsync(before.ToUnixTimeMilliseconds(), databases)
                : LoginKeys.FindInCookies(request.Key!) is [var place]
                    ? EndLoginsAsync(await LoginChoice.OfCookieAsync(service, place, databases))
                : EndOneAsync(databases)
            );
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
    private async Task<EndStep> EndOneAsync(int[] databases)
    {
        var keys =
            from database in databases
            let prefixes = users.PrefixesIn(database).Append(request.KeyPrefix).OfType<string>()
            from name in request.Key!.Contains(';') ? [request.Key] : Cookies.KeysOf(request.Key, prefixes)
            let key = Databases.KeyOf(database, Encoding.UTF8.GetBytes(name))
            where service.Store.Supports(key, Need.Key)
            select key;
        var found = await _ender.FindAsync(keys, test: null);
        if (found.Count > 1)
        {
            throw AdminException.BadRequest(
                $"This fits {found.Count} keys, so none was ended. Give its whole key, and --database."
            );
        }

        await TakeAsync(found);
        return CreateStep(searched: found.Count);
    }

    private async Task<EndStep> EndUserAsync() =>
        await UserChoice.FindAsync(service, request.Subject.Question with { MayUse = MayUse }, request.Site, cancellation) switch
        {
            UserChoice.OfPackage(var logins) => await EndLoginsAsync(logins),
            UserChoice.OfIndex(var found) => await EndIndexedAsync(found),
        };

    private async Task<EndStep> EndIndexedAsync(UserSessions found)
    {
        var application = found.User!.Value.Application;
        _matched = found.Live.Count();
        if (request.Ends)
        {
            UserRequest<UserSessions> ending = new(service, async index =>
            {
                var now = await index.FindAsync(application, request.User!);
                var count = request.Erases
                    ? index.Erase(now)
                    : index.End(now, static _ => true, EndCause.Operator, Origins.OperatorByChoice);
                return now with { Ended = count };
            });
            found = await ending.AskAsync();
            _matched = found.Ended;
            NoteEnded();
        }

        var gap = UserStory.DescribeGap(found) is { } sentence
            ? $"{sentence} To search for the rest, use --attribute user=ID."
            : null;
        return CreateStep(searched: _matched) with { Application = $"{application}", Gap = gap };
    }

    private async Task<EndStep> EndOlderAsync(long beforeMs, int[] databases)
    {
        var (index, nowMs) = (service.UserIndex, service.Store.NowMs);
        var obstacle =
            beforeMs > nowMs + TimeSpan.MillisecondsPerMinute ? "The time after --before lies in the future. Check its time zone."
            : index.Obstacle is { } rests ? $"Holdfast cannot tell how old a session is, because {rests.Explain("")}"
            : !index.HasStamps ? "This storage cannot find old sessions. Use 'holdfast sessions end-all'."
            : (await LoginChoice.OfUserAsync(service, userId: "any", siteName: null, databases)).HasSites
                ? "Holdfast cannot find the old logins of Holdfast.AspNetCore. Name another application's --database, or use 'holdfast sessions end-all'."
            : null;
        if (obstacle is not null)
        {
            throw AdminException.BadRequest(obstacle);
        }

        OldSessionEnder ender = new(index, beforeMs, cancellation);
        await (request.Ends ? ender.NoteInIndexAsync() : Task.CompletedTask);
        foreach (var database in databases)
        {
            _matched += await ender.RunAsync(database, request.Ends);
        }

        if (request.Ends)
        {
            NoteEnded();
        }

        var gap =
            index.CompleteFromMs(index.Head) <= nowMs
                ? null
                : "Sessions that were not used since the upgrade or the move may be left. Only 'holdfast sessions end-all' is sure to end them.";
        return CreateStep(searched: _matched) with { Gap = gap };
    }

    private void NoteEnded()
    {
        service.Keyspace?.Forget();
        ChosenSessionsEnded(service.Logger, _matched);
    }

    private async Task<EndStep> EndLoginsAsync(LoginChoice choice)
    {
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

        return CreateStep(searched: _matched);
    }

    private async Task<EndStep> SearchAsync(int[] databases)
    {
        if (FindObstacle(databases) is { } obstacle)
        {
            throw AdminException.BadRequest(obstacle);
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
            var page = await service.Listing.Keys!.ListAsync(next.Database, next.Cursor, PageKeys, cancellation);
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

        return CreateStep(searched) with
        {
            Unlisted = unlisted,
            Next = next,
            FrameworksWithoutKeys = request is { Database: null, Prefix: null } ? attributes?.FrameworksWithoutKeys : null,
        };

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

    private Task TakeAsync(List<SessionKey> matches)
    {
        matches.RemoveAll(LoginKeys.IsSiteList); // it is no session
        _matched += matches.Count;
        return request.Ends ? _ender.EndAsync(matches) : Task.CompletedTask;
    }

    private EndStep CreateStep(long searched) =>
        new(searched, _matched, Unlisted: 0, _ender.Unreadable, Next: null, _ender.StopsSaves)
        {
            Examined = _examined,
            Unjudged = _ender.Unjudged,
        };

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
