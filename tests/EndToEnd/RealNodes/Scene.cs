using Holdfast.Acceptance.Cluster;
using Holdfast.Testing.Incidents.Plans;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>What happens to the real nodes, in the lab's terms, and what Holdfast promises meanwhile.</summary>
/// <param name="Name">For <c>--scenes</c>.</param>
/// <param name="Title">For the table.</param>
/// <param name="Plan">Its faults, which follow each other.</param>
internal sealed record Scene(string Name, string Title, FaultPlan Plan)
{
    /// <summary>The least time for which users come. They also stay until the cluster is well again.</summary>
    public double Seconds { get; init; } = 15;

    /// <summary>Each fault waits for the yes of <c>ok-to-stop</c>, instead of the end of the fault before.</summary>
    public bool AsksFirst { get; init; }

    /// <summary>A lightweight transaction has several rounds. It can miss the deadline, or be lost with its data centre.</summary>
    public bool AtomicMayFail { get; init; }

    /// <summary>The other data centre can lack the latest writes, and it has locks of its own.</summary>
    public bool MayBeStale { get; init; }

    /// <summary>The lost data centre is last, because its stale values would count against a later scene.</summary>
    public static IReadOnlyList<Scene> All { get; } =
    [
        new("quiet", "no fault", FaultPlan.Of()),
        new("killed", "killed node", One("kill", "eqiad-3", "for=5s")),
        new("paused", "paused node", OfTheLab("paused")),
        new("cut-off", "cut-off node", OfTheLab("cut off while it runs")),
        // Long enough for gocql, which tries a lost node again once a minute.
        new("blind", "blind node", One("rejoin-blind", "eqiad-2", "for=50s")),
        new("slow", "slow cluster", One("stutter", "eqiad codfw", "for=15s")) { AtomicMayFail = true },
        new(
            "reboot",
            "rolling reboot",
            FaultPlan.InTurn(["eqiad-1", "eqiad-2", "eqiad-3"], TimeSpan.Zero, "rejoin-blind", "for=5s")
        )
        {
            AsksFirst = true,
        },
        new("lost-dc", "lost data centre", One("kill", "eqiad", "for=15s")) { AtomicMayFail = true, MayBeStale = true },
    ];

    private static FaultPlan One(string kind, string nodes, string lasts) =>
        FaultPlan.Of(new PlannedFault(TimeSpan.Zero, kind, nodes, lasts));

    private static FaultPlan OfTheLab(string name) =>
        SocketIncident.Rows.SelectMany(row => row).Single(one => one.Name == name).Plan;
}
