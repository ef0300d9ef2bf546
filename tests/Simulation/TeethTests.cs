using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Simulation.Tests.Incidents;
using Xunit;

namespace Holdfast.Simulation.Tests;

/// <summary>Each protection is needed: an incident hurts somebody when one option turns it off.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class TeethTests(ITestOutputHelper output)
{
    private static readonly SortedDictionary<string, (string Incident, Func<CqlClusterOptions, CqlClusterOptions> Off)> s_all = new(StringComparer.Ordinal)
    {
        ["ejection after Unavailable"] = ("two peers say goodbye and are blind to nobody", NotEjectedFor(StateChangeReason.ContradictedUnavailable)),
        ["ejection after timeouts"] = ("paused while few come", NotEjectedFor(StateChangeReason.ContradictedTimeout)),
        ["ejection while bootstrapping"] = ("bootstrapping", NotEjectedFor(StateChangeReason.Bootstrapping)),
        ["ejection after errors in a row"] = ("refuses everything at once", NotEjectedFor(StateChangeReason.AttributableFailures)),
        ["ejection after a large share"] = ("reads fail in the cluster", NotEjectedFor(StateChangeReason.ContradictedShare)),
        ["ejection after failed probes"] = ("blind while nobody comes", NotEjectedFor(StateChangeReason.ProbeContradicted)),
        ["probation"] = ("2023-01-24: a node is rebooted and rejoins blind", With(health => health with { ProbationRounds = 0 })),
        ["the last one stays"] = ("two refuse, and then the third one", With(health => health with { KeptUp = 0 })),
        ["last resort"] = ("everybody loses power", options => options with { LastResort = [] }),
        ["retry after Unavailable"] = ("two peers say goodbye and are blind to nobody", NoRetryAfter(AttemptOutcome.Unavailable)),
        ["retry after IsBootstrapping"] = ("bootstrapping", NoRetryAfter(AttemptOutcome.IsBootstrapping)),
        ["retry after Overloaded"] = ("refuses everything at once", NoRetryAfter(AttemptOutcome.Overloaded)),
        ["retry after ServerError"] = ("fails everything at once", NoRetryAfter(AttemptOutcome.ServerError)),
        ["retry after a lost connection"] = ("connections are reset", NoRetryAfter(AttemptOutcome.ConnectionLost)),
        ["retry after ReadTimeout"] = ("reads time out in the cluster", NoRetryAfter(AttemptOutcome.ReadTimeout)),
        ["retry after WriteTimeout"] = ("writes time out in the cluster", NoRetryAfter(AttemptOutcome.WriteTimeout)),
        ["retry after ReadFailure"] = ("reads fail in the cluster", NoRetryAfter(AttemptOutcome.ReadFailure)),
        ["retry after WriteFailure"] = ("writes fail in the cluster", NoRetryAfter(AttemptOutcome.WriteFailure)),
        ["preparing again"] = ("statements are forgotten everywhere", options => options with { PreparesMax = 0 }),
        ["second attempts"] = ("paused", options => options with { SpeculativeDelayMin = null }),
        ["waiting"] = ("everybody refuses for a second", options => options with { QueueRequests = false }),
        ["fast reconnects"] = ("everybody resets its connections", With(health => health with { ReconnectInNeed = TimeSpan.FromHours(1) })),
        ["heartbeats"] = ("loses power", options => options with { HeartbeatInterval = TimeSpan.FromHours(1) }),
        ["topology from nodes in service"] = ("a reimaged host that sees nobody is left alone", options => options with { TopologyFrom = Enum.GetValues<CoordinatorState>() }),
    };

    public static TheoryData<string> All => [.. s_all.Keys];

    [Theory]
    [MemberData(nameof(All))]
    public void Without_it_somebody_is_hurt(string protection)
    {
        Incident incident = IncidentCatalog.Named(s_all[protection].Incident);
        Assert.Contains(new ulong[] { 1, 2, 3 }, seed =>
        {
            IncidentRun run = incident.Play(seed, s_all[protection].Off);
            output.WriteLine($"{run}: {string.Join("; ", run.Broken.Take(3))}");
            return run.Broken.Count > 0;
        });
    }

    private static Func<CqlClusterOptions, CqlClusterOptions> With(Func<HealthOptions, HealthOptions> set) =>
        options => options with { Health = set(options.Health) };

    private static Func<CqlClusterOptions, CqlClusterOptions> NotEjectedFor(StateChangeReason reason) =>
        With(health => health with { EjectFor = [.. health.EjectFor.Where(other => other != reason)] });

    private static Func<CqlClusterOptions, CqlClusterOptions> NoRetryAfter(AttemptOutcome result) =>
        options => options with { RetryOn = [.. options.RetryOn.Where(other => other != result)] };
}
