using System.Text.Json.Serialization;
using Holdfast.Naming;
using Holdfast.Storage;
using Holdfast.Transactions;

namespace Holdfast.Admin;

/// <summary>Clears away the keys that no client can list or read any more.</summary>
/// <param name="names">Null without listing.</param>
/// <param name="secrets">Null for a store that does not encrypt, and so has no locked values.</param>
/// <param name="fileProblem">What was wrong with <c>storage.secret_file</c> at the start; null for nothing.</param>
internal sealed partial class KeyEndpoints(SessionService service, NameUpkeep? names, SecretUpkeep? secrets, string? fileProblem)
{
    /// <summary>Gives a TTL to the keys that have neither one nor a stored name.</summary>
    /// <param name="store">During a move out, the store that is being left. Its keys without a TTL hold the move up.</param>
    public async Task<ChangedKeys> ExpireUnlistedAsync(ExpireUnlistedRequest request, Capabilities store)
    {
        if (FindObstacle(request, store) is { } obstacle)
        {
            throw obstacle;
        }

        var (keys, endsAtMs) = (0L, new SessionTtl(request.Seconds).EndFrom(service.Store.NowMs));
        var result = await KeyWalk.RunAsync(store, request.Database, VisitAsync, CancellationToken.None);
        if (!request.Preview)
        {
            service.Keyspace?.Forget();
            UnlistedExpire(service.Logger, request.Seconds, keys);
        }

        return result.Status == StoreStatus.Ok
            ? new(keys)
            : throw AdminException.StorageFailed(
                $"The storage failed ({result.Reason}), so keys without a TTL may be left. Run the command again."
            );

        async Task<WriteResult> VisitAsync(KeyPage page)
        {
            var entries = page.UnlistedWithoutTtl ?? [];
            var (written, changed) = request.Preview
                ? (WriteResult.Ok, entries.Count)
                : await store.KeyNames!.ExpireAsync(entries, endsAtMs, CancellationToken.None);
            keys += changed;
            return written;
        }
    }

    /// <summary>Deletes the values whose secret no instance has.</summary>
    public async Task<ChangedKeys> DropLockedAsync(DropLockedRequest request)
    {
        if (fileProblem is not null)
        {
            throw AdminException.Conflict(
                $"No key was deleted, because the secret may only be mislaid. {ValueSecrets.Setting}: {fileProblem}. "
                    + "If the secret is lost for good, put a new one there, and restart."
            );
        }

        var keys = secrets is null ? 0 : await secrets.DropLockedAsync(request.Preview, CancellationToken.None);
        if (!request.Preview)
        {
            service.Keyspace?.Forget();
            LockedDropped(service.Logger, keys);
        }

        return new(keys);
    }

    private AdminException? FindObstacle(ExpireUnlistedRequest request, Capabilities store) =>
        request.Seconds is < 1 or > SessionTtl.MaxSeconds
            ? AdminException.BadRequest($"The TTL must be from 1 to {SessionTtl.MaxSeconds} seconds.")
        : request.Database < 0 || request.Database >= service.DatabaseCount
            ? AdminException.BadRequest($"The database must be a number from 0 to {service.DatabaseCount - 1}.")
        : store.KeyNames is null
            ? AdminException.Conflict(
                "This storage cannot search for unlisted keys now, and none was changed. If a move is under way, finish it first."
            )
        : names?.Phase == SecretPhase.Disputed
            ? AdminException.Conflict(
                "Another instance has another listing key, so all its keys look unlisted here. None was changed. Give all instances the same file."
            )
        : null;

    [LoggerMessage(862, LogLevel.Warning, "An operator gave a TTL of {Seconds} s to {Keys} unlisted keys that had none")]
    private static partial void UnlistedExpire(ILogger logger, int seconds, long keys);

    [LoggerMessage(865, LogLevel.Warning, "An operator deleted {Keys} keys whose secret was lost")]
    private static partial void LockedDropped(ILogger logger, long keys);
}

/// <param name="Database">Null for all.</param>
/// <param name="Preview">True only to count the keys.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record ExpireUnlistedRequest(int Seconds, int? Database = null, bool Preview = false);

/// <param name="Preview">True only to count the keys.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record DropLockedRequest(bool Preview);

/// <summary>How many keys a request has changed, or would change.</summary>
internal sealed record ChangedKeys(long Keys);
