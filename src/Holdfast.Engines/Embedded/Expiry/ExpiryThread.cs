using Holdfast.Engines.Embedded.Clock;

namespace Holdfast.Engines.Embedded.Expiry;

/// <summary>
/// Keeps the <see cref="ExpiryClock"/> and runs the <see cref="SpaceReclaimer"/>. Not a thread of the pool, because both block.
/// </summary>
internal sealed class ExpiryThread(ExpiryClock clock, SpaceReclaimer reclaimer, Action syncRenewals, ILogger logger) : IDisposable
{
    private const int RoundsPerSave = 40;
    private const int RoundsPerRenewalSync = 120;

    private readonly CancellationTokenSource _stop = new();
    private Thread? _thread;
    private bool _isSaveFailing;

    public void Start()
    {
        Save(); // before the first write is acknowledged
        _thread = new Thread(Run) { IsBackground = true, Name = "holdfast expiry" };
        _thread.Start();
    }

    /// <summary>Completes when the file that is being rewritten is done, and the clock is saved.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await Task.Factory.StartNew(
            _thread!.Join,
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
    }

    public void Dispose() => _stop.Dispose();

    private void Run()
    {
        for (long round = 1; !_stop.Token.WaitHandle.WaitOne(DiskSpaceMonitor.Interval); round++)
        {
            clock.Advance();
            if (round % RoundsPerSave == 0)
            {
                Save();
            }

            if (round % RoundsPerRenewalSync == 0)
            {
                syncRenewals();
            }

            reclaimer.RunIfDue(_stop.Token);
        }

        clock.Advance();
        Save();
    }

    private void Save()
    {
        try
        {
            clock.Save();
            _isSaveFailing = false;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            // .NET reports the limit on file size as an argument out of range.
            if (!_isSaveFailing)
            {
                EmbeddedLog.ClockNotSaved(logger, clock.Path, error.Message);
            }

            _isSaveFailing = true;
        }
    }
}
