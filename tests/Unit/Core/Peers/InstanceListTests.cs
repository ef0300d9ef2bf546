using Holdfast.Peers;
using Holdfast.Storage;
using Holdfast.Tests.Http;
using Xunit;

namespace Holdfast.Tests.Peers;

public sealed class InstanceListTests
{
    private const long Now = 1_000_000_000;

    [Fact]
    public void A_current_row_needs_no_write() =>
        Assert.Null(InstanceList.Renew([Row("own", "a", ageMs: 29_000)], Row("own", "a"), isFirst: false, Now));

    [Fact]
    public void A_new_process_replaces_its_predecessor_and_forgets_instances_that_are_long_gone()
    {
        List<InstanceRow> rows = [Row("crashed", "a"), Row("peer", "b", ageMs: 120_000), Row("gone", "c", ageMs: 600_000)];

        var renewed = InstanceList.Renew(rows, Row("own", "a"), isFirst: true, Now)!;

        Assert.Equal(["own", "peer"], renewed.Select(row => row.Id));
        Assert.Equal([false, true], renewed.Select(row => InstanceList.IsOutdated(row, Now)));
    }

    [Fact]
    public void A_running_process_drops_a_predecessor_that_a_restore_has_brought_back_but_not_a_successor()
    {
        var own = Row("own", "a") with { Started = DateTimeOffset.UnixEpoch };
        List<InstanceRow> rows = [Row("earlier", "a"), Row("later", "a") with { Started = own.Started.AddDays(1) }];

        Assert.Equal(["own", "later"], InstanceList.Renew(rows, own, isFirst: false, Now)!.Select(row => row.Id));
    }

    [Fact]
    public void The_list_has_a_limit_and_keeps_the_rows_that_were_renewed_last()
    {
        List<InstanceRow> rows = [.. Enumerable.Range(0, 300).Reverse().Select(age => Row($"{age}", $"{age}", age))];

        var renewed = InstanceList.Renew(rows, Row("own", "a"), isFirst: true, Now)!;

        Assert.Equal((InstanceList.MaxRows, "own", "254"), (renewed.Count, renewed[0].Id, renewed[^1].Id));
    }

    [Theory]
    [InlineData("not JSON")]
    [InlineData("[{}]")]
    [InlineData("[null]")]
    public async Task A_damaged_list_is_written_anew(string damaged)
    {
        await using MemoryStore memory = new(TimeProvider.System);
        await memory.SetAsync(RecordFamilies.Instances.Key, new(System.Text.Encoding.UTF8.GetBytes(damaged)), default, default);
        InstanceList list = new(memory);

        await list.UpdateAsync(rows => InstanceList.Renew(rows, Row("own", "a"), isFirst: true, Now), default);

        Assert.Equal("own", Assert.Single((await list.UpdateAsync(_ => null, default))!).Id);
    }

    private static InstanceRow Row(string id, string machine, long ageMs = 0) =>
        new(id, machine, "0.0.0.0:8080", [new("http://10.0.0.1:8080")], "0.4.0", default, new Dictionary<string, string>())
        {
            NotedMs = Now - ageMs,
        };
}
