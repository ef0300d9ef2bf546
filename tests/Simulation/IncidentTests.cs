using Holdfast.Simulation.Tests.Incidents;
using Xunit;

namespace Holdfast.Simulation.Tests;

/// <summary>Every incident by name, each with two instances whose clocks differ by 2 ms, one on protocol v5 and one on v4.</summary>
public sealed class IncidentTests(ITestOutputHelper output)
{
    /// <summary>Only <c>./test --long</c> plays these. Each is a long variant of another incident, or of <c>RebootLoopTests</c>.</summary>
    private static readonly string[] s_longReplays =
    [
        "nodes are rebooted in turn and rejoin blind",
        "more nodes than replicas, rebooted in turn, and blind",
        "blind for ever",
        "rejoins blind to some peers only",
        "everybody is blind to some",
        "everybody answers late",
        "everybody loses power",
    ];

    public static TheoryData<string> Names =>
        [.. IncidentCatalog.All.Except(TestRun.IsLong ? [] : s_longReplays.Select(IncidentCatalog.Named)).Select(incident => incident.Name)];

    [Fact]
    public void Nobody_notices_the_incident_of_2023() => Nobody_notices("2023-01-24: a node is rebooted and rejoins blind");

    [Theory]
    [MemberData(nameof(Names))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Nobody_notices(string name)
    {
        foreach (int seed in Enumerable.Range(1, TestRun.Count(1, whenLong: 1, whenSoak: 3)))
        {
            IncidentRun run = IncidentCatalog.Named(name).Play((ulong)seed);
            output.WriteLine(run.ToString());
            if (run.Broken.Count > 0)
            {
                output.WriteLine(string.Join(Environment.NewLine, run.Log.TakeLast(200)));
                output.WriteLine(string.Join(Environment.NewLine, run.Broken.Take(10)));
            }

            Assert.Empty(run.Broken);
        }
    }

    /// <summary>The falsification: the same harness finds what the original system did to its users.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Without_protection_a_third_of_the_requests_fail_while_a_node_is_blind()
    {
        Incident incident = IncidentCatalog.Named("2023-01-24: a node is rebooted and rejoins blind");
        Incident unprotected = incident with { Site = incident.Site with { Protection = false }, MayFail = true, Bars = [], Lasts = TimeSpan.FromMinutes(6) };

        IncidentRun run = unprotected.Play(1);

        output.WriteLine(run.ToString());
        Assert.InRange(run.FailedWhileBlind, 0.25, 0.40);
    }
}
