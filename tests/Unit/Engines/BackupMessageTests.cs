using Holdfast.Engines.Embedded.Backup;
using Holdfast.Engines.Embedded.Tests;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using EmbeddedBackups = Holdfast.Engines.Embedded.EmbeddedBackups;

namespace Holdfast.Tests.Engines;

/// <summary>What backups and restores tell the operator.</summary>
public sealed class BackupMessageTests : IDisposable
{
    private readonly DataFolder _folder = new();
    private readonly DataFolder _restored = new();
    private readonly FakeTimeProvider _time = new();

    public void Dispose()
    {
        _folder.Dispose();
        _restored.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task After_a_restore_the_last_backup_is_the_restored_one_until_the_next(int count)
    {
        await BackUpDailyAsync([.. Enumerable.Range(1, count).Select(number => PathOf($"{number}"))]);
        var made = _time.GetUtcNow();
        _time.Advance(TimeSpan.FromHours(1));

        await StoreBackup.RestoreAsync(PathOf($"{count}"), _restored.Options, CancellationToken.None);

        await using var store = _restored.Open(_time);
        EmbeddedBackups backups = new(store, _time, NullLogger.Instance);
        Assert.Equal(made, await backups.ReadLastAsync(CancellationToken.None));
        await backups.BackUpInTurnAsync(PathOf("next"), CancellationToken.None);
        Assert.Equal(_time.GetUtcNow(), await backups.ReadLastAsync(CancellationToken.None));
    }

    [Fact]
    public void A_copied_backup_of_an_old_release_has_the_time_of_its_name_or_else_of_its_manifest()
    {
        var (made, copied) = (_time.Start, _time.Start.AddDays(30));
        var (scheduled, manual) = (new BackupSeries(PathOf("backups"), _folder.Data).PathOf(made), PathOf("before-upgrade"));
        foreach (var backup in new[] { scheduled, manual })
        {
            var manifest = Path.Combine(Directory.CreateDirectory(backup).FullName, "BACKUP");
            File.WriteAllText(manifest, "");
            File.SetLastWriteTimeUtc(manifest, copied.UtcDateTime);
        }

        Assert.Equal((made, made, copied), (BackupTime.Of(scheduled), BackupTime.Of($"{scheduled}/"), BackupTime.Of(manual)));
    }

    [Fact]
    public async Task A_restore_of_the_folder_of_a_schedule_names_its_newest_complete_backup()
    {
        BackupSeries series = new(PathOf("backups"), _folder.Data);
        string[] made = [.. Enumerable.Range(0, 3).Select(day => series.PathOf(_time.Start.AddDays(day)))];
        await BackUpDailyAsync([.. made, series.UnfinishedPathOf(_time.Start.AddDays(3))]);
        File.Delete(Path.Combine(made[2], "CURRENT"));

        var refusal = await Assert.ThrowsAsync<IOException>(() =>
            StoreBackup.RestoreAsync(series.Folder, _restored.Options, CancellationToken.None)
        );

        Assert.EndsWith($"The newest is {made[1]}", refusal.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_restored.Data));
    }

    private string PathOf(string name) => Path.Combine(_folder.Path, name);

    private async Task BackUpDailyAsync(string[] directories)
    {
        await using var store = _folder.Open(_time);
        foreach (var directory in directories)
        {
            _time.Advance(TimeSpan.FromDays(1));
            await new EmbeddedBackups(store, _time, NullLogger.Instance).BackUpInTurnAsync(directory, CancellationToken.None);
        }
    }
}
