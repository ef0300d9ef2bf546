using System.Diagnostics.Metrics;
using Holdfast.Telemetry;

namespace Holdfast.Hosting;

/// <summary>Runs the loops that last as long as the service. One that fails is logged, counted and started again.</summary>
internal sealed class BackgroundLoops(IMeterFactory meters, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan s_firstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestDelay = TimeSpan.FromMinutes(1);

    private readonly Counter<long> _failures = meters.Create(RequestMetrics.MeterName).CreateCounter<long>(
        "holdfast_background_failures_total", null, "Restarts of a failed background job. The label is its name.");

    /// <summary>Runs until the service stops; never throws.</summary>
    /// <param name="loop">Ends when the token is cancelled. After a failure, the loop is called again.</param>
    public async Task RunAsync(string name, Func<CancellationToken, Task> loop, CancellationToken stopping)
    {
        KeyValuePair<string, object?> label = new("loop", name);
        _failures.Add(0, label);
        var delay = s_firstDelay;
        while (!stopping.IsCancellationRequested)
        {
            var began = time.GetTimestamp();
            Exception? failure = null;
            try
            {
                await loop(stopping);
            }
            catch (Exception thrown)
            {
                failure = thrown;
            }

            if (stopping.IsCancellationRequested && failure is null or OperationCanceledException)
            {
                return;
            }

            // The wait doubles after each quick failure. After a longer run, the wait starts at the minimum again.
            delay = time.GetElapsedTime(began) > s_longestDelay ? s_firstDelay : delay;
            _failures.Add(1, label);
            logger.BackgroundLoopFailed(failure, name, delay.TotalSeconds);
            await Task.Delay(delay, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            delay = delay * 2 < s_longestDelay ? delay * 2 : s_longestDelay;
        }
    }
}
