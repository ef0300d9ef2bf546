using System.Text.Json.Serialization;
using Holdfast.Engines.Features;
using Holdfast.Move;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Ending;

namespace Holdfast.Admin;

/// <summary>Logs everybody out. A client that disconnects does not cancel that.</summary>
/// <param name="restored">Null for an engine that never refuses a restored storage.</param>
internal sealed partial class EndAllEndpoint(SessionService service, IRestoredStorage? restored = null)
{
    public async Task<EndAllRequest> EndAllAsync(EndAllRequest request, MoveView? move = null)
    {
        if (move is { IsForwarding: true })
        {
            var place = move.Target is null ? $"still in {move.Source}" : $"in {move.Target}";
            var advice =
                move.Phase == MovePhase.Copying
                    ? ", but first end the move with 'holdfast move abandon', or it copies them again."
                    : ".";
            throw AdminException.Conflict(
                $"No session was ended. They are {place}, which may have data of other programs too. "
                    + $"Send FLUSHDB there for the databases of the sessions{advice}"
            );
        }

        await EmptyRestoredAsync(request);
        var databases = await ListDatabasesAsync();
        if (request.Database is { } one && !databases.Contains(one))
        {
            throw AdminException.BadRequest($"The database must be a number from 0 to {service.DatabaseCount - 1}.");
        }

        try
        {
            await (
                service.Store.Supports(Need.AllDatabases)
                    ? FlushAsync(request.Database is { } only ? [only] : databases)
                    : TruncateAsync(request)
            );
            SessionsEnded(service.Logger, request.Describe());
            return request;
        }
        catch (AdminException failure)
        {
            SessionsNotEnded(service.Logger, request.Describe(), failure.Message);
            throw;
        }
        finally
        {
            service.Keyspace?.Forget();
        }
    }

    /// <summary>If the instances refuse the storage as a restored one, deletes its sessions and accepts it in one transaction.</summary>
    /// <remarks>A flush would fail on a refused storage. Accepting the storage first would serve its sessions until the flush ends.</remarks>
    private async Task EmptyRestoredAsync(EndAllRequest request)
    {
        if (restored is not { AwaitsChoice: true })
        {
            return;
        }

        if (request.Database is not null)
        {
            throw AdminException.BadRequest(
                "The storage was restored with all its databases, so leave out --database. No session was ended."
            );
        }

        if (await restored.AcceptAsync(endsSessions: true) is { } problem)
        {
            throw AdminException.StorageFailed($"The restored sessions may be left: {problem}.");
        }
    }

    /// <summary>Includes those that a lowered <c>redis.databases</c> hides, or their sessions would come back with a higher one.</summary>
    private async Task<int[]> ListDatabasesAsync()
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

    private async Task FlushAsync(int[] databases)
    {
        var outcome = await OperatorFlush.RunAsync(service, databases);
        if (outcome != Outcome.Done)
        {
            var failure = OperationException.StorageFailed(outcome).Message;
            throw AdminException.StorageFailed(
                $"The storage did not confirm it ({failure}), so the sessions may be left. The log has the cause."
            );
        }
    }

    private async Task TruncateAsync(EndAllRequest request)
    {
        if (request.Database > 0)
        {
            throw AdminException.BadRequest(
                "This storage cannot end a single database with this command. For a database above 0, send FLUSHDB there. No session was ended."
            );
        }

        if (service.Store.Capabilities.Truncation is not { } truncation)
        {
            throw AdminException.Conflict(
                "This storage cannot end all sessions now, and none was ended. If a move is under way, finish it first."
            );
        }

        if (await truncation.TruncateAsync() is { Status: not StoreStatus.Ok } failed)
        {
            throw AdminException.StorageFailed($"{failed.Reason}, and run the command again.");
        }

        service.Users.NoteTruncated();
    }

    [LoggerMessage(710, LogLevel.Warning, "An operator ended {Sessions}: their users are logged out")]
    private static partial void SessionsEnded(ILogger logger, string sessions);

    [LoggerMessage(711, LogLevel.Warning, "An operator tried to end {Sessions}: {Problem}")]
    private static partial void SessionsNotEnded(ILogger logger, string sessions, string problem);
}

/// <summary>The request to end sessions, and the answer when they have ended.</summary>
/// <param name="Database">Null for all databases. It must be written, so that a mistake cannot end more than was meant.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record EndAllRequest([property: JsonRequired, JsonIgnore(Condition = JsonIgnoreCondition.Never)] int? Database)
{
    /// <summary>What it ends, for a person.</summary>
    public string Describe() => Database is { } one ? $"all sessions of database {one}" : "all sessions";
}
