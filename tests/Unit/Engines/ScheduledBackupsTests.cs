using Holdfast.Engines.Embedded;
using Holdfast.Engines.Embedded.Backup;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Engines;

/// <summary>The schedule in a real folder, in virtual time: hourly backups, of which two stay.</summary>
public sealed class ScheduledBackupsTests : IDisposable
{
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(56));
    private readonly BackupSeries _series;
    private bool _isDiskFull;
    private int _attempts;

    public ScheduledBackupsTests() => _series = new(_folder.Path, "/data");

    private DateTimeOffset Now => _time.GetUtcNow();

    private IEnumerable<string> Entries => Directory.GetFileSystemEntries(_folder.Path).Order(StringComparer.Ordinal);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Restarts_neither_skip_a_backup_nor_add_one()
    {
        for (var minutes = 0; minutes <= 200; minutes += 20)
        {
            await Restart().StepAsync(CancellationToken.None);
            _time.Advance(TimeSpan.FromMinutes(20));
        }

        Assert.Equal(4, _attempts);
        Assert.Equal([_series.PathOf(Now.AddMinutes(-100)), _series.PathOf(Now.AddMinutes(-40))], Entries);
        Assert.Equal(40 * 60, Restart().AgeSeconds);
    }

    [Fact]
    public async Task After_a_long_stop_there_is_one_backup()
    {
        Write(_series.PathOf(Now.AddDays(-30)));
        var backups = Restart();

        await backups.StepAsync(CancellationToken.None);

        Assert.Equal(s_hour, await backups.StepAsync(CancellationToken.None));
        Assert.Equal(1, _attempts);
    }

    [Fact]
    public async Task A_failure_deletes_nothing_and_is_a_warning_until_a_backup_succeeds()
    {
        string[] old = [.. new[] { -4, -3, -2 }.Select(hours => Write(_series.PathOf(Now.AddHours(hours))))];
        _isDiskFull = true;
        var backups = Restart();

        await backups.StepAsync(CancellationToken.None);
        var wait = await backups.StepAsync(CancellationToken.None);

        Assert.Equal((1, TimeSpan.FromMinutes(10), 2 * 3600.0), (_attempts, wait, backups.AgeSeconds));
        Assert.Contains("failed: no room.", backups.Warning!.Text, StringComparison.Ordinal);
        Assert.Equal(old, Entries);

        _isDiskFull = false;
        _time.Advance(wait);
        await backups.StepAsync(CancellationToken.None);

        Assert.Null(backups.Warning);
        Assert.Equal([old[2], _series.PathOf(Now)], Entries);
    }

    [Fact]
    public async Task A_crash_during_a_backup_is_reported_and_its_files_go_after_a_pause()
    {
        Write(_series.UnfinishedPathOf(Now.AddMinutes(-1)));
        var backups = Restart();

        var wait = await backups.StepAsync(CancellationToken.None);

        Assert.Equal((0, TimeSpan.FromMinutes(9)), (_attempts, wait));
        Assert.Contains("ended in the middle", backups.Warning!.Text, StringComparison.Ordinal);

        _time.Advance(wait);
        await backups.StepAsync(CancellationToken.None);

        Assert.Equal([_series.PathOf(Now)], Entries);
    }

    [Fact]
    public async Task Only_its_own_complete_backups_are_deleted()
    {
        BackupSeries ofAnotherStore = new(_folder.Path, "/other");
        var manual = Write(_folder.Combine("monday"));
        var withNote = Write(_series.PathOf(Now.AddHours(-9)));
        File.WriteAllText(Path.Combine(withNote, "note.txt"), "mine");
        var cut = Write(_series.PathOf(Now.AddHours(-8)));
        File.WriteAllText(Path.Combine(cut, "CURRENT"), "");
        string[] kept =
        [
            manual,
            withNote,
            cut,
            Directory.CreateDirectory(_series.PathOf(Now.AddHours(-7))).FullName,
            Directory.CreateSymbolicLink(_series.PathOf(Now.AddHours(-6)), manual).FullName,
            Directory.CreateSymbolicLink(_series.UnfinishedPathOf(Now.AddHours(-6)), manual).FullName,
            Write(_series.PathOf(Now.AddHours(-5)) + "-keep"),
            Write(ofAnotherStore.PathOf(Now.AddMinutes(-1))),
            Write(ofAnotherStore.UnfinishedPathOf(Now)),
            Write(_series.PathOf(Now.AddHours(-2))),
        ];
        Write(_series.PathOf(Now.AddHours(-3)));
        var backups = Restart();

        await backups.StepAsync(CancellationToken.None);

        Assert.Equal(kept.Append(_series.PathOf(Now)).Order(StringComparer.Ordinal), Entries);
        Assert.Equal(2, Directory.GetFiles(manual).Length);
        Assert.Contains($"{withNote}: holds files", backups.Warning!.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_loop_goes_on_until_it_is_stopped()
    {
        using CancellationTokenSource stop = new();
        var running = Restart().RunAsync(stop.Token);

        await Eventually.TrueAsync(
            () =>
            {
                _time.Advance(s_hour);
                return Volatile.Read(ref _attempts) >= 3;
            },
            "three backups"
        );
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.Equal(2, Entries.Count());
    }

    [Fact]
    public async Task A_request_runs_once_in_a_second_of_its_own_and_a_restart_keeps_its_time()
    {
        var backups = Restart();
        await backups.StepAsync(CancellationToken.None);

        Assert.Equal((true, false), (backups.TryRequest(), backups.TryRequest()));
        _time.Advance(await backups.StepAsync(CancellationToken.None));
        await backups.StepAsync(CancellationToken.None);

        Assert.Equal([_series.PathOf(Now.AddSeconds(-1)), _series.PathOf(Now)], Entries);
        Assert.Equal((null, 2), (backups.Activity.RunningSince, backups.Activity.Saves));
        Assert.Equal(backups.Activity.LastSave, Restart().Activity.LastSave);
    }

    [Fact]
    public async Task A_backup_just_before_the_time_of_day_does_not_delay_that_one()
    {
        BackupSchedule daily = new(TimeSpan.FromDays(1), Keep: 2, new(new(0, 1), TimeZoneInfo.Utc));
        ScheduledBackups backups = new(daily, _series, BackUpAsync, _time, NullLogger.Instance);

        Assert.Equal(TimeSpan.FromMinutes(1), await backups.StepAsync(CancellationToken.None));
    }

    /// <summary>Writes a backup of one file.</summary>
    private static string Write(string path)
    {
        Directory.CreateDirectory(path);
        File.WriteAllText(Path.Combine(path, "CURRENT"), "data");
        BackupManifest manifest = new();
        manifest.Files.Add("CURRENT", (4, new string('0', 64)));
        manifest.Write(path);
        return path;
    }

    private ScheduledBackups Restart()
    {
        ScheduledBackups backups = new(new(s_hour, Keep: 2), _series, BackUpAsync, _time, NullLogger.Instance);
        backups.Recall();
        return backups;
    }

    private Task BackUpAsync(string path, CancellationToken cancellation)
    {
        Interlocked.Increment(ref _attempts);
        return _isDiskFull ? Task.FromException(new IOException("no room")) : Task.FromResult(Write(path));
    }
}
