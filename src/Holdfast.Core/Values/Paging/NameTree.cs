using System.Buffers.Binary;
using System.Security.Cryptography;
using Holdfast.Storage.Sealing;

namespace Holdfast.Values.Paging;

/// <summary>Names with values: the fields of a hash, or the members of a set or sorted set. The key of a returned row is its name.</summary>
/// <remarks>
/// The tree sorts by the start of each name's SHA-512. That number is the cursor of a scan, so no edit can move a name past a cursor, and
/// no client can choose many names with one cursor.
/// <para>
/// Names are spread over all pages, so a command with a thousand names in a far larger collection rewrites a thousand pages.
/// </para>
/// </remarks>
internal sealed class NameTree(PageTree tree)
{
    /// <summary>JavaScript and Lua clients hold a cursor in a double.</summary>
    public const int CursorBytes = 6;

    private const int UnusedBits = 8 * (sizeof(long) - CursorBytes);

    public int Count => tree.Count;

    /// <summary>Turns a row of the tree into a row with a name.</summary>
    public static Row Named(Row row) => row with { Key = row.Key[CursorBytes..] };

    /// <summary>The reverse of <see cref="Named"/>.</summary>
    public static Row Keyed(Row named) => named with { Key = KeyOf(named.Key) };

    /// <summary>Returns the rows that the tree would have for some items, in the order of the tree.</summary>
    public static IEnumerable<Row> Sort<T>(IEnumerable<T> items, int count, Func<T, Row> named)
    {
        var (cursors, sorted) = (new long[count], new T[count]);
        foreach (var (index, item) in items.Index())
        {
            (cursors[index], sorted[index]) = (CursorOf(Keyed(named(item))), item);
        }

        Array.Sort(cursors, sorted);
        return sorted.Select(item => Keyed(named(item)));
    }

    /// <summary>Returns the rows of those names that exist.</summary>
    public async ValueTask<List<Row>> FindAsync(IEnumerable<ReadOnlyMemory<byte>> names)
    {
        var keys = names.Select(KeyOf).ToList();
        await tree.PrefetchAsync(keys);
        List<Row> found = [];
        foreach (var key in keys)
        {
            if (await tree.FindAsync(key) is { } row)
            {
                found.Add(Named(row));
            }
        }

        return found;
    }

    /// <summary>Returns the value that each row has replaced, or null.</summary>
    public async ValueTask<List<ReadOnlyMemory<byte>?>> PutAsync(IEnumerable<Row> named)
    {
        var rows = named.Select(Keyed).ToList();
        await tree.PrefetchAsync(rows.ConvertAll(row => row.Key));
        List<ReadOnlyMemory<byte>?> replaced = [];
        foreach (var row in rows)
        {
            replaced.Add((await tree.PutAsync(row))?.Value);
        }

        return replaced;
    }

    /// <summary>Returns the removed rows.</summary>
    public async ValueTask<List<Row>> RemoveAsync(IEnumerable<ReadOnlyMemory<byte>> names) =>
        (await tree.RemoveAsync(names.Select(KeyOf).ToList())).ConvertAll(Named);

    /// <summary>Returns about so many rows, and the next cursor, which is 0 after the last row.</summary>
    /// <param name="count">At least 1.</param>
    public async ValueTask<(List<Row> Rows, long Cursor)> ScanAsync(long cursor, int count)
    {
        var start = await RankOfAsync(cursor);
        var next =
            count < Count - start ? CursorOf((await tree.ReadAsync(new Ranks(start + count - 1, 1)))[0]) + 1 : long.MaxValue;
        var end = await RankOfAsync(next);
        return ((await tree.ReadAsync(new Ranks(start, end - start))).ConvertAll(Named), end < Count ? next : 0);
    }

    private static ReadOnlyMemory<byte> KeyOf(ReadOnlyMemory<byte> name)
    {
        Span<byte> digest = stackalloc byte[SHA512.HashSizeInBytes];
        Cipher.Fastest.Hash(name.Span, digest);
        return (byte[])[.. digest[..CursorBytes], .. name.Span];
    }

    private static long CursorOf(Row row) => BinaryPrimitives.ReadInt64BigEndian([0, 0, .. row.Key.Span[..CursorBytes]]);

    private async ValueTask<int> RankOfAsync(long cursor)
    {
        var key = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(key, cursor << UnusedBits);
        return long.LeadingZeroCount(cursor) < UnusedBits ? Count : await tree.CountBelowAsync(key.AsMemory(0, CursorBytes));
    }
}
