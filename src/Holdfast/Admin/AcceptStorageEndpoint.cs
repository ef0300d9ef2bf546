using Holdfast.Http;
using Holdfast.Records;
using Holdfast.Sessions;

namespace Holdfast.Admin;

/// <param name="Id">The random id by which proxies know the storage.</param>
internal sealed record AcceptedStorage(string Id);

/// <summary>A POST on the Unix socket tells all proxies to use this instance's storage, even if they know another one.</summary>
internal static class AcceptStorageEndpoint
{
    public const string Path = "/admin/storage/accept";

    /// <param name="store">The engine's own.</param>
    public static AdminEndpoint Create(IEntryStore store) => new("POST", Path, context => AcceptAsync(context, store));

    private static async Task AcceptAsync(HttpContext context, IEntryStore store)
    {
        try
        {
            var accepted = await StorageIdentity.AcceptAsync(store, CancellationToken.None);
            await AdminHttp.AnswerAsync(context, new AcceptedStorage(accepted.Id), AdminJson.Default.AcceptedStorage);
        }
        catch (StoreFailedException failure)
        {
            await AdminHttp.RefuseAsync(context, new("Conflict", StatusCodes.Status409Conflict, $"{failure.Message}."));
        }
    }
}
