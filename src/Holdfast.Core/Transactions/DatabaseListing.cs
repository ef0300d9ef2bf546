using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions;

/// <summary>Counts, lists and flushes a database as a transaction sees it: what the store has, with the changes so far.</summary>
/// <remarks>The commit does not demand that no other key has come or gone meanwhile.</remarks>
/// <param name="counts">Null for a store that cannot count its keys.</param>
public sealed class DatabaseListing(IEntryStore store, KeyspaceCounts? counts, TimeProvider time, ILogger logger)
{
    /// <summary>For the warning that a list leaves out keys, which each of its pages would give.</summary>
    private readonly OnceAMinute _unlistedWarning = new(time);

    /// <summary>Null if the store can neither count nor list now.</summary>
    public IKeyListing? Keys => store.Capabilities.Listing ?? store.Capabilities.SlowListing;

    private IKeyListing RequiredKeys =>
        Keys ?? throw OperationException.Beyond("this storage can neither count nor list its keys", "Use another engine.");

    public async ValueTask<long> CountAsync(Transaction transaction, int database)
    {
        var isFlushed = transaction.IsFlushed(database);
        var count = isFlushed
            ? default
            : await transaction.Calls.AskAsync(
                token => counts?.CountOrEstimateAsync(database, token) ?? RequiredKeys.CountAsync(database, token),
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
    public async ValueTask<KeyPage> ListAsync(Transaction transaction, int database, long cursor, int count)
    {
        var page = transaction.IsFlushed(database)
            ? new KeyPage(WriteResult.Ok, [])
            : await transaction.Calls.AskAsync(
                token => RequiredKeys.ListAsync(database, cursor, count, token),
                page => page.Result
            );
        if (page.Unlisted > 0 && _unlistedWarning.TryTake())
        {
            logger.KeysUnlisted();
        }

        var changed = ChangedIn(transaction, database).ToDictionary(slot => slot.Key, slot => slot.Value);
        var written = from slot in changed where cursor == 0 && slot.Value is not null select (slot.Key, slot.Value!.Kind);
        return page with { Keys = [.. page.Keys.Where(listed => !changed.ContainsKey(listed.Key)), .. written] };
    }

    /// <summary>A flush must work without its count, because it is a remedy for damaged entries.</summary>
    public async ValueTask FlushAsync(Transaction transaction, int database)
    {
        long? keys;
        try
        {
            var hasCountFailed = transaction.Flushes?.Values.Any(earlier => earlier.Keys is null) is true;
            keys = Keys is null || hasCountFailed ? null : await CountAsync(transaction, database);
        }
        catch (AttemptException)
        {
            keys = null;
        }

        transaction.Flush(database, keys);
    }

    private static IEnumerable<KeySlot> ChangedIn(Transaction transaction, int database) =>
        transaction.SlotsIn(database).Where(slot => slot.Change != ChangeKind.Check);
}
