using Holdfast.Move.Old;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Move.Remote;

internal sealed class RemoteHash(RemoteEntry entry) : RemoteNames<HashValue>(entry, "HLEN", "HSCAN", "HDEL"), IHashValue
{
    protected override OldStep ReadOfAll => Entry.Read("HGETALL");

    public ValueTask<int> SetAsync(IReadOnlyList<ReadOnlyMemory<byte>> items) =>
        PutAsync("HSET", [.. RowsOf([.. items])], row => [row.Key.ToArray(), row.Value.ToArray()]);

    public async ValueTask<(ReadOnlyMemory<byte> Field, ReadOnlyMemory<byte> Value)[]> DrawAsync(long count) =>
        (await SampleAsync("HRANDFIELD", count)).Draw(count);

    protected override OldStep ReadOf(byte[] name) => Entry.Read("HGET", name);

    protected override HashValue PartOf(IEnumerable<Row> rows) =>
        HashValue.Of([.. rows.SelectMany(row => new[] { row.Key, row.Value })], Entry.Transaction);
}
