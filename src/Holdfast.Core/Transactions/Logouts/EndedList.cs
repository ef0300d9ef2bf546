using System.Buffers.Binary;
using System.Security.Cryptography;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Transactions.Logouts;

/// <summary>The keys that one <c>sessions end-all</c> or <c>sessions end --before</c> has removed from one database. It stands for a final tombstone of each.</summary>
/// <remarks>
/// The store knows only hashes of the keys, so no tombstone can be written under a key's own name. The list has the first eight bytes of
/// each hash, in ascending order and big-endian. It is stored in pages, and this record says where each page begins.
/// </remarks>
/// <param name="Id">Random. It names the pages.</param>
/// <param name="AtMs">When the keys were removed.</param>
public sealed record EndedList(long Id, int Database, long AtMs, long EndsAtMs, ulong[] PageStarts)
{
    private const int KeysPerPage = 1024;
    private const int KeysPerCall = 8 * KeysPerPage;

    /// <summary>Walks a database, and stores the pages. Returns null if it is empty, or if its store cannot tell the hashes.</summary>
    /// <param name="choose">Returns those of some entries that belong on the list, in their order. Null for all.</param>
    /// <exception cref="StoreFailedException">The storage has failed, or is full.</exception>
    public static async Task<EndedList?> WriteAsync(
        IEntryStore store,
        IKeyListing listing,
        int database,
        TimeSpan ttl,
        Func<IReadOnlyList<StoredHead>, Task<IEnumerable<StoredHead>>>? choose = null
    )
    {
        var id = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
        EndedList list = new(id, database, AtMs: 0, store.NowMs + (long)ttl.TotalMilliseconds, []);
        List<ulong> starts = [];
        var cursor = 0L;
        do
        {
            var listed = await listing.ListAsync(database, cursor, KeysPerCall, CancellationToken.None);
            listed.Result.ThrowIfFailed();
            List<Change> puts = [];
            foreach (
                var page in (choose is null ? listed.Heads ?? [] : await choose(listed.Heads ?? []))
                    .Select(head => head.Hash)
                    .Chunk(KeysPerPage)
            )
            {
                puts.Add(OwnRecord.Put(list.KeyOfPage(starts.Count), Encode(page), list.EndsAtMs));
                starts.Add(page[0]);
            }

            if (puts.Count > 0)
            {
                (await new RecordStore(store).CommitAsync([.. puts], CancellationToken.None)).ThrowIfFailed();
            }

            cursor = listed.Heads is null ? 0 : listed.Cursor;
        } while (cursor != 0);

        return starts.Count == 0 ? null : list with { PageStarts = [.. starts] };
    }

    public static EndedList Read(BinaryReader stored) =>
        new(
            stored.ReadInt64(),
            stored.ReadInt32(),
            stored.ReadInt64(),
            stored.ReadInt64(),
            [.. Enumerable.Range(0, stored.ReadInt32()).Select(_ => stored.ReadUInt64())]
        );

    public static bool IsOn(ReadOnlySpan<byte> page, ulong hash)
    {
        for (; page.Length >= sizeof(ulong); page = page[sizeof(ulong)..])
        {
            if (BinaryPrimitives.ReadUInt64BigEndian(page) == hash)
            {
                return true;
            }
        }

        return false;
    }

    public void Write(BinaryWriter stored)
    {
        stored.Write(Id);
        stored.Write(Database);
        stored.Write(AtMs);
        stored.Write(EndsAtMs);
        stored.Write(PageStarts.Length);
        Array.ForEach(PageStarts, stored.Write);
    }

    /// <summary>Returns the key of the only page that can have a hash.</summary>
    public SessionKey PageFor(ulong hash) =>
        KeyOfPage(Array.BinarySearch(PageStarts, hash) is var place && place >= 0 ? place : Math.Max(~place - 1, 0));

    private static byte[] Encode(ulong[] hashes)
    {
        var page = new byte[hashes.Length * sizeof(ulong)];
        foreach (var (index, hash) in hashes.Index())
        {
            BinaryPrimitives.WriteUInt64BigEndian(page.AsSpan(index * sizeof(ulong)), hash);
        }

        return page;
    }

    private SessionKey KeyOfPage(int number) => RecordFamilies.EndedKeys.KeyOf(FormattableString.Invariant($"{Id:x16}/{number}"));
}
