using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Storage;

namespace Holdfast.Transactions;

/// <summary>Finds out whether a database has a live session, so that a client's flush can be refused.</summary>
/// <remarks>
/// Only its key opens a stored value. So the embedded store and PostgreSQL note in each entry whether it is a session, and a walk over the
/// entries finds that note. Cassandra, the old store of a move and the entries of version 0.7 have no such note. Where their keys
/// can be listed, their values are read instead.
/// </remarks>
public sealed class LiveSessions(IUserObserver users, DatabaseListing databases)
{
    private const int KeysPerPage = 5_000;

    // Bounds on the reads of one flush. Keys come in the order of their hashes, so sessions are spread evenly among them.
    private const int MostKeysInUse = 16;
    private const int MostValues = 1_000;

    public async ValueTask<bool> ExistAsync(Transaction transaction, int database)
    {
        // An earlier release has noted nothing in its entries. Those that are in use are known all the same.
        foreach (var key in users.SessionsIn(database).Take(MostKeysInUse))
        {
            if (await transaction.Calls.ExistsAsync(key))
            {
                return true;
            }
        }

        return databases.Keys is { } listing
            && transaction.Store.Supports(Databases.KeyOf(database, default), Need.WholeDatabase)
            && await WalkAsync(transaction, listing, database);
    }

    private static async ValueTask<bool> WalkAsync(Transaction transaction, IKeyListing listing, int database)
    {
        var (cursor, valuesLeft) = (0L, MostValues);
        do
        {
            var page = await transaction.Calls.AskAsync(
                token => listing.ListAsync(database, cursor, KeysPerPage, token),
                page => page.Result
            );
            if (page.HasSession)
            {
                return true;
            }

            foreach (var (key, _) in page.Keys)
            {
                if (transaction.Recognizer.MayBeSession(key) && valuesLeft-- > 0 && await IsSessionAsync(transaction, key))
                {
                    return true;
                }
            }

            cursor = valuesLeft > 0 || page.Heads is not null ? page.Cursor : 0;
        } while (cursor != 0);

        return false;
    }

    private static async ValueTask<bool> IsSessionAsync(Transaction transaction, SessionKey key)
    {
        var entry = transaction.Calls.EntryOf(await transaction.Calls.ReadAsync(key), key);
        using var value = entry?.Value;
        return entry is { Kind: var kind }
            && transaction.Recognizer.Recognize(key, ValueView.Of(kind, kind.IsPaged() ? default : value!.ToMemory()))
                is not null;
    }
}
