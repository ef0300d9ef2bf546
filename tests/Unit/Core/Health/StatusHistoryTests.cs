using Holdfast.Health;
using Holdfast.Observing;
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
    private UserReport? _users;

    public StatusHistoryTests() =>
        _history = new StatusHistory(() => new RequestTotals(s_bounds, [.. _buckets], _errors), () => [("10.0.0.1:9042", _state)], () => _users, _time);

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

    [Fact]
    public void The_recent_steps_take_two_seconds_and_cover_five_minutes()
    {
        Pass(seconds: 601);

        Assert.Equal([.. Enumerable.Repeat(2.0, 149), 1.0], _history.ReadRecent().Select(step => step.Seconds));
    }

    [Fact]
    public void A_step_counts_neither_what_came_before_the_first_report_nor_a_restart()
    {
        foreach (UserReport report in (UserReport[])[new(10, 50, 5, new(1, 1, 1, 1)), new(12, 53, 6, new(2, 3, 4, 5)), new(1, 1, 0, new(0, 0, 0, 0))])
        {
            _users = report;
            Pass(seconds: 2);
        }

        MissCounts none = new(0, 0, 0, 0);
        Assert.Equal([new(10, 0, 0, none), new(12, 3, 1, new(1, 2, 3, 4)), new UserStep(1, 0, 0, none)], _history.ReadRecent().Take(3).Select(step => step.Users));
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
