using Holdfast.Engines.Features;
using Holdfast.Move;
using Holdfast.Operations;
using Holdfast.Protocols.Http;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Ending;
using Holdfast.Watching;

namespace Holdfast.Admin;

/// <summary>GET /admin/sessions counts the sessions. POST /admin/sessions/end-all on the Unix socket logs everybody out.</summary>
internal static partial class SessionsEndpoints
{
    public const string CountPath = "/admin/sessions";
    public const string EndAllPath = "/admin/sessions/end-all";

    public static IEnumerable<AdminEndpoint> Create(
        SessionService service,
        UserWatch users,
        SessionCounter counter,
        Mover mover,
        IRestoredStorage? restored
    ) =>
        [
            new("GET", CountPath, async context =>
                await AdminHttp.AnswerAsync(context, await counter.CountAsync(), AdminJson.Default.SessionCount)
            ),
            new("POST", EndAllPath, context => HandleEndAllAsync(context, service, mover.Describe(), restored)),
            WhyEndpoint.Create(service, users),
            EndEndpoint.Create(service, users, mover),
        ];

    /// <summary>Returns null after a success. A client that disconnects does not cancel it.</summary>
    internal static async Task<AdminError?> EndAllAsync(SessionService service, EndAllRequest request)
    {
        var databases = await ListDatabasesAsync(service);
        if (request.Database is { } one && !databases.Contains(one))
        {
            return AdminError.BadRequest($"The database must be a number from 0 to {service.DatabaseCount - 1}.");
        }

        var failure = await (
            service.Store.Supports(Need.AllDatabases)
                ? FlushAsync(service, request.Database is { } only ? [only] : databases)
                : TruncateAsync(service, request)
        );
        service.Keyspace?.Forget();
        if (failure is null)
        {
            service.Logger.SessionsEnded(request.Describe());
        }
        else
        {
            service.Logger.SessionsNotEnded(request.Describe(), failure.Detail);
        }

        return failure;
    }

    private static async Task HandleEndAllAsync(
        HttpContext context,
        SessionService service,
        MoveView move,
        IRestoredStorage? restored
    )
    {
        if (move.IsForwarding)
        {
            var detail =
                $"No session was ended. They are {(move.Target is null ? $"still in {move.Source}" : $"in {move.Target}")}, which may have data of other programs too. "
                + "Send FLUSHDB there for the databases of the sessions"
                + (
                    move.Phase == MovePhase.Copying
                        ? ", but first end the move with 'holdfast move abandon', or it copies them again."
                        : "."
                );
            await AdminHttp.RefuseAsync(context, new("Conflict", StatusCodes.Status409Conflict, detail));
            return;
        }

        var type = AdminJson.Default.EndAllRequest;
        if (await AdminHttp.ReadAsync(context, type, """{"database": 1}, or {"database": null} for all""") is not { } request)
        {
            return;
        }

        await (
            (await EmptyRestoredAsync(restored, request) ?? await EndAllAsync(service, request)) is { } failure
                ? AdminHttp.RefuseAsync(context, failure)
                : AdminHttp.AnswerAsync(context, request, type)
        );
    }

    /// <summary>If the instances refuse the storage as a restored one, deletes its sessions and accepts it in one transaction.</summary>
    /// <remarks>A flush would fail on a refused storage. Accepting the storage first would serve its sessions until the flush ends.</remarks>
    private static async Task<AdminError?> EmptyRestoredAsync(IRestoredStorage? restored, EndAllRequest request)
    {
        if (restored is not { AwaitsChoice: true })
        {
            return null;
        }

        if (request.Database is not null)
        {
            return AdminError.BadRequest(
                "The storage was restored with all its databases, so leave out --database. No session was ended."
            );
        }

        return await restored.AcceptAsync(endsSessions: true) is { } problem
            ? StorageFailed($"The restored sessions may be left: {problem}.")
            : null;
    }

    /// <summary>Includes those that a lowered <c>redis.databases</c> hides, or their sessions would come back with a higher one.</summary>
    private static async Task<int[]> ListDatabasesAsync(SessionService service)
    {
        var served = Enumerable.Range(0, service.DatabaseCount);
        if (service.Store.Capabilities.HighDatabases is not { } high)
        {
            return [.. served];
        }

        // A flush is a remedy for damage, so it must work without the search.
        var (result, found) = await high.FindHighAsync(CancellationToken.None);
        return [.. result.Status == StoreStatus.Ok ? served.Union(found) : Enumerable.Range(0, Databases.MaxCount)];
    }

    private static async Task<AdminError?> FlushAsync(SessionService service, int[] databases)
    {
        var outcome = await OperatorFlush.RunAsync(service, databases);
        if (outcome == Outcome.Done)
        {
            return null;
        }

        var failure = OperationException.StorageFailed(outcome).Message;
        return StorageFailed($"The storage did not confirm it ({failure}), so the sessions may be left. The log has the cause.");
    }

    private static async Task<AdminError?> TruncateAsync(SessionService service, EndAllRequest request)
    {
        if (request.Database > 0)
        {
            return AdminError.BadRequest(
                "This storage cannot end a single database with this command. For a database above 0, send FLUSHDB there. No session was ended."
            );
        }

        if (service.Store.Capabilities.Truncation is not { } truncation)
        {
            return new(
                "Conflict",
                StatusCodes.Status409Conflict,
                "This storage cannot end all sessions now, and none was ended. If a move is under way, finish it first."
            );
        }

        var result = await truncation.TruncateAsync();
        if (result.Status == StoreStatus.Ok)
        {
            service.Users.NoteTruncated();
        }

        return result.Status == StoreStatus.Ok ? null : StorageFailed($"{result.Reason}, and run the command again.");
    }

    /// <summary>Not 503, which tells a command that the server is still starting.</summary>
    public static AdminError StorageFailed(string detail) => new("Storage failed", StatusCodes.Status502BadGateway, detail);

    [LoggerMessage(710, LogLevel.Warning, "An operator ended {Sessions}: their users are logged out")]
    private static partial void SessionsEnded(this ILogger logger, string sessions);

    [LoggerMessage(711, LogLevel.Warning, "An operator tried to end {Sessions}: {Problem}")]
    private static partial void SessionsNotEnded(this ILogger logger, string sessions, string problem);
}
