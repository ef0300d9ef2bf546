using Holdfast.Observing;
using Holdfast.Telemetry;

namespace Holdfast.Health;

/// <summary>Turns samples of counters into a bounded number of steps. Not thread-safe.</summary>
internal sealed class HistorySeries(TimeSpan step, int stepsMax, HistorySample first)
{
    private readonly Queue<HistoryStep> _steps = [];
    private readonly Dictionary<string, string> _states = [];
    private HistorySample _start = first;

    public IReadOnlyList<HistoryStep> Read(HistorySample now) => [.. _steps, Summarise(now)];

    /// <summary>Keeps the last state other than <see cref="StatusHistory.Up"/> of each host, so that a short fault stays visible.</summary>
    public void Add(HistorySample now)
    {
        // A sample that is a moment early ends the step too. So does a clock that was set back.
        if (now.At - _start.At >= step - (HistorySample.Interval / 2) || now.At < _start.At)
        {
            _steps.Enqueue(Summarise(now));
            _start = now;
            _states.Clear();
            if (_steps.Count >= stepsMax)
            {
                _steps.Dequeue();
            }
        }

        foreach (var (address, state) in now.Hosts)
        {
            if (state != StatusHistory.Up || !_states.ContainsKey(address))
            {
                _states[address] = state;
            }
        }
    }

    private HistoryStep Summarise(HistorySample now) =>
        new(
            _start.At,
            now.Totals.Requests - _start.Totals.Requests,
            now.Totals.Errors - _start.Totals.Errors,
            now.Totals.PercentileSince(_start.Totals, 0.99)?.TotalMilliseconds,
            new(_states)
        )
        {
            Seconds = Math.Max(0, (now.At - _start.At).TotalSeconds),
            Users = now.Users is { } users ? UserStep.Between(_start.Users ?? users, users) : null,
        };
}

/// <param name="Users">Null while a proxy has no report of an instance.</param>
internal sealed record HistorySample(
    DateTimeOffset At,
    RequestTotals Totals,
    IReadOnlyList<(string Address, string State)> Hosts,
    UserReport? Users
)
{
    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(1);
}
