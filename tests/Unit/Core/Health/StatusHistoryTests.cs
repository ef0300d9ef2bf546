using Holdfast.Health;
using Holdfast.Telemetry;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Health;

public sealed class StatusHistoryTests
{
    private static readonly TimeSpan[] s_bounds = [TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(100)];

    private readonly FakeTimeProvider _time = new();
    private readonly long[] _buckets = [0, 0, 0];
    private readonly StatusHistory _history;
    private string _state = StatusHistory.Up;
    private long _errors;

    public StatusHistoryTests() =>
        _history = new StatusHistory(() => new RequestTotals(s_bounds, [.. _buckets], _errors), () => [("10.0.0.1:9042", _state)], _time);

    [Fact]
    public void A_step_has_the_requests_of_its_half_minute()
    {
        (_buckets[0], _errors) = (100, 3);
        Pass(seconds: 30);
        _buckets[1] = 50;
        Pass(seconds: 30);

        IReadOnlyList<HistoryStep> steps = _history.Read();
        Assert.Equal([100, 50, 0], steps.Select(step => step.Requests));
        Assert.Equal([3, 0, 0], steps.Select(step => step.Errors));
        Assert.Equal([9.9, 99.1, null], steps.Select(step => step.P99 is { } p99 ? Math.Round(p99, 1) : (double?)null));
    }

    [Fact]
    public void A_fault_of_one_second_stays_visible()
    {
        Pass(seconds: 10);
        _state = "Ejected";
        Pass(seconds: 1);
        _state = StatusHistory.Up;
        Pass(seconds: 30);

        Assert.Equal(["Ejected", "Up"], _history.Read().Select(step => step.Hosts["10.0.0.1:9042"]));
    }

    [Fact]
    public void It_holds_one_hour()
    {
        Pass(seconds: 2 * 60 * 60);

        IReadOnlyList<HistoryStep> steps = _history.Read();
        Assert.Equal(StatusHistory.StepsMax, steps.Count);
        Assert.InRange(_time.GetUtcNow() - steps[0].At, TimeSpan.FromMinutes(59), TimeSpan.FromMinutes(61));
    }

    private void Pass(int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            _history.Sample();
        }
    }
}
