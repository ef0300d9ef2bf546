using Holdfast.Engines.Embedded.RocksDb;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.RocksDb;

/// <summary>RocksDB accepts some options and ignores or changes them.</summary>
public sealed class SettingsTests
{
    [Fact]
    public async Task RocksDB_reports_each_option_as_it_was_given()
    {
        using DataFolder folder = new();
        await using var store = folder.Open();

        var reported = File.ReadAllLines(Directory.GetFiles(folder.Database, "OPTIONS-*").Max()!).Select(line => line.Trim());
        var given = RocksDatabaseSettings
            .List(folder.Database, create: true, compact: true, hasOwnLog: false)
            .SelectMany(option => option.Split('{', ';', '}'))
            .Where(option => option.Length > 0 && !option.EndsWith('='));

        Assert.Empty(given.Except(reported));
    }

    [Fact]
    public async Task No_block_of_a_table_file_is_cached_and_RocksDB_writes_no_log()
    {
        using DataFolder folder = new();
        await using (var filled = folder.Open())
        {
            await filled.Set("key", new string('x', 100_000));
            await filled.MergeAsync();
            Assert.InRange(new DirectoryInfo(folder.Database).GetFiles("*.log").Sum(log => log.Length), 0, 100);
        }

        await using var store = folder.Open();
        Assert.NotNull(await store.Get("key"));

        Assert.Equal(0, store.Property("rocksdb.block-cache-usage"));
    }
}
