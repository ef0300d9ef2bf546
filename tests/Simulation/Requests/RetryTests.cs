using System.Net;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Testing.Incidents.Judging;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>Who is asked after a failure, and how often: the retry table and its budgets.</summary>
public sealed class RetryTests
{
    private static readonly StateChangeReason[] s_ownFault = [StateChangeReason.Bootstrapping, StateChangeReason.ProbeContradicted];

    [Fact]
    public void After_an_Unavailable_three_others_are_asked_at_once_replicas_first()
    {
        using RequestSite site = AllAsked(nodes: 6);
        site.Transport.Script = asked => asked.IsUsers ? Reply.Unavailable : null;
        for (int key = 0; key < 50; key++)
        {
            site.Run(0.01);
            TimeSpan began = site.Now;
            (CqlResult result, TimeSpan took) = site.Await(site.Ask(key));

            Assert.Equal(CqlOutcome.Unavailable, result.Outcome);
            IPEndPoint[] asked = [.. site.Transport.Since(began).Select(one => one.Node)];
            Assert.Equal(4, asked.Distinct().Count());
            Assert.Equal(4, asked.Length);
            Assert.Equal(site.ReplicasOf(key).ToHashSet(), asked.Take(3).ToHashSet());
            Assert.InRange(took, TimeSpan.Zero, TimeSpan.FromMilliseconds(20));
        }
    }

    /// <summary>Attempts that follow each other, and attempts beside each other: one write is one write, however often it is sent, and later than the one before.</summary>
    [Fact]
    public void All_attempts_of_a_write_have_its_one_timestamp_and_the_next_write_a_later_one()
    {
        using RequestSite site = AllAsked(nodes: 6, isSpeculative: true);
        long last = 0;
        for (int key = 0; key < 40; key++)
        {
            site.Run(0.2);
            TimeSpan began = site.Now;
            int sent = 0;
            site.Transport.Script = asked => !asked.IsUsers ? null : sent++ == 0 ? (key % 2 == 0 ? Reply.ServerError : Reply.Silence) : Reply.Nothing;
            Assert.Equal(CqlOutcome.Success, site.Await(site.Delete(key)).Result.Outcome);

            IReadOnlyList<Asked> attempts = site.Transport.Since(began);
            Assert.InRange(attempts.Count, 2, 3);
            long? timestamp = Assert.Single(attempts.Select(attempt => attempt.Timestamp).Distinct());
            Assert.InRange(timestamp!.Value, last + 1, long.MaxValue);
            last = timestamp.Value;
        }
    }

    /// <summary>A request that waits for a dead replica stays open until its deadline, and needs no capacity of its coordinator.</summary>
    [Fact]
    public void Requests_that_hang_do_not_delay_those_that_are_served()
    {
        using RequestSite site = AllAsked(nodes: 3);
        site.Transport.Script = asked => asked is { IsUsers: true, Timestamp: not null } ? Reply.Silence : null;
        for (int i = 0; i < 250; i++)
        {
            _ = site.Write(i % 100, version: 1);
            (CqlResult result, TimeSpan took) = site.Await(site.Ask(i % 100));

            Assert.Equal(CqlOutcome.Success, result.Outcome);
            Assert.InRange(took, TimeSpan.Zero, TimeSpan.FromMilliseconds(100));
            site.Run(0.01);
        }
    }

    /// <summary>A caller may use its memory for another session as soon as it has an exception or a result.</summary>
    [Fact]
    public void Retries_send_the_bytes_of_the_first_attempt_and_never_read_the_caller_s_memory_again()
    {
        using RequestSite site = AllAsked(nodes: 3);
        int sent = 0;
        site.Transport.Script = asked => asked.IsUsers && sent++ == 0 ? Reply.ServerError.Late(10) : null;
        TimeSpan began = site.Now;
        byte[] key = SampleValues.Key(1);

        Task<CqlResult> deleting = site.Delete(new BoundValues(key, null));
        key.AsSpan().Fill((byte)'x');

        Assert.Equal(CqlOutcome.Success, site.Await(deleting).Result.Outcome);
        IReadOnlyList<Asked> attempts = site.Transport.Since(began);
        Assert.Equal(2, attempts.Count);
        Assert.Equal(attempts[0].Body, attempts[1].Body);
    }

    [Fact]
    public void A_request_whose_values_cannot_be_written_is_never_sent()
    {
        using RequestSite site = new();
        TimeSpan began = site.Now;

        Assert.Throws<InvalidOperationException>(void () => _ = site.Delete(new UnwritableOnce()));
        site.Run(5);

        Assert.Empty(site.Transport.Since(began));
        Assert.Equal(0, site.Cluster.Core.Executor.Requests);
        Assert.All(site.Cluster.Coordinators(), coordinator => Assert.Equal(0, coordinator.InFlight));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Retries_that_are_in_vain_draw_on_a_budget()
    {
        using RequestSite site = AllAsked(nodes: 6);
        site.Transport.Script = asked => asked.IsUsers ? Reply.ServerError : null;
        TimeSpan began = site.Now;
        const int Requests = 2_000;

        IReadOnlyList<CqlResult> results = site.AskMany(Requests);

        Assert.DoesNotContain(results, result => result.Outcome == CqlOutcome.Success);
        int attempts = site.Transport.Since(began).Count;
        Assert.InRange(attempts, Requests * 7 / 6, (Requests * 7 / 6) + 20);
        Assert.InRange(site.Now - began, TimeSpan.Zero, TimeSpan.FromSeconds(4.9)); // the last of them had 2.8 seconds
    }

    /// <summary>Who is full is well: what comes meanwhile waits its turn, nobody says that a range cannot be served, and no connection takes more than it may.</summary>
    [Fact]
    public void When_every_coordinator_has_as_much_as_it_takes_requests_wait_for_room_in_it()
    {
        const int each = 4;
        using RequestSite site = new(nodes: 3, set: options => options with { SpeculativeDelayMin = null, InFlightMax = each });
        site.Transport.Script = asked => asked.IsUsers ? Reply.Nothing.Late(50) : null;
        TimeSpan began = site.Now;
        List<Task<CqlResult>> all = [.. Enumerable.Range(0, 60).Select(site.Ask)];
        all.Add(site.Delete(1)); // at a level that does not wait for unavailable ranges

        Assert.All(all, one => Assert.Equal(CqlOutcome.Success, site.Await(one).Result.Outcome));
        Assert.InRange(site.Now - began, TimeSpan.FromMilliseconds(50 * 60 / (3 * each)), TimeSpan.FromSeconds(1));
        Assert.Equal(61, site.Transport.Since(began).Count);
        foreach (Asked asked in site.Transport.Since(began))
        {
            int under = site.Transport.Since(began).Count(other =>
                other.Node.Equals(asked.Node) && other.At <= asked.At && other.At > asked.At - TimeSpan.FromMilliseconds(50));
            Assert.InRange(under, 1, each);
        }

        Assert.DoesNotContain(site.Log, line => line.Contains("cannot serve", StringComparison.Ordinal));
        Assert.All(site.Local, node => Assert.Equal(CoordinatorState.Up, site.Of(node).State));
    }

    [Theory]
    [InlineData(8, long.MaxValue)]
    [InlineData(int.MaxValue, 90)] // eight times 11 bytes: two lengths, and the key
    public void Requests_under_way_are_bounded_in_number_and_bytes(int requests, long bytes)
    {
        using RequestSite site = new(
            nodes: 3, set: options => options with { SpeculativeDelayMin = null, InFlightMax = 1, RequestsMax = requests, RequestBytesMax = bytes });
        site.Transport.Script = asked => asked.IsUsers ? Reply.Nothing.Late(300) : null;
        List<CqlResult> all = [.. Enumerable.Range(0, 12).Select(site.Ask).ToList().Select(one => site.Await(one).Result)];
        Assert.Equal(8, all.Count(one => one.Outcome == CqlOutcome.Success)); // three at once, five that waited for room
        Assert.Equal(4, all.Count(one => one is { Outcome: CqlOutcome.Overloaded, Reason: "too many requests are under way" }));
        Assert.DoesNotContain(site.Log, line => line.Contains("cannot serve", StringComparison.Ordinal));
        Assert.Equal(CqlOutcome.Success, site.Await(site.Ask(1)).Result.Outcome);
    }

    [Fact]
    public void Retries_of_Unavailable_have_a_budget_of_their_own()
    {
        const int Requests = 2_000;
        (int attempts, double left) = Ask(Reply.Unavailable);
        (int served, double untouched) = Ask(Reply.Nothing);

        Assert.InRange(attempts, (2 * Requests) + (0.4 * Requests), (2 * Requests) + (0.5 * Requests) + (100 * 10));
        Assert.Equal(Requests, served);
        Assert.Equal(untouched, left);

        static (int Attempts, double RetriesLeft) Ask(Reply reply)
        {
            using RequestSite site = AllAsked(nodes: 6);
            site.Transport.Script = asked => asked.IsUsers ? reply : null;
            TimeSpan began = site.Now;
            double left = 0;
            site.Lab.Scheduler.After(TimeSpan.FromSeconds(1.9), () => left = site.Cluster.Core.Executor.RetriesLeft);
            site.AskMany(Requests);
            return (site.Transport.Since(began).Count, left);
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_retry_that_the_budget_refuses_is_made_when_there_is_room()
    {
        using RequestSite site = AllAsked(nodes: 6);
        site.Transport.Script = asked => asked.IsUsers ? Reply.ServerError : null;
        site.AskMany(3_000);
        IPEndPoint well = site.Local[5];
        site.Transport.Script = asked => asked.IsUsers && !asked.Node.Equals(well) ? Reply.ServerError : null;
        List<Task<CqlResult>> all = [.. Enumerable.Range(0, 50).Select(site.Ask)];
        site.Run(3); // the budget is full again after two seconds
        int late = site.AskMany(50).Count(result => result.Outcome == CqlOutcome.Success);

        Assert.Equal(50, late);
        Assert.All(all, one => Assert.True(one.IsCompleted));
    }

    /// <summary>The one beside the first attempt fails; what follows is the request's first retry.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_second_attempt_beside_the_first_is_no_retry()
    {
        using RequestSite site = AllAsked(nodes: 6, isSpeculative: true);
        site.Transport.Script = asked => asked.IsUsers ? Reply.Unavailable : null;
        site.AskMany(3_000);
        long refused = site.Cluster.Core.Telemetry.BudgetRefusals;
        Assert.NotEqual(0, refused);
        long speculative = site.Cluster.Core.Telemetry.SpeculativeAttempts;
        int turn = 0;
        site.Transport.Script = asked => !asked.IsUsers ? null : turn++ switch { 0 => Reply.Unavailable.Late(50), 1 => Reply.Unavailable, _ => null };

        (CqlResult result, TimeSpan took) = site.Await(site.Ask(1));

        Assert.Equal(speculative + 1, site.Cluster.Core.Telemetry.SpeculativeAttempts);
        Assert.Equal(CqlOutcome.Success, result.Outcome);
        Assert.Equal(refused, site.Cluster.Core.Telemetry.BudgetRefusals);
        Assert.InRange(took, TimeSpan.Zero, TimeSpan.FromMilliseconds(20)); // it does not wait for the slow one
    }

    [Fact]
    public void A_second_attempt_that_nobody_can_take_costs_no_budget()
    {
        using RequestSite site = AllAsked(nodes: 3, isSpeculative: true);
        int turn = 0;
        site.Transport.Script = asked => !asked.IsUsers ? null : turn++ switch { 0 or 1 => Reply.Overloaded, _ => Reply.Silence };

        Task<CqlResult> asked = site.Ask(1);
        site.Run(0.001); // both retries have been paid for
        double before = site.Cluster.Core.Executor.RetriesLeft;
        site.Run(0.55);

        Assert.False(asked.IsCompleted);
        Assert.InRange(site.Cluster.Core.Executor.RetriesLeft, before - 1, before + 1);
        site.Transport.Script = _ => null;
        turn = 0;
        site.Run(11);
        site.Transport.Script = one => !one.IsUsers || turn++ > 0 ? null : Reply.Silence;
        (CqlResult result, TimeSpan took) = site.Await(site.Ask(2)); // the budget of speculative attempts is there, too
        Assert.Equal(CqlOutcome.Success, result.Outcome);
        Assert.InRange(took, TimeSpan.Zero, TimeSpan.FromMilliseconds(30));
    }

    /// <summary>A coordinator that cannot read who may do what says that nobody may.</summary>
    [Fact]
    public void Who_is_refused_by_one_coordinator_is_asked_for_at_another()
    {
        using RequestSite site = new();
        IPEndPoint sick = site.Local[0];
        site.Transport.Script = asked => asked.IsUsers && asked.Node.Equals(sick) ? Reply.Unauthorized : null;

        Assert.All(site.AskMany(200), result => Assert.Equal(CqlOutcome.Success, result.Outcome));
        Assert.NotEqual(CoordinatorState.Up, site.Of(sick).State);
    }

    [Fact]
    public void Who_is_out_of_service_is_asked_only_for_what_nobody_in_service_served_and_that_is_counted_apart()
    {
        using RequestSite site = new();
        IPEndPoint sick = site.Local[0];
        site.Transport.Script = asked => asked.Node.Equals(sick) ? Reply.ServerError : null;
        site.AskMany(200);
        CoordinatorStatus ejected = site.Of(sick);
        Assert.NotEqual(CoordinatorState.Up, ejected.State);
        Assert.Equal((0, 0), (ejected.ServedAsLastResort, ejected.FailedAsLastResort));
        Assert.InRange(ejected.Failed, 1, 10);

        site.Transport.Script = asked => !asked.IsUsers ? null : asked.Node.Equals(sick) ? null : Reply.ServerError;
        Assert.Equal(CqlOutcome.Success, site.Await(site.Ask(1)).Result.Outcome);
        Assert.Equal((ejected.Served + 1, 1, 0), (site.Of(sick).Served, site.Of(sick).ServedAsLastResort, site.Of(sick).FailedAsLastResort));

        bool isFirst = true;
        site.Transport.Script = asked => asked.IsUsers && (!asked.Node.Equals(sick) || isFirst && !(isFirst = false)) ? Reply.ServerError : null;
        site.Await(site.Ask(2));
        Assert.Equal((ejected.Failed + 1, 1), (site.Of(sick).Failed, site.Of(sick).FailedAsLastResort));
    }

    [Fact]
    public void Who_is_refused_by_all_is_told_so_at_once()
    {
        using RequestSite site = new();
        site.Transport.Script = asked => asked.IsUsers ? Reply.Unauthorized : null;

        (CqlResult result, TimeSpan took) = site.Await(site.Ask(1));

        Assert.Equal(CqlOutcome.Refused, result.Outcome);
        Assert.InRange(took, TimeSpan.Zero, TimeSpan.FromMilliseconds(20));
        Assert.All(site.Local, node => Assert.Equal(CoordinatorState.Up, site.Of(node).State));
    }

    /// <summary>A cluster whose nodes all stay in service, and whose requests do not wait for a range that no node serves.</summary>
    private static RequestSite AllAsked(int nodes, bool isSpeculative = false) => new(
        nodes,
        options => options with
        {
            RemoteFallback = false,
            SpeculativeDelayMin = isSpeculative ? options.SpeculativeDelayMin : null,
            Health = options.Health with { EjectFor = s_ownFault },
        },
        statements: new Statements(isPatient: false));

    /// <summary>There is no memory for its value the first time.</summary>
    private sealed class UnwritableOnce : ICqlValues
    {
        private bool _wasAsked;

        public ReadOnlySpan<byte> PartitionKey => "a"u8;

        public int Count => 1;

        public void Write(CqlValueWriter writer)
        {
            if (!_wasAsked)
            {
                _wasAsked = true;
                throw new InvalidOperationException("no memory");
            }

            writer.WriteBytes("another session"u8);
        }
    }
}
