using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Transactions;

/// <summary>Counts and lists a database as a transaction sees it: what the store has, with the changes so far.</summary>
/// <remarks>The commit does not demand that no other key has come or gone meanwhile.</remarks>
public static class TransactionListing
{
    public static async ValueTask<long> CountAsync(this Transaction transaction, int database)
    {
        var service = transaction.Service;
        var isFlushed = transaction.IsFlushed(database);
        var count = isFlushed
            ? default
            : await transaction.Calls.AskAsync(
                token =>
                    service.Keyspace?.CountOrEstimateAsync(database, token) ?? ListingOf(service).CountAsync(database, token),
                count => count.Result
            );
        var keys = count.Keys;
        foreach (var slot in ChangedIn(transaction, database))
        {
            var isStored =
                !isFlushed
                && (slot.IsRead ? slot.Basis is not null : slot.IsStored ??= await transaction.Calls.ExistsAsync(slot.Key));
            keys += (slot.Exists ? 1 : 0) - (isStored ? 1 : 0);
        }

        return keys;
    }

    /// <inheritdoc cref="IKeyListing.ListAsync"/>
    public static async ValueTask<KeyPage> ListAsync(this Transaction transaction, int database, long cursor, int count)
    {
        var service = transaction.Service;
        var page = transaction.IsFlushed(database)
            ? new KeyPage(WriteResult.Ok, [])
            : await transaction.Calls.AskAsync(
                token => ListingOf(service).ListAsync(database, cursor, count, token),
                page => page.Result
            );
        if (page.Unlisted > 0 && service.UnlistedWarning.TryTake())
        {
            service.Logger.KeysUnlisted();
        }

        var changed = ChangedIn(transaction, database).ToDictionary(slot => slot.Key, slot => slot.Value);
        var written = from slot in changed where cursor == 0 && slot.Value is not null select (slot.Key, slot.Value!.Kind);
        return page with { Keys = [.. page.Keys.Where(listed => !changed.ContainsKey(listed.Key)), .. written] };
    }

    private static IEnumerable<KeySlot> ChangedIn(Transaction transaction, int database) =>
        transaction.SlotsIn(database).Where(slot => slot.Change != ChangeKind.Check);

    private static IKeyListing ListingOf(SessionService service) =>
        service.Listing
        ?? throw OperationException.Beyond("this storage can neither count nor list its keys", "Use another engine.");
}
