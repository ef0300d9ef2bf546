using System.CommandLine;
using System.Globalization;
using Holdfast.Admin;
using Holdfast.Engines.Features;
using Spectre.Console;
using static System.FormattableString;

namespace Holdfast.Cli;

/// <summary>
/// <c>holdfast coordinators</c>: lists the coordinators of the running server, drains or undrains a coordinator, and switches the health
/// mode.
/// </summary>
internal static class CoordinatorsCommand
{
    public static Command Create(Terminal terminal)
    {
        Command coordinators = Asking(
            terminal, new("coordinators", "Shows the state of each Cassandra node that coordinates requests, and the reason for it."),
            _ => (HttpMethod.Get, CoordinatorEndpoints.Path, null),
            isRead: true);
        coordinators.Add(Moving(
            terminal, "drain", "Stops sending requests to a Cassandra node, for maintenance. Running requests finish.", CoordinatorEndpoints.DrainPath,
            "The Cassandra node's address, with or without its port."));
        coordinators.Add(Moving(
            terminal, "undrain", "Uses a drained Cassandra node again, as soon as it answers test queries.", CoordinatorEndpoints.UndrainPath,
            "The Cassandra node's address, with or without its port. Or the name of a data centre, to tell Holdfast that you have repaired it."));
        Argument<HealthMode> mode = new("MODE") { Description = "act: avoids a failing Cassandra node while others work. observe: only reports it." };
        Command switching = new("mode", "Sets whether the instance avoids failing Cassandra nodes, until it restarts.") { mode };
        coordinators.Add(Asking(terminal, switching, parsed => (
            HttpMethod.Post, CoordinatorEndpoints.ModePath,
            JsonContent.Create(new HealthModeRequest(parsed.GetRequiredValue(mode)), AdminJson.Default.HealthModeRequest))));
        return coordinators;
    }

    private static Command Moving(Terminal terminal, string name, string description, string path, string addressHelp)
    {
        Argument<string> address = new("ADDRESS") { Description = addressHelp };
        return Asking(terminal, new(name, description) { address }, parsed => (
            HttpMethod.Post, path,
            JsonContent.Create(new CoordinatorRequest(parsed.GetRequiredValue(address)), AdminJson.Default.CoordinatorRequest)));
    }

    private static Command Asking(
        Terminal terminal, Command command, Func<ParseResult, (HttpMethod Method, string Path, HttpContent? Content)> question, bool isRead = false)
    {
        Option<bool> wide = new("--wide", "-w") { Description = "Also shows the measurements of each Cassandra node. Needs about 200 columns." };
        Option<bool> json = new("--json") { Description = "Prints the answer of the server as JSON." };
        command.Add(wide);
        command.Add(json);
        return AdminListener.Attach(terminal, command, changes: !isRead, async (listener, parsed, cancellation) =>
        {
            var (method, path, content) = question(parsed);
            using (content)
            {
                var type = AdminJson.Default.ClusterView;
                var cluster = await AdminClient.AskAsync(listener, method, path, content, type, cancellation);
                if (parsed.GetValue(json))
                {
                    terminal.WriteJson(cluster, type);
                }
                else
                {
                    CoordinatorTableView.Write(terminal, cluster, parsed.GetValue(wide));
                }
            }

            return ExitCode.Success;
        });
    }
}

internal static class CoordinatorTableView
{
    /// <summary>The lines beside the rows: two for the summary, the frame of the table, its caption, and the next prompt.</summary>
    private const int FrameLines = 8;

    /// <summary>Writes at most 80 columns: a small table, and below it the reason for each coordinator that is not up.</summary>
    /// <param name="isWide">Whether to write one table with all columns instead.</param>
    public static void Write(Terminal terminal, ClusterView cluster, bool isWide)
    {
        IAnsiConsole console = isWide || !terminal.IsOutputWatched ? terminal.Output : terminal.Screen;
        console.Profile.Width = isWide || terminal.IsOutputWatched ? console.Profile.Width : 80;
        console.MarkupLineInterpolated(
            $"data centre [bold]{cluster.LocalDataCenter ?? "not known yet"}[/]{Lost(cluster)}, health.mode {cluster.Mode.ToString().ToLowerInvariant()}, {(cluster.Serves ? "serves" : "does not serve")}{Clock(cluster.ClockOffsetSeconds)}");
        string[] titles = isWide
            ? ["address", "state", "since", "latency", "failed", "served", "in flight", "weight", "why", "last contradicted"]
            : ["address", "state", "since", "latency", "failed"];
        Table table = Terminal.CreateTable(titles);

        // If the rows do not fit, coordinators in service are left out first. Each other one needs up to two more lines for its reason.
        int lines = isWide || !terminal.IsOutputWatched ? int.MaxValue : console.Profile.Height - FrameLines;
        var fitting = cluster.Coordinators.OrderBy(IsUp).TakeWhile((one, index) => (lines -= IsUp(one) ? 1 : 3) >= 0 || index == 0).ToList();
        if (fitting.Count < cluster.Coordinators.Count)
        {
            table.Caption($"and {cluster.Coordinators.Count - fitting.Count} more; --wide shows all");
        }

        foreach (CoordinatorView coordinator in cluster.Coordinators.Intersect(fitting))
        {
            Text[] cells =
            [
                new(coordinator.Address),
                new(coordinator.State, new Style(IsUp(coordinator) ? Color.Green : Color.Yellow)),
                new(coordinator.Since?.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture) ?? ""),
                new(IsUp(coordinator) ? Invariant($"{coordinator.LatencySeconds * 1000:0.0} ms") : "-"),
                new(Invariant($"{coordinator.Failed}")),
                new(Invariant($"{coordinator.Served}")),
                new(Invariant($"{coordinator.InFlight}")),
                new(Invariant($"{coordinator.Weight:P0}")),
                new(Why(coordinator)),
                new(Contradicted(coordinator.LastContradiction)),
            ];
            table.AddRow(cells[..titles.Length]);
        }

        console.Write(table);
        foreach (CoordinatorView coordinator in isWide ? [] : fitting.Where(one => !IsUp(one) && Why(one).Length > 0))
        {
            console.MarkupLineInterpolated($"{coordinator.Address}: {Why(coordinator)}");
        }
    }

    private static bool IsUp(CoordinatorView coordinator) => coordinator.State == "Up";

    private static string Why(CoordinatorView coordinator)
    {
        string evidence = coordinator.Evidence is not { } e ? ""
            : Invariant($": {e.Count} at {e.Level}{(e.Required > 0 ? Invariant($", required {e.Required}, alive {e.Alive}") : "")}{(e.ContradictedBy is null ? "" : $", contradicted by {e.ContradictedBy}")}");
        string trouble = coordinator.Trouble is { } reason ? $" ({reason})" : "";
        return $"{coordinator.Reason}{evidence}{trouble}";
    }

    private static string Contradicted(ContradictionView? last) => last is null
        ? "never"
        : Invariant($"{last.At:HH:mm:ss'Z'} {last.Kind} at {last.Level}, served by {last.By}");

    private static string Lost(ClusterView cluster) =>
        cluster.DataCenterInUse == cluster.LocalDataCenter ? "" : $" (lost: requests go to {cluster.DataCenterInUse})";

    private static string Clock(double? offset) => offset is { } seconds ? Invariant($", clock {seconds * 1000:+0;-0;0} ms off") : "";
}
