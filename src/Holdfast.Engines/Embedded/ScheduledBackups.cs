using System.Diagnostics.Metrics;
using System.Threading.Channels;
using Holdfast.Engines.Embedded.Backup;
using Holdfast.Operations;
using Holdfast.Telemetry;

namespace Holdfast.Engines.Embedded;

/// <summary>Makes and deletes backups as <see cref="BackupSchedule"/> says, and when a client asks. After a restart, the folder is its memory.</summary>
/// <param name="backUp">Writes a backup to a folder. It waits for another backup that is running.</param>
internal sealed class ScheduledBackups(
    BackupSchedule schedule,
    BackupSeries series,
    Func<string, CancellationToken, Task> backUp,
    TimeProvider time,
    ILogger logger
) : IBackgroundBackups
{
    /// <summary>A timer does not follow a clock that is set, or a machine that sleeps.</summary>
    private static readonly TimeSpan s_longestSleep = TimeSpan.FromMinutes(1);

    private readonly DateTimeOffset _started = time.GetUtcNow();
    private readonly TaskCompletionSource _recalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Channel<bool> _wakeUp = Channel.CreateBounded<bool>(1);
    private readonly Lock _lock = new();
    private BackupActivity _activity;
    private volatile State _state = new(Newest: null, LastAttempt: null, Problem: null);

    /// <summary>Why the last attempt failed; null if it did not.</summary>
    public EngineWarning? Warning => _state.Problem is { } problem ? new(problem, LosesWrites: false) : null;

    /// <summary>The age of the newest backup. Without one, the time since the start.</summary>
    public double AgeSeconds => Math.Max(0, (time.GetUtcNow() - (_state.Newest ?? _started)).TotalSeconds);

    public string Folder => series.Folder;

    public Task Recalled => _recalled.Task;

    public BackupActivity Activity => Update(activity => activity);

    public bool TryRequest()
    {
        var wasIdle = TryMarkRunning();
        _ = _wakeUp.Writer.TryWrite(true);
        return wasIdle;
    }

    public void RegisterMetrics(IMeterFactory meters)
    {
        var meter = meters.Create(RequestMetrics.MeterName);
        _ = meter.CreateObservableGauge(
            "holdfast_embedded_backup_age_seconds",
            () => AgeSeconds,
            null,
            "Age of the newest scheduled backup, or the server's uptime if there is none. Only with backup.path."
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
            using CancellationTokenSource due = new(wait < s_longestSleep ? wait : s_longestSleep, time);
            using var sleep = CancellationTokenSource.CreateLinkedTokenSource(due.Token, stopping);
            await ((Task)_wakeUp.Reader.ReadAsync(sleep.Token).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stopping.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Reads from the folder what earlier runs of the server have done. So a deleted backup is noticed only at the next start.</summary>
    public void Recall()
    {
        try
        {
            var now = time.GetUtcNow();
            var newest = BackupSchedule.Newest(series.FindComplete(), now);
            var interrupted = BackupSchedule.Newest(series.FindUnfinished(), now);
            _state = new(newest, interrupted, Problem: null);
            var lastSave = newest is { } began ? series.ReadEnd(began).ToUnixTimeSeconds() : 0;
            Update(activity => activity with { LastSave = lastSave });
            if (interrupted is not null && (newest is null || interrupted > newest))
            {
                Report(DescribeFailure("the server ended in the middle of it"));
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Report(DescribeFailure(failure.Message));
        }

        Update(activity => activity with { HasFailed = _state.Problem is not null });
        _recalled.TrySetResult();
    }

    /// <summary>Makes a backup if one is due. Returns the time until the next one.</summary>
    public async Task<TimeSpan> StepAsync(CancellationToken stopping)
    {
        if (Wait() == TimeSpan.Zero)
        {
            _ = TryMarkRunning();
            DateTimeOffset? end = null;
            try
            {
                end = await AttemptAsync(stopping);
            }
            finally
            {
                _state = _state with { LastAttempt = time.GetUtcNow() };
                Update(activity =>
                    new(
                        RunningSince: null,
                        LastSave: end?.ToUnixTimeSeconds() ?? activity.LastSave,
                        HasFailed: end is null,
                        LastDuration: time.GetUtcNow() - activity.RunningSince,
                        Saves: activity.Saves + (end is null ? 0 : 1)
                    )
                );
            }
        }

        return Wait();
    }

    private TimeSpan Wait()
    {
        var (now, activity) = (time.GetUtcNow(), Activity);
        if (activity.RunningSince is null)
        {
            // After a quick success, the disk needs no rest that would miss the chosen time of day.
            var isRested = schedule.At is not null && !activity.HasFailed && activity.LastDuration < schedule.Pause;

            // A requested backup that has failed is repeated like a scheduled one.
            return schedule.Wait(activity.HasFailed ? null : _state.Newest, isRested ? null : _state.LastAttempt, now);
        }

        // Each backup needs a second of its own: for its name, and so that a script sees LASTSAVE change.
        var second = now.ToUnixTimeSeconds();
        return TimeSpan.FromSeconds(second == activity.LastSave || second == _state.Newest?.ToUnixTimeSeconds() ? 1 : 0);
    }

    private bool TryMarkRunning() =>
        Update(activity => activity with { RunningSince = activity.RunningSince ?? time.GetUtcNow() }).RunningSince is null;

    /// <summary>Returns the activity before the change.</summary>
    private BackupActivity Update(Func<BackupActivity, BackupActivity> change)
    {
        lock (_lock)
        {
            var before = _activity;
            _activity = change(before);
            return before;
        }
    }

    /// <summary>Returns when the backup became complete; null if it has failed.</summary>
    private async Task<DateTimeOffset?> AttemptAsync(CancellationToken stopping)
    {
        var began = DateTimeOffset.FromUnixTimeSeconds(time.GetUtcNow().ToUnixTimeSeconds()); // as in the backup's name
        DateTimeOffset end;
        try
        {
            foreach (var interrupted in series.FindUnfinished())
            {
                series.DeleteUnfinished(interrupted);
            }

            await backUp(series.UnfinishedPathOf(began), stopping);
            series.Finish(began);
            end = series.ReadEnd(began);
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            Report(DescribeFailure(failure.Message));
            return null;
        }

        _state = _state with { Newest = began, Problem = null };
        var path = series.PathOf(began);
        logger.ScheduledBackupMade(path);
        TryDelete(() => DeleteSurplus(began));
        return end;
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
