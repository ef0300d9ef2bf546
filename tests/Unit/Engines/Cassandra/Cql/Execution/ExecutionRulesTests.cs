using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Execution;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Execution;

/// <summary>The rules around a request: timestamps, budgets, deadlines, ranges that nobody serves, waiting.</summary>
public sealed class ExecutionRulesTests
{
    [Fact]
    public void Timestamps_never_go_back_whatever_the_clock_does()
    {
        FakeTimeProvider clock = new(DateTimeOffset.UnixEpoch.AddYears(50)) { AutoAdvanceAmount = TimeSpan.Zero };
        TimestampGenerator source = new(clock);
        long first = source.Next();
        Assert.Equal(first + 1, source.Next());

        clock.AdjustTime(clock.GetUtcNow().AddHours(-1));

        Assert.Equal(first + 2, source.Next());
    }

    [Fact]
    public async Task A_write_after_a_read_beats_what_was_read_even_from_a_faster_clock()
    {
        FakeTimeProvider clock = new(DateTimeOffset.UnixEpoch.AddYears(50));
        TimestampGenerator source = new(clock);
        long seen = source.Next() + 9_000_000;

        ValueTask read = source.ObserveAsync(seen);
        Assert.False(read.IsCompleted);
        clock.Advance(TimeSpan.FromMilliseconds(1));
        await read;
        Assert.Equal(seen + 1_000, source.Next());
        Assert.Equal(0, source.Ignored);

        await source.ObserveAsync(seen + 10_000_000); // more than ten seconds ahead: a broken clock
        Assert.Equal(seen + 1_001, source.Next());
        Assert.Equal(1, source.Ignored);
    }

    [Fact]
    public void Timestamps_are_unique_across_threads()
    {
        TimestampGenerator source = new(new FakeTimeProvider());
        long[][] all = new long[4][];
        Parallel.For(0, 4, i => all[i] = [.. Enumerable.Range(0, 10_000).Select(_ => source.Next())]);

        Assert.Equal(40_000, all.SelectMany(x => x).Distinct().Count());
        Assert.All(all, mine => Assert.True(mine.Zip(mine.Skip(1)).All(pair => pair.First < pair.Second)));
    }

    [Fact]
    public void A_retry_budget_is_a_share_of_the_requests_plus_a_rate_and_recovers()
    {
        RetryBudget budget = new(share: 0.2, perSecond: 10, TimeSpan.FromSeconds(10));
        TimeSpan now = TimeSpan.FromHours(1);
        for (int i = 0; i < 1_000; i++)
        {
            budget.Request(now);
        }

        int taken = 0;
        while (budget.TryTake(now))
        {
            taken++;
        }

        Assert.Equal(300, taken); // 0.2 × 1,000 + 10/s × 10 s
        now += TimeSpan.FromSeconds(11);
        Assert.Equal(100, budget.Remaining(now));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    [InlineData(66)]
    [InlineData(2_500)]
    public void A_deadline_has_time_for_an_attempt_at_its_start_and_none_at_its_end(int milliseconds)
    {
        DeadlinePlan plan = new(TimeSpan.FromSeconds(7), TimeSpan.FromMilliseconds(milliseconds));

        Assert.True(plan.HasTimeAt(plan.Started));
        Assert.False(plan.HasTimeAt(plan.Deadline));
    }

    [Fact]
    public void Without_any_time_there_is_no_attempt() =>
        Assert.False(new DeadlinePlan(TimeSpan.FromSeconds(7), TimeSpan.Zero).HasTimeAt(TimeSpan.FromSeconds(7)));

    [Fact]
    public void A_coordinator_gets_as_many_requests_as_it_answers_within_most_of_the_deadline()
    {
        InFlightLimit limit = new(TimeSpan.FromSeconds(2.5));
        Assert.Equal(64, limit.Read(TimeSpan.FromSeconds(99), isPrompt: true));
        for (int i = 0; i < 60; i++)
        {
            limit.OnResponse(latency: TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(99)); // 200 a second, because a slice of the window has 0.3 s
        }

        Assert.Equal(333, limit.Read(TimeSpan.FromSeconds(100), isPrompt: true));
        limit.OnResponse(latency: TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(101)); // a pause does not lower it
        Assert.Equal(333, limit.Read(TimeSpan.FromSeconds(101.5), isPrompt: true));
        Assert.Equal(64, limit.Read(TimeSpan.FromSeconds(110), isPrompt: true));
    }

    [Fact]
    public void A_coordinator_that_answers_few_requests_and_late_gets_only_a_few()
    {
        InFlightLimit limit = new(TimeSpan.FromSeconds(3));
        for (int i = 0; i < 3; i++)
        {
            limit.OnResponse(latency: TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(99));
        }

        Assert.Equal(20, limit.Read(TimeSpan.FromSeconds(99.4), isPrompt: false));
        Assert.Equal(64, limit.Read(TimeSpan.FromSeconds(99.4), isPrompt: true));
        Assert.Equal(64, limit.Read(TimeSpan.FromSeconds(99.6), isPrompt: false)); // it hangs
    }

    [Fact]
    public void A_burst_of_slow_responses_counts_with_its_mean_rate_and_responses_after_the_deadline_do_not_count()
    {
        InFlightLimit limit = new(TimeSpan.FromSeconds(3));
        for (int i = 0; i < 60; i++)
        {
            limit.OnResponse(latency: TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(99));
            limit.OnLateResponse(TimeSpan.FromSeconds(99));
        }

        Assert.Equal(40, limit.Read(TimeSpan.FromSeconds(99.29), isPrompt: false)); // 20 a second, for two thirds of the deadline
    }
}
