using System.Text;
using Holdfast.Cli;
using Holdfast.Configuration;
using Holdfast.Engines.Embedded;
using Holdfast.Engines.Embedded.Backup;
using Holdfast.Hosting;
using Holdfast.Tests.Redis;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Tests.Engines;

/// <summary>What the section <c>backup</c> does to a real server and a real store.</summary>
public sealed class BackupSettingsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_server_makes_a_backup_that_can_be_restored()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Backup.Path = _folder.Combine("backups"));

        await Eventually.TrueAsync(
            () => server.Log.Contains("The scheduled backup is complete", StringComparison.Ordinal),
            "a backup"
        );

        var backup = Assert.Single(Directory.GetDirectories(_folder.Combine("backups")));
        await StoreBackup.RestoreAsync(backup, new() { Path = _folder.Combine("restored") }, CancellationToken.None);
        var metrics = await server.AdminAsync("/metrics");
        Assert.Matches(@"\nholdfast_embedded_backup_age_seconds\S* \d", metrics);
        Assert.Matches(@"\nholdfast_embedded_backup_interval_seconds\S* 86400\b", metrics);
        Assert.Matches(@"\nholdfast_embedded_backup_failing\S* 0\b", metrics);
        Assert.Contains("lastBackup", await ReadStatusAsync(server), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failure_is_in_the_log_the_status_and_the_metric()
    {
        var file = _folder.Write("file", "mine");
        var message = $"The scheduled backup to {file} failed";
        await using var server = await EmbeddedServer.StartAsync(options => options.Backup.Path = file);

        await Eventually.TrueAsync(() => server.Log.Contains(message, StringComparison.Ordinal), "the failure");

        Assert.Contains(message, await ReadStatusAsync(server), StringComparison.Ordinal);
        Assert.Matches(@"\nholdfast_embedded_backup_failing\S* 1\b", await server.AdminAsync("/metrics"));
    }

    [Fact]
    public async Task During_a_backup_another_one_is_refused_and_the_schedule_waits()
    {
        EmbeddedStoreOptions options = new() { Path = _folder.Combine("data"), MinFreeBytes = 0 };
        await using var store = EmbeddedSessionStore.Open(
            options,
            TimeProvider.System,
            NullLogger<EmbeddedSessionStore>.Instance
        );
        EmbeddedBackups backups = new(store, TimeProvider.System, NullLogger.Instance);
        Task<bool>? refused = null;
        Task? scheduled = null;
        var hasOverlapped = false;

        var isMade = await backups.TryBackUpAsync(
            _folder.Combine("first"),
            _ =>
            {
                refused ??= backups.TryBackUpAsync(_folder.Combine("second"), _ => { }, CancellationToken.None);
                scheduled ??= backups.BackUpInTurnAsync(_folder.Combine("scheduled"), CancellationToken.None);
                hasOverlapped |= Directory.Exists(_folder.Combine("scheduled"));
            },
            CancellationToken.None
        );
        await scheduled!.WithinLimitAsync();

        Assert.Equal((true, false, false), (isMade, await refused!, hasOverlapped));
        Assert.True(File.Exists(_folder.Combine("scheduled/BACKUP")));
    }

    [Theory]
    [InlineData(
        "backup.path: /b\npostgres.url: postgres://db/sessions",
        "no backups are made, because sessions are in PostgreSQL.*pg_dump"
    )]
    [InlineData("backup.path: /b\ncassandra: {local_dc: a}", "no backups are made, because sessions are in Cassandra.*own tools")]
    [InlineData("backup.keep: 3", "backup: has no effect, because backup.path is not set")]
    public void A_schedule_that_makes_no_backups_is_a_warning(string yaml, string warning) =>
        Assert.Matches($"^f.yaml:1: .*{warning}", Assert.Single(ConfigCommand.FindWarnings(Load(yaml))));

    [Theory]
    [InlineData("data/backups", 1)]
    [InlineData("data", 1)]
    [InlineData("file", 1)]
    [InlineData("data-backups", 0)]
    public void The_check_refuses_a_file_and_the_data_folder(string path, int errors)
    {
        _folder.Write("file", "");
        var configuration = Load($"backup.path: {_folder.Combine(path)}\nstorage.embedded.path: {_folder.Combine("data")}");

        Assert.Empty(ConfigCommand.FindWarnings(configuration));
        Assert.Equal(
            errors,
            StartFiles.Check(configuration, EngineChoice.For(configuration.Options, TimeProvider.System)).Count()
        );
    }

    [Theory]
    [InlineData("at: 25:00", "a time of day")]
    [InlineData("at: 02:30 Mars/Olympus", "no such time zone")]
    [InlineData("at: 02:30\nbackup.interval: 7h", "whole days or divide a day")]
    public void A_time_of_day_that_cannot_be_kept_is_an_error(string yaml, string error) =>
        Assert.Contains(error, Assert.Single(Load($"backup.path: /b\nbackup.{yaml}").Errors), StringComparison.Ordinal);

    private static async Task<string> ReadStatusAsync(EmbeddedServer server)
    {
        using HttpClient client = new();
        return await client.GetStringAsync(new Uri(server.Server.AdminAddress!, "/admin/status"));
    }

    private static LoadedConfiguration Load(string yaml) =>
        ConfigurationLoader.Load(
            "f.yaml",
            () => new MemoryStream(Encoding.UTF8.GetBytes(yaml)),
            new Dictionary<string, string>()
        );
}
