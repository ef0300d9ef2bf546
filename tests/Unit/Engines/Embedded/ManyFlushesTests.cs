using Holdfast.Storage.Contract;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests;

/// <summary>Test suites flush their database before each test. A read must not pay for all earlier flushes.</summary>
public sealed class ManyFlushesTests
{
    [Fact]
    public async Task Flushes_do_not_pile_up_in_RocksDB()
    {
        using DataFolder folder = new();
        await using var store = folder.Open();

        for (var round = 0; round < 40; round++)
        {
            await store.Commit([.. Enumerable.Range(0, 16).Select(Flush)]);
        }

        await store.MergeAsync();

        Assert.InRange(store.Property("rocksdb.live-sst-files-size"), 0, 50_000);
    }
}
