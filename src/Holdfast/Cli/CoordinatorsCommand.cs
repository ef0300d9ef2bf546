using System.CommandLine;
using Holdfast.Admin;
using Holdfast.Engines.Features;
using static System.FormattableString;
using static Holdfast.Cli.Symbols;

namespace Holdfast.Cli;

/// <summary><c>holdfast coordinators</c>: lists the coordinators, drains or undrains one, and switches the health mode.</summary>
internal static class CoordinatorsCommand
{
    /// <summary>The lines beside the rows: two for the summary, the frame of the table, its caption, and the next prompt.</summary>
    private const int FrameLines = 8;

    private const string AddressHelp = "The Cassandra node's address, with or without its port.";

    private static readonly Option<bool> s_wide = new("--wide", "-w")
    {
        Description = "Also shows the measurements of each Cassandra node. Needs about 200 columns.",
    };
    private static readonly Argument<string> s_drained = Required("ADDRESS", AddressHelp);
    private static readonly Argument<string> s_undrained = Required(
        "ADDRESS",
        $"{AddressHelp} Or the name of a data centre, to tell Holdfast that you have repaired it."
    );
    private static readonly Argument<HealthMode> s_mode = new("MODE")
    {
        Description = "act: avoids a failing Cassandra node while others work. observe: only reports it.",
        CustomParser = result =>
        {
            var modes = Enum.GetValues<HealthMode>();
            var index = Array.FindIndex(modes, mode =>
                $"{mode}".Equals(result.Tokens[0].Value, StringComparison.OrdinalIgnoreCase)
            );
            if (index < 0)
            {
                result.AddError("the mode must be act or observe");
            }

            return modes.ElementAtOrDefault(index);
        },
    };

    public static CommandRow Row =>
        new(
            "coordinators",
            "Shows the state of each Cassandra node that coordinates requests, and the reason for it.",
            Reach.Port,
            [s_wide, Json],
            async run => Show(run, await run.AskAsync(AdminApi.Coordinators))
        )
        {
            Subcommands =
            [
                new(
                    "drain",
                    "Stops sending requests to a Cassandra node, for maintenance. Running requests finish.",
                    Reach.Socket,
                    [s_drained, s_wide, Json],
                    async run => Show(run, await run.AskAsync(AdminApi.Drain, new(run.Get(s_drained))))
                ),
                new(
                    "undrain",
                    "Uses a drained Cassandra node again, as soon as it answers test queries.",
                    Reach.Socket,
                    [s_undrained, s_wide, Json],
                    async run => Show(run, await run.AskAsync(AdminApi.Undrain, new(run.Get(s_undrained))))
                ),
                new(
                    "mode",
                    "Sets whether the instance avoids failing Cassandra nodes, until it restarts.",
                    Reach.Socket,
                    [s_mode, s_wide, Json],
                    async run => Show(run, await run.AskAsync(AdminApi.SetHealthMode, new(run.Get(s_mode))))
                ),
            ],
        };

    /// <summary>Without <c>--wide</c>, the report fits the terminal's window, or else 80 columns.</summary>
    private static void Show(CommandRun run, ClusterView cluster)
    {
        var isWide = run.Get(s_wide);
        var window = isWide || !run.Terminal.IsOutputWatched ? null : run.Terminal.Screen;
        Report report = new() { Width = isWide || window is not null ? null : 80 };
        run.Show(cluster, _ => LayOut(report, cluster, isWide, window?.Profile.Height - FrameLines ?? int.MaxValue), window);
    }

    /// <summary>Adds a small table, and below it the reason for each coordinator that is not up.</summary>
    /// <param name="isWide">Whether to add one table with all columns instead.</param>
    private static Report LayOut(Report report, ClusterView cluster, bool isWide, int lines)
    {
        var lost = cluster.DataCenterInUse == cluster.LocalDataCenter ? "" : $" (lost: requests go to {cluster.DataCenterInUse})";
        var clock = cluster.ClockOffsetSeconds is { } seconds ? Invariant($", clock {seconds * 1000:+0;-0;0} ms off") : "";
        var state = $"health.mode {cluster.Mode.ToString().ToLowerInvariant()}, {(cluster.Serves ? "serves" : "does not serve")}";
        report.Line($"data centre {cluster.LocalDataCenter ?? "not known yet"}{lost}, {state}{clock}");

        // If the rows do not fit, coordinators in service are left out first. Each other one needs up to two more lines for its reason.
        var all = cluster.Coordinators;
        var fitting = all.OrderBy(IsUp).TakeWhile((one, index) => (lines -= IsUp(one) ? 1 : 3) >= 0 || index == 0).ToList();
        Column<CoordinatorView>[] narrow =
        [
            new("address", one => one.Address),
            new("state", one => one.State) { ToneOf = one => IsUp(one) ? Tone.Good : Tone.Warning },
            new("since", one => Invariant($"{one.Since:yyyy-MM-dd HH:mm:ss'Z'}")),
            new("latency", one => IsUp(one) ? Invariant($"{one.LatencySeconds * 1000:0.0} ms") : "-"),
            new("failed", one => $"{one.Failed}"),
        ];
        Column<CoordinatorView>[] wide =
        [
            new("served", one => $"{one.Served}"),
            new("in flight", one => $"{one.InFlight}"),
            new("weight", one => Invariant($"{one.Weight:P0}")),
            new("why", Why),
            new("last contradicted", one => Describe(one.LastContradiction)),
        ];
        report.Table(all.Intersect(fitting), isWide ? [.. narrow, .. wide] : narrow);
        report.Line(fitting.Count < all.Count ? $"and {all.Count - fitting.Count} more; --wide shows all" : null);
        foreach (var coordinator in isWide ? [] : fitting.Where(one => !IsUp(one) && Why(one).Length > 0))
        {
            report.Line($"{coordinator.Address}: {Why(coordinator)}");
        }

        return report;
    }

    private static bool IsUp(CoordinatorView coordinator) => coordinator.State == "Up";

    private static string Why(CoordinatorView coordinator) =>
        coordinator.Reason
        + (coordinator.Evidence is { } evidence ? Describe(evidence) : "")
        + (coordinator.Trouble is { } trouble ? $" ({trouble})" : "");

    private static string Describe(EvidenceView evidence) =>
        $": {evidence.Count} at {evidence.Level}"
        + (evidence.Required > 0 ? $", required {evidence.Required}, alive {evidence.Alive}" : "")
        + (evidence.ContradictedBy is { } other ? $", contradicted by {other}" : "");

    private static string Describe(ContradictionView? last) =>
        last is null ? "never" : Invariant($"{last.At:HH:mm:ss'Z'} {last.Kind} at {last.Level}, served by {last.By}");
}
