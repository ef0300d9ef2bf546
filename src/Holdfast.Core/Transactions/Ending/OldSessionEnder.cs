using Holdfast.Observing;
using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Transactions.Logouts;
using Holdfast.Users;

namespace Holdfast.Transactions.Ending;

/// <summary>Ends each session that is not known to have begun at a given time or later. It needs no listing, but a store with stamps.</summary>
/// <remarks>
/// It walks a database twice. The first walk stores an <see cref="EndedList"/>, so that no page can save those sessions again. The second
/// one deletes them. Each method throws a <see cref="StoreFailedException"/> if the storage fails.
/// </remarks>
public sealed class OldSessionEnder(UserIndex index, long beforeMs, CancellationToken cancellationToken)
{
    private const int EntriesPerPage = 1000;
    private const int SessionsPerCommit = 50;

    private readonly RecordStore _records = new(index.Store);

    private IKeyListing Listing => index.Store.Capabilities.Listing!;

    /// <summary>Returns the number of those sessions.</summary>
    /// <param name="ends">False only to count them.</param>
    public async Task<long> RunAsync(int database, bool ends)
    {
        if (ends)
        {
            await StopSavesAsync(database);
        }

        var (cursor, count) = (0L, 0L);
        do
        {
            var page = await Listing.ListAsync(database, cursor, EntriesPerPage, cancellationToken);
            page.Result.ThrowIfFailed();
            foreach (var some in (await ChooseAsync(page.Heads ?? [])).Chunk(SessionsPerCommit))
            {
                await (ends ? DeleteAsync([.. some.Select(head => StoredName.KeyOf(database, head.Name))]) : Task.CompletedTask);
                count += some.Length;
            }

            cursor = page.Cursor;
        } while (cursor != 0);

        return count;
    }

    /// <summary>Lets <c>holdfast sessions why</c> name this as the cause. Call it before the first session ends.</summary>
    public Task NoteInIndexAsync() =>
        _records.UpdateAsync<bool>(
            IndexHead.Key,
            stored =>
                stored.Bytes is not null && IndexHead.Decode(stored.Bytes) is { } head
                    ? (true, stored.Replace((head with { BulkEnd = new(_records.NowMs, beforeMs) }).Encode(), endsAtMs: 0))
                    : (false, null),
            cancellationToken
        );

    private async Task StopSavesAsync(int database)
    {
        var final = index.Tombstones.Final;
        if (!final.IsOn || await EndedList.WriteAsync(index.Store, Listing, database, final.Ttl, ChooseAsync) is not { } list)
        {
            return;
        }

        Change put;
        do
        {
            put = (await EndedLists.ReadAsync(key => new(_records.ReadAsync(key, cancellationToken)))).Add(
                [list],
                _records.NowMs
            );
        } while (!await _records.TryCommitAsync([put], cancellationToken));
    }

    /// <summary>Only the index knows when a session has begun, and it has no guests.</summary>
    private async Task<IEnumerable<StoredHead>> ChooseAsync(IReadOnlyList<StoredHead> heads)
    {
        List<StoredHead> old = [];
        foreach (var some in heads.Where(head => head.IsSession || head.Header.Owners is not null).Chunk(SessionsPerCommit))
        {
            List<SessionKey> keys = [.. some.SelectMany(RecordKeysOf).Distinct()];
            var stored = keys is [] ? [] : await _records.ReadAsync(keys, cancellationToken);
            var newRows = keys.ConvertAll(key => FindNewRows(stored[keys.IndexOf(key)].Bytes));
            old.AddRange(
                some.Where(head =>
                    head.Header.Owners is null
                    || !Array.TrueForAll(RecordKeysOf(head), key =>
                        newRows[keys.IndexOf(key)].Exists(row => row.Name.SequenceEqual(head.Name))
                    )
                )
            );
        }

        return old;
    }

    private static SessionKey[] RecordKeysOf(StoredHead head) =>
        Array.ConvertAll(head.Header.Owners?.Owners ?? [], UserRecord.KeyOf);

    /// <summary>Only the last row of an id can be live.</summary>
    private List<IndexedSession> FindNewRows(byte[]? stored) =>
        stored is not null && UserRecord.Decode(stored) is { } record
            ?
            [
                .. record
                    .Rows.Except(SessionAge.FindOlder(record.Rows, beforeMs, _records.NowMs))
                    .Where(row => record.LastRowOf(row.Digest) == row),
            ]
            : [];

    /// <summary>The records keep the alarm quiet. A full disk has no room for them, and must not stop the deletes.</summary>
    private async Task DeleteAsync(SessionKey[] names)
    {
        var deletes = Array.ConvertAll(names, name => new Change(ChangeKind.Delete, name));
        KeyRecord record = new(RecordKind.Deleted, _records.NowMs) { By = Origins.OperatorByChoice, Keys = 1 };
        var result = await _records.CommitAsync(
            [.. deletes, .. Array.ConvertAll(names, name => index.History.PutOf(name, record))],
            cancellationToken
        );
        (
            result.Status == StoreStatus.OutOfSpace ? await _records.CommitAsync(deletes, cancellationToken) : result
        ).ThrowIfFailed();
    }
}
