using Holdfast.Move.Old;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Move.Remote;

internal sealed class RemoteSet(RemoteEntry entry) : RemoteNames<SetValue>(entry, "SCARD", "SSCAN", "SREM"), ISetValue
{
    protected override OldStep ReadOfAll => Entry.Read("SMEMBERS");

    public ValueTask<int> AddAsync(IEnumerable<ReadOnlyMemory<byte>> members) =>
        PutAsync("SADD", [.. RowsOf([.. members])], row => [row.Key.ToArray()]);

    public async ValueTask<ReadOnlyMemory<byte>[]> DrawAsync(long count) => (await SampleAsync("SRANDMEMBER", count)).Draw(count);

    protected override OldStep ReadOf(byte[] name) => Entry.Read("SISMEMBER", name);

    protected override Row? RowOf(ReadOnlyMemory<byte> name, List<ReadOnlyMemory<byte>> reply) =>
        NumberOf(reply[0]) == 1 ? new(name, Value: default) : null;

    protected override IEnumerable<Row> RowsOf(List<ReadOnlyMemory<byte>> items) =>
        items.Select(member => new Row(member, Value: default));

    protected override SetValue PartOf(IEnumerable<Row> rows) => SetValue.Of(rows.Select(row => row.Key), Entry.Transaction);
}
