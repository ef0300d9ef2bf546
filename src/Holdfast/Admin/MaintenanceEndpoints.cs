using System.Text.Json.Serialization;
using Holdfast.Engines.Features;
using Holdfast.Health;
using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Admin;

/// <summary>Takes this instance out of use and back, and accepts a storage that is new or restored.</summary>
internal sealed partial class MaintenanceEndpoints(Depooling depooling, TimeProvider time, ILogger logger)
{
    public async Task<PoolAnswer> PoolAsync(PoolRequest request)
    {
        var problem = await depooling.SetAsync(request.Depooled is { } reason ? new Depooled(reason, time.GetUtcNow()) : null);
        if (request.Depooled is { } why)
        {
            logger.Depooled(why);
        }
        else
        {
            logger.Pooled();
        }

        return new(problem);
    }

    /// <summary>Lets all instances and proxies serve this instance's storage as it is.</summary>
    /// <param name="store">The engine's own.</param>
    /// <param name="restored">Null for an engine that never refuses a restored storage.</param>
    public async Task<AcceptedStorage> AcceptStorageAsync(IEntryStore store, IRestoredStorage? restored)
    {
        // The instances come first, because they write nothing to a storage that they refuse.
        var wasRestored = restored is { AwaitsChoice: true };
        if (wasRestored)
        {
            if (await restored!.AcceptAsync(endsSessions: false) is { } problem)
            {
                throw AdminException.StorageFailed($"The storage was not accepted: {problem}.");
            }

            RestoreAccepted(logger);
        }

        try
        {
            return new((await StorageIdentity.AcceptAsync(store, CancellationToken.None)).Id, wasRestored);
        }
        catch (StoreFailedException failure)
        {
            var outcome = wasRestored
                ? "The instances have accepted the restored sessions, but the proxies were not told"
                : "The storage was not accepted";
            throw AdminException.StorageFailed($"{outcome}: {failure.Message}. Run the command again.");
        }
    }

    [LoggerMessage(
        611,
        LogLevel.Warning,
        "An operator accepted a restored storage: sessions that were logged out since its backup are back"
    )]
    private static partial void RestoreAccepted(ILogger logger);
}

/// <param name="Depooled">The reason to take the instance out of use; null takes it back.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record PoolRequest([property: JsonRequired, JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Depooled);

/// <param name="NotKept">Why a restart will undo the command; null if it will not.</param>
internal sealed record PoolAnswer(string? NotKept);

/// <param name="Id">The random id by which proxies know the storage.</param>
/// <param name="WasRestored">True if the instances had refused the storage as a restored one.</param>
internal sealed record AcceptedStorage(string Id, bool WasRestored);
