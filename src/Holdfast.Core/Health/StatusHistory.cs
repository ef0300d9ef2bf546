using Holdfast.Telemetry;

namespace Holdfast.Health;

/// <summary>The last hour for the status page, in steps of half a minute.</summary>
internal sealed class StatusHistory(Func<RequestTotals> readTotals, Func<IEnumerable<(string Address, string State)>> readHosts, TimeProvider time)
{
    public const int StepsMax = 120;
    public const string Up = "Up";

    private static readonly TimeSpan s_sample = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_step = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Queue<HistoryStep> _steps = [];
    private Dictionary<string, string> _states = [];
    private DateTimeOffset _began = time.GetUtcNow();
    private RequestTotals _before = readTotals();

    /// <summary>The oldest first. The last step is not over yet.</summary>
    public IReadOnlyList<HistoryStep> Read()
    {
        lock (_lock)
        {
            return [.. _steps, Summarise()];
        }
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        using PeriodicTimer timer = new(s_sample, time);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            Sample();
        }
    }

    /// <summary>Keeps the last state other than <see cref="Up"/> of each host, so that a short fault stays visible.</summary>
    public void Sample()
    {
        var hosts = readHosts().ToList();
        lock (_lock)
        {
            if (time.GetUtcNow() - _began >= s_step)
            {
                _steps.Enqueue(Summarise());
                _began = time.GetUtcNow();
                _before = readTotals();
                _states = [];
                if (_steps.Count >= StepsMax)
                {
                    _steps.Dequeue();
                }
            }

            foreach (var (address, state) in hosts)
            {
                if (state != Up || !_states.ContainsKey(address))
                {
                    _states[address] = state;
                }
            }
        }
    }

    private HistoryStep Summarise()
    {
        var now = readTotals();
        return new(_began, now.Requests - _before.Requests, now.Errors - _before.Errors, now.PercentileSince(_before, 0.99)?.TotalMilliseconds, new(_states));
    }
}

/// <param name="At">Its begin.</param>
/// <param name="Errors">Those that were answered with 5xx.</param>
/// <param name="P99">The time in milliseconds within which 99 % were answered; null without requests.</param>
internal sealed record HistoryStep(DateTimeOffset At, long Requests, long Errors, double? P99, Dictionary<string, string> Hosts);
