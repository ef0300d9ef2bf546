using Holdfast.Engines.Features;
using Holdfast.Protocols.Http;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Admin;

/// <summary>The answer to <c>holdfast accept-storage</c>.</summary>
/// <param name="Id">The random id by which proxies know the storage.</param>
/// <param name="WasRestored">True if the instances had refused the storage as a restored one.</param>
internal sealed record AcceptedStorage(string Id, bool WasRestored);

/// <summary>A POST on the Unix socket lets all instances and proxies serve this instance's storage as it is.</summary>
internal static partial class AcceptStorageEndpoint
{
    public const string Path = "/admin/storage/accept";

    /// <param name="store">The engine's own.</param>
    /// <param name="restored">Null for an engine that never refuses a restored storage.</param>
    public static AdminEndpoint Create(IEntryStore store, IRestoredStorage? restored, ILogger logger) =>
        new("POST", Path, context => AcceptAsync(context, store, restored, logger));

    private static async Task AcceptAsync(HttpContext context, IEntryStore store, IRestoredStorage? restored, ILogger logger)
    {
        // The instances come first, because they write nothing to a storage that they refuse.
        var wasRestored = restored is { AwaitsChoice: true };
        if (wasRestored)
        {
            if (await restored!.AcceptAsync(endsSessions: false) is { } problem)
            {
                await AdminHttp.RefuseAsync(
                    context,
                    SessionsEndpoints.StorageFailed($"The storage was not accepted: {problem}.")
                );
                return;
            }

            logger.RestoreAccepted();
        }

        try
        {
            var identity = await StorageIdentity.AcceptAsync(store, CancellationToken.None);
            await AdminHttp.AnswerAsync(
                context,
                new AcceptedStorage(identity.Id, wasRestored),
                AdminJson.Default.AcceptedStorage
            );
        }
        catch (StoreFailedException failure)
        {
            var outcome = wasRestored
                ? "The instances have accepted the restored sessions, but the proxies were not told"
                : "The storage was not accepted";
            await AdminHttp.RefuseAsync(
                context,
                SessionsEndpoints.StorageFailed($"{outcome}: {failure.Message}. Run the command again.")
            );
        }
    }

    [LoggerMessage(
        611,
        LogLevel.Warning,
        "An operator accepted a restored storage: sessions that were logged out since its backup are back"
    )]
    private static partial void RestoreAccepted(this ILogger logger);
}
