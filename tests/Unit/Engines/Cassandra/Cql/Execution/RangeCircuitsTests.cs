using Holdfast.Engines.Cassandra.Cql.Execution;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Execution;

public sealed class RangeCircuitsTests
{
    private const ConsistencyLevel Level = ConsistencyLevel.LocalQuorum;
    private static readonly ReplicaSetId s_set = new(0);

    private readonly RangeCircuits<Waiter> _circuits = new();
    private readonly List<Waiter> _failed = [];
    private readonly List<Waiter> _trials = [];

    [Fact]
    public void A_range_counts_once_although_it_has_a_circuit_at_each_level()
    {
        RangeCircuits<IWaiter> circuits = new();
        circuits.TryOpen(new ReplicaSetId(0), ConsistencyLevel.LocalQuorum, TimeSpan.Zero);
        circuits.TryOpen(new ReplicaSetId(0), ConsistencyLevel.EachQuorum, TimeSpan.Zero);

        Assert.Equal((2, 1), (circuits.Count, circuits.Ranges));
    }

    [Fact]
    public void While_nobody_serves_a_request_waits_and_the_first_success_releases_everybody()
    {
        Assert.True(_circuits.TryOpen(s_set, Level, At(0)));
        Assert.True(_circuits.TryWait(s_set, Level, new Waiter(At(2)), failedTrial: true, At(0)));
        Assert.True(_circuits.TryWait(s_set, Level, new Waiter(At(2.1)), failedTrial: false, At(0.1)));

        Assert.True(_circuits.TryClose(s_set, Level, _trials));

        Assert.Equal(2, _trials.Count);
        Assert.Equal(0, _circuits.Waiters);
        Assert.False(_circuits.IsOpen(s_set, Level));
    }

    [Fact]
    public void One_of_the_waiting_is_the_trial_and_the_next_follows_its_failure_after_a_pause()
    {
        _circuits.TryOpen(s_set, Level, At(0));
        Wait(At(2), At(0));
        Wait(At(2), At(0));

        Tick(0.01);
        Assert.Empty(_trials);
        Tick(0.02);
        Tick(0.03);
        Assert.Single(_trials);

        _circuits.TrialFailed(s_set, Level, At(0.02), At(0.03), _failed);
        Tick(0.04);
        Assert.Single(_trials);
        Tick(0.05);
        Assert.Equal(2, _trials.Count);
        Assert.Empty(_failed);
    }

    [Theory]
    [InlineData(ConsistencyLevel.EachQuorum, true)]
    [InlineData(ConsistencyLevel.LocalQuorum, false)] // a probe ends it
    public void What_no_probe_asks_for_is_forgotten_when_nobody_has_asked_for_a_while(ConsistencyLevel level, bool expected)
    {
        _circuits.TryOpen(s_set, level, At(0));
        _circuits.TryWait(s_set, level, new Waiter(At(60)), failedTrial: false, At(1));
        Assert.False(_circuits.CloseUnused(At(30))); // a request waits

        _circuits.Tick(At(30), _failed, _trials);
        _circuits.TryOpen(new ReplicaSetId(1), level, At(35));
        Assert.Equal(2, _circuits.CountAt(level));

        Assert.Equal(expected, _circuits.CloseUnused(At(44)));
        Assert.Equal(expected ? 1 : 2, _circuits.CountAt(level));
        Assert.True(_circuits.IsOpen(new ReplicaSetId(1), level));
    }

    [Fact]
    public void A_trial_that_hangs_is_joined_by_others_up_to_a_bound()
    {
        RangeCircuits<Waiter> circuits = new();
        circuits.TryOpen(s_set, Level, At(0));
        for (int i = 0; i < 50; i++)
        {
            circuits.TryWait(s_set, Level, new Waiter(At(60)), failedTrial: false, At(0));
        }

        for (int i = 1; i < 40; i++)
        {
            circuits.Tick(At(0.1 * i), _failed, _trials);
        }

        Assert.Equal(RangeCircuits<Waiter>.TrialsMax, _trials.Count);
    }

    [Fact]
    public void A_request_that_arrives_while_all_trials_hang_waits_for_the_next_one()
    {
        _circuits.TryOpen(s_set, Level, At(0));
        for (int i = 0; i < RangeCircuits<Waiter>.TrialsMax; i++)
        {
            Wait(At(60), At(4 + (0.2 * i)));
            Tick(4 + (0.2 * i));
        }

        Waiter later = Wait(At(9), At(6));
        Tick(7.5);
        _circuits.TrialFailed(s_set, Level, began: At(4), At(7.6), _failed);
        Tick(7.7);

        Assert.Empty(_failed);
        Assert.Same(later, _trials[^1]);
    }

    [Fact]
    public void After_five_seconds_a_request_waits_for_half_a_second_and_a_trial_that_began_after_it_arrived()
    {
        _circuits.TryOpen(s_set, Level, At(0));
        Waiter before = Wait(At(9), At(6));
        Tick(6.1);
        Assert.Same(before, Assert.Single(_trials));
        Waiter early = Wait(At(9), At(6.1));
        Waiter late = Wait(At(9), At(6.15));

        _circuits.TrialFailed(s_set, Level, began: At(6.1), At(6.2), _failed);
        Assert.Empty(_failed);
        Assert.True(_circuits.TryWait(s_set, Level, before, failedTrial: true, At(6.2)));
        Tick(6.55);
        Assert.Equal(2, _trials.Count);
        _circuits.TrialFailed(s_set, Level, began: At(6.55), At(6.62), _failed);

        Assert.Same(before, Assert.Single(_failed));
        Assert.False(_circuits.TryWait(s_set, Level, early, failedTrial: true, At(6.62)));
        _circuits.TryClose(s_set, Level, _trials);
        Assert.Same(late, _trials[^1]);
    }

    [Fact]
    public void No_failed_trial_ends_the_wait_while_a_host_has_not_answered_yet()
    {
        _circuits.TryOpen(s_set, Level, At(0));
        Waiter trial = Wait(At(9), At(6));
        Waiter waiter = Wait(At(9), At(6));
        Tick(6.6);
        Assert.Same(trial, Assert.Single(_trials));

        Assert.True(_circuits.TryWait(s_set, Level, trial, failedTrial: true, At(6.7), isUndecided: true));
        _circuits.TrialFailed(s_set, Level, At(6.6), At(6.7), _failed, isUndecided: true);
        Assert.Empty(_failed);

        Tick(7.25);
        Assert.Equal([waiter, trial], _failed);
    }

    [Fact]
    public void In_the_first_five_seconds_only_the_deadline_ends_the_wait()
    {
        _circuits.TryOpen(s_set, Level, At(0));
        Wait(At(4), At(0)); // becomes the trial
        Waiter waiter = Wait(At(2), At(0));
        _circuits.TrialFailed(s_set, Level, At(0.5), At(0.6), _failed);
        Tick(1.99);
        Assert.Empty(_failed);

        Tick(2);

        Assert.Same(waiter, Assert.Single(_failed));
    }

    [Fact]
    public void A_circuit_that_is_open_at_one_level_is_closed_at_another()
    {
        _circuits.TryOpen(s_set, ConsistencyLevel.EachQuorum, At(0));

        Assert.True(_circuits.IsOpen(s_set, ConsistencyLevel.EachQuorum));
        Assert.False(_circuits.IsOpen(s_set, Level));
    }

    [Fact]
    public void A_request_that_gave_up_leaves_no_trace()
    {
        _circuits.TryOpen(s_set, Level, At(0));
        Waiter waiter = Wait(At(2), At(0));

        _circuits.Leave(s_set, Level, waiter);
        _circuits.Leave(s_set, Level, waiter);

        Assert.Equal(0, _circuits.Waiters);
        Wait(At(2), At(0));
    }

    private Waiter Wait(TimeSpan deadline, TimeSpan now)
    {
        Waiter waiter = new(deadline);
        Assert.True(_circuits.TryWait(s_set, Level, waiter, failedTrial: false, now));
        return waiter;
    }

    private void Tick(double seconds) => _circuits.Tick(At(seconds), _failed, _trials);

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private sealed class Waiter(TimeSpan deadline) : IWaiter
    {
        public TimeSpan Deadline => deadline;

        public TimeSpan WaitingSince { get; set; }

        public bool HasTimeAt(TimeSpan now) => now < deadline;
    }
}
