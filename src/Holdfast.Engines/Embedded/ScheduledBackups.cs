using System.Diagnostics.Metrics;
using Holdfast.Embedded.Backup;
using Holdfast.Telemetry;

namespace Holdfast.Engines.Embedded;

/// <summary>Makes and deletes backups as <see cref="BackupSchedule"/> says. After a restart, the folder is its memory.</summary>
/// <param name="backUp">Writes a backup to a folder. It waits for another backup that is running.</param>
internal sealed class ScheduledBackups(
    BackupSchedule schedule,
    BackupSeries series,
    Func<string, CancellationToken, Task> backUp,
    TimeProvider time,
    ILogger logger
)
{
    /// <summary>A timer does not follow a clock that is set, or a machine that sleeps.</summary>
    private static readonly TimeSpan s_longestSleep = TimeSpan.FromMinutes(1);

    private readonly DateTimeOffset _started = time.GetUtcNow();
    private volatile State _state = new(Newest: null, LastAttempt: null, Problem: null);

    /// <summary>Why the last attempt failed; null if it did not.</summary>
    public EngineWarning? Warning => _state.Problem is { } problem ? new(problem, LosesWrites: false) : null;

    /// <summary>The age of the newest backup. Without one, the time since the start.</summary>
    public double AgeSeconds => Math.Max(0, (time.GetUtcNow() - (_state.Newest ?? _started)).TotalSeconds);

    public void RegisterMetrics(IMeterFactory meters)
    {
        var meter = meters.Create(RequestMetrics.MeterName);
        _ = meter.CreateObservableGauge(
            "holdfast_embedded_backup_age_seconds",
            () => AgeSeconds,
            null,
            "Age of the newest scheduled backup, or the time since the start if there is none. Only with backup.path."
        );
        _ = meter.CreateObservableGauge(
            "holdfast_embedded_backup_interval_seconds",
            () => schedule.Interval.TotalSeconds,
            null,
            "The setting backup.interval. Only with backup.path."
        );
        _ = meter.CreateObservableGauge(
            "holdfast_embedded_backup_failing",
            () => Warning is null ? 0 : 1,
            null,
            "1 if the last scheduled backup failed, or could not delete an old one. Only with backup.path."
        );
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        await Task.Yield(); // the server's start must not wait for this disk
        Recall();
        while (true)
        {
            var wait = await StepAsync(stopping);
            await Task.Delay(wait < s_longestSleep ? wait : s_longestSleep, time, stopping);
        }
    }

    /// <summary>Reads from the folder what earlier runs of the server have done.</summary>
    public void Recall()
    {
        try
        {
            var now = time.GetUtcNow();
            var newest = BackupSchedule.Newest(series.FindComplete(), now);
            var interrupted = BackupSchedule.Newest(series.FindUnfinished(), now);
            _state = new(newest, interrupted, Problem: null);
            if (interrupted is not null && (newest is null || interrupted > newest))
            {
                Report(DescribeFailure("the server ended in the middle of it"));
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Report(DescribeFailure(failure.Message));
        }
    }

    /// <summary>Makes a backup if one is due. Returns the time until the next one.</summary>
    public async Task<TimeSpan> StepAsync(CancellationToken stopping)
    {
        if (Wait() == TimeSpan.Zero)
        {
            try
            {
                await AttemptAsync(stopping);
            }
            finally
            {
                _state = _state with { LastAttempt = time.GetUtcNow() };
            }
        }

        return Wait();
    }

    private TimeSpan Wait() => schedule.Wait(_state.Newest, _state.LastAttempt, time.GetUtcNow());

    private async Task AttemptAsync(CancellationToken stopping)
    {
        var began = DateTimeOffset.FromUnixTimeSeconds(time.GetUtcNow().ToUnixTimeSeconds()); // as in the backup's name
        try
        {
            foreach (var interrupted in series.FindUnfinished())
            {
                series.DeleteUnfinished(interrupted);
            }

            await backUp(series.UnfinishedPathOf(began), stopping);
            series.Finish(began);
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            Report(DescribeFailure(failure.Message));
            return;
        }

        _state = _state with { Newest = began, Problem = null };
        var path = series.PathOf(began);
        logger.ScheduledBackupMade(path);
        TryDelete(() => DeleteSurplus(began));
    }

    private void DeleteSurplus(DateTimeOffset made)
    {
        foreach (var old in schedule.Surplus(series.FindComplete(), made))
        {
            TryDelete(() => series.Delete(old)); // one that cannot go must not keep the others
        }
    }

    private void TryDelete(Action delete)
    {
        try
        {
            delete();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Report($"An old backup in {series.Folder} was not deleted, and keeps its space: {failure.Message}");
        }
    }

    private string DescribeFailure(string reason) =>
        $"The scheduled backup to {series.Folder} failed: {reason.TrimEnd('.')}. "
        + "Check that the server may write to backup.path, and that it has room. It tries again within ten minutes.";

    private void Report(string problem)
    {
        _state = _state with { Problem = problem };
        logger.ScheduledBackupProblem(problem);
    }

    /// <summary>One object, because the status and the metrics read it on other threads.</summary>
    private sealed record State(DateTimeOffset? Newest, DateTimeOffset? LastAttempt, string? Problem);
}
