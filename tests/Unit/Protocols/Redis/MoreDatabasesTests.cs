using Holdfast.Engines.Embedded.Backup;
using Holdfast.Engines.Embedded.Tests;
using Holdfast.Storage.Contract;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Tests.Redis;

/// <summary>The setting <c>redis.databases</c>.</summary>
public sealed class MoreDatabasesTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Clients_select_count_and_flush_all_databases_of_the_setting()
    {
        await using var server = await StartAsync(1024);
        await using var client = await server.ConnectAsync();
        Assert.Contains("out of range", await client.AskAsync("SELECT", "1024"));
        await client.AskAsync("SELECT", "1023");
        await client.AskAsync("SET", "name", "value");

        Assert.Contains("1024", await client.AskAsync("CONFIG", "GET", "databases"));
        Assert.Contains("db1023:keys=1,", await client.AskAsync("INFO", "keyspace"));
        Assert.Equal("*1\r\n$4\r\nname\r\n", await client.AskAsync("KEYS", "*"));
        Assert.Equal("+OK\r\n", await client.AskAsync("FLUSHALL"));
        Assert.Equal("$-1\r\n", await client.AskAsync("GET", "name"));
    }

    [Fact]
    public async Task The_status_names_the_sessions_that_a_lower_number_hides()
    {
        await using (var store = _folder.Open())
        {
            await store.Commit(Put(Key("a", 40), "v"));
        }

        await using var server = await StartAsync(16);

        await Eventually.TrueAsync(async () => (await server.ReadStatusAsync()).Contains("Set it to 41 or more"), "the warning");
    }

    [Fact]
    public async Task An_entry_of_a_high_database_survives_a_restore()
    {
        using DataFolder other = new();
        var backup = Path.Combine(other.Path, "backup");
        await using var store = _folder.Open();
        await store.Commit(Flush(16), new(Storage.ChangeKind.Delete, Key("a", 17)), Put(Key("a", 15), "v"));
        await store.Commit(Put(Key("a", 16), "high"));

        await store.BackupAsync(backup, _ => { }, default);
        await StoreBackup.RestoreAsync(backup, other.Options, default);
        await using var restored = other.Open();
        Assert.Equal("high", await restored.Text(Key("a", 16)));
    }

    private Task<EmbeddedServer> StartAsync(int databases) =>
        EmbeddedServer.StartAsync(options =>
            (options.Storage.Embedded.Path, options.Redis.DatabaseCount) = (_folder.Data, databases)
        );
}
