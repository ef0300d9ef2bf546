using Holdfast.Engines.Embedded.Backup;
using Holdfast.Engines.Embedded.Tests;
using Holdfast.Tests.Access;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>What a backup script for Redis sends.</summary>
public sealed class BackupCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task When_LASTSAVE_has_changed_the_newest_backup_has_the_earlier_writes()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Backup.Path = _folder.Path);
        await using var client = await server.ConnectAsync();
        await UntilAsync(client, "rdb_saves:1");

        var replies = await client.PipelineAsync("SET a 1", "LASTSAVE", "BGSAVE SCHEDULE", "BGSAVE NOW", "CONFIG GET dir");
        await Eventually.TrueAsync(async () => (await client.PipelineAsync("LASTSAVE"))[0] != replies[1], "the backup");

        Assert.Equal(("+Background saving started", "-ERR syntax error"), (replies[2], replies[3]));
        Assert.Contains(_folder.Path, replies[4]);
        Assert.Contains(
            $"rdb_bgsave_in_progress:0\r\nrdb_last_save_time{await client.AskAsync("LASTSAVE")}rdb_last_bgsave_status:ok",
            await client.AskAsync("INFO")
        );
        using DataFolder restored = new();
        await StoreBackup.RestoreAsync(Directory.GetDirectories(_folder.Path).Max()!, restored.Options, CancellationToken.None);
        await using var store = restored.Open();
        Assert.Equal("1", await store.Get("a"));
    }

    [Fact]
    public async Task A_failure_shows_in_INFO_and_leaves_LASTSAVE_until_a_backup_succeeds()
    {
        var obstacle = _folder.Write("file", "");
        await using var server = await EmbeddedServer.StartAsync(options => options.Backup.Path = obstacle);
        await using var client = await server.ConnectAsync();

        await UntilAsync(client, "rdb_last_bgsave_status:err");
        Assert.Equal(":0\r\n", await client.AskAsync("LASTSAVE"));
        File.Delete(obstacle);
        await client.AskAsync("BGSAVE");
        await UntilAsync(client, "rdb_last_bgsave_status:ok");
    }

    [Theory]
    [InlineData("bgsave")]
    [InlineData("LASTSAVE")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Without_a_folder_the_client_and_the_operator_learn_the_remedy(string command)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        Assert.Matches("^-ERR .*backup.path.*'holdfast backup'.*docs/storage/embedded.md", await client.AskAsync(command));
        Assert.Contains("no backup is made", await server.ReadStatusAsync());
    }

    [Fact]
    public async Task A_caller_who_may_not_flush_cannot_displace_backups()
    {
        using Callers callers = new(("site", "read,write,delete", []));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options).Backup.Path = _folder.Path);
        await using var client = await server.ConnectAsync();

        Assert.StartsWith("-NOPERM", (await client.PipelineAsync("AUTH site-token", "BGSAVE"))[1]);
    }

    private static Task UntilAsync(RedisSocket client, string line) =>
        Eventually.TrueAsync(
            async () => (await client.AskAsync("INFO", "persistence")).Contains(line, StringComparison.Ordinal),
            line
        );
}
