using System.Security.Cryptography;
using Holdfast.Move.Old;
using Holdfast.Values;
using Holdfast.Values.Paging;
using StackExchange.Redis;

namespace Holdfast.Move.Remote;

/// <summary>A remote hash, set or sorted set. A row has a name, and its value, its score or nothing.</summary>
internal abstract class RemoteNames<TPart>(RemoteEntry entry, string counter, string scanner, string remover)
    : RemoteCollection(entry, counter),
        INamedItems<TPart>
    where TPart : CollectionValue
{
    /// <summary>What the other store has for each name that was looked up; null for nothing.</summary>
    private readonly Dictionary<ReadOnlyMemory<byte>, Row?> _stored = new(BytesComparer.Instance);

    /// <summary>What the edits have made of some of those names.</summary>
    private readonly Dictionary<ReadOnlyMemory<byte>, Row?> _edited = new(BytesComparer.Instance);

    protected abstract OldStep ReadOfAll { get; }

    private IEnumerable<Row> NewRows => _edited.Values.OfType<Row>().Where(row => _stored[row.Key] is null);

    public async ValueTask<TPart> SelectAsync(IEnumerable<ReadOnlyMemory<byte>> names) =>
        PartOf((await LookUpAsync(names)).Select(Find).OfType<Row>());

    public async ValueTask<TPart> SelectAllAsync(int spareBytes)
    {
        Entry.Transaction.DemandRoom(TotalSize + ((long)Entry.StoredCount * spareBytes));
        return PartOf(WithEdits((await Entry.AskAsync([ReadOfAll], Entry.StoredCount))[0].Items).Concat(NewRows));
    }

    public async ValueTask<(TPart Part, long Cursor)> ScanAsync(long cursor, int count)
    {
        var scan = Entry.Read(scanner, cursor >= ForeignCursorBit ? cursor - ForeignCursorBit : 0, "COUNT", count);
        var items = (await Entry.AskAsync([scan], Math.Min(count, Entry.StoredCount), isChecked: false))[0].Items;
        var (rows, next) = (WithEdits(items[..^1]), Integers.Parse(items[^1].Span)!.Value);
        return next == 0 ? (PartOf(rows.Concat(NewRows)), 0) : (PartOf(rows), next + ForeignCursorBit);
    }

    public async ValueTask<int> RemoveAsync(IEnumerable<ReadOnlyMemory<byte>> names)
    {
        var removed = (await LookUpAsync(names)).FindAll(name => Find(name) is not null);
        removed.ForEach(name => Change(name, row: null));
        Entry.Edit(remover, removed.Select(name => (RedisValue)name.ToArray()));
        return removed.Count;
    }

    public sealed override async ValueTask<PackedValue> CopyAsync() => await SelectAllAsync(spareBytes: 0);

    protected abstract OldStep ReadOf(byte[] name);

    /// <summary>Interprets the reply to <see cref="ReadOf"/>.</summary>
    protected virtual Row? RowOf(ReadOnlyMemory<byte> name, List<ReadOnlyMemory<byte>> reply) =>
        reply is [var value] ? new(name, value) : null;

    protected virtual IEnumerable<Row> RowsOf(List<ReadOnlyMemory<byte>> items) =>
        items.Chunk(2).Select(pair => new Row(pair[0], pair[1]));

    protected abstract TPart PartOf(IEnumerable<Row> rows);

    protected virtual void NoteEdit(ReadOnlyMemory<byte> name, Row? stored, Row? edited) { }

    /// <summary>Spares the look-up of rows that a checked read has returned.</summary>
    protected void Remember(List<ReadOnlyMemory<byte>> items)
    {
        foreach (var row in RowsOf(items))
        {
            _stored.TryAdd(row.Key, row);
        }
    }

    /// <summary>Returns the number of new names.</summary>
    /// <param name="arguments">Those of the command for one row.</param>
    protected async ValueTask<int> PutAsync(string command, List<Row> rows, Func<Row, RedisValue[]> arguments)
    {
        await LookUpAsync(rows.Select(row => row.Key));
        var before = Growth;
        rows.ForEach(row => Change(row.Key, row));
        Entry.Edit(command, rows.SelectMany(arguments));
        return Growth - before;
    }

    /// <summary>Returns a random part from which so many items can be drawn.</summary>
    /// <param name="command">Returns different random names.</param>
    protected async ValueTask<TPart> SampleAsync(string command, long count)
    {
        var wanted = Math.Min(Math.Abs(count), int.MaxValue) + _edited.Count;
        var names = (await Entry.AskAsync([Entry.Read(command, wanted)], Math.Min(wanted, Entry.StoredCount), isChecked: false))[
            0
        ].Items;
        var added = NewRows.Where(_ => RandomNumberGenerator.GetInt32(Entry.StoredCount) < names.Count).ToList();
        if (names.Count < wanted)
        {
            return await SelectAllAsync(spareBytes: 0);
        }

        var sample = await SelectAsync([.. names, .. added.Select(row => row.Key)]);
        return names.Exists(name => _stored[name] is null) ? throw Entry.EndInConflict() : sample;
    }

    private Row? Find(ReadOnlyMemory<byte> name) => _edited.TryGetValue(name, out var row) ? row : _stored[name];

    private IEnumerable<Row> WithEdits(List<ReadOnlyMemory<byte>> items) =>
        RowsOf(items).Select(row => _edited.GetValueOrDefault(row.Key, row)).OfType<Row>();

    private void Change(ReadOnlyMemory<byte> name, Row? row)
    {
        Growth += (row is null ? 0 : 1) - (Find(name) is null ? 0 : 1);
        NoteEdit(name, _stored[name], _edited[name] = row);
    }

    /// <summary>Returns each name once.</summary>
    private async ValueTask<List<ReadOnlyMemory<byte>>> LookUpAsync(IEnumerable<ReadOnlyMemory<byte>> names)
    {
        var all = names.Distinct(BytesComparer.Instance).ToList();
        if (all.FindAll(name => !_stored.ContainsKey(name)) is [_, ..] unknown)
        {
            foreach (
                var (name, reply) in unknown.Zip(
                    await Entry.AskAsync(unknown.ConvertAll(name => ReadOf(name.ToArray())), unknown.Count)
                )
            )
            {
                _stored[name] = RowOf(name, reply.Items);
            }
        }

        return all;
    }
}
