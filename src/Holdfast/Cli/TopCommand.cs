using System.CommandLine;
using System.Globalization;
using Holdfast.Admin;
using Holdfast.Telemetry;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast top</c>: Redis commands and HTTP requests a second, and who writes most, live from the running server.</summary>
internal static class TopCommand
{
    /// <summary>The lines of a table beside its rows: titles, rule and margins.</summary>
    private const int TableFrameLines = 4;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    public static Command Create(Terminal terminal)
    {
        Option<bool> once = new("--once")
        {
            Description = "Prints once, after two seconds, and exits. This is the default if the output is redirected.",
        };
        Option<bool> json = new("--json")
        {
            Description =
                "Prints JSON and exits: the counters since the server's start, and the top prefixes and writers of the last minute.",
        };
        Command top = new("top", "Shows Redis commands and HTTP requests by result and key prefix, and who writes most.")
        {
            once,
            json,
        };
        return AdminListener.Attach(terminal, top, changes: false, async (listener, parsed, cancellation) =>
        {
            try
            {
                var before = await AskAsync(listener, cancellation);
                if (parsed.GetValue(json))
                {
                    terminal.WriteJson(before, AdminJson.Default.RequestReport);
                }
                else if (parsed.GetValue(once) || !terminal.IsOutputWatched)
                {
                    await Task.Delay(s_interval, TimeProvider.System, cancellation);
                    (terminal.IsOutputWatched ? terminal.Screen : terminal.Output).Write(
                        View(before, await AskAsync(listener, cancellation), int.MaxValue)
                    );
                }
                else
                {
                    await terminal
                        .Screen.Live(View(null, before, terminal.Screen.Profile.Height))
                        .Overflow(VerticalOverflow.Crop)
                        .Cropping(VerticalOverflowCropping.Bottom)
                        .StartAsync(async live =>
                        {
                            while (!await Terminal.IsQuitTypedAsync(s_interval, cancellation))
                            {
                                var after = await AskAsync(listener, cancellation);
                                live.UpdateTarget(View(before, after, terminal.Screen.Profile.Height));
                                before = after;
                            }
                        });
                }
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                // Ctrl+C is the usual end.
            }

            return ExitCode.Success;
        });
    }

    private static Task<RequestReport> AskAsync(AdminListener listener, CancellationToken cancellation) =>
        AdminClient.AskAsync(
            listener,
            HttpMethod.Get,
            StatusEndpoints.RequestsPath,
            content: null,
            AdminJson.Default.RequestReport,
            cancellation
        );

    /// <param name="height">The lines of the window. The prefixes and the writers get those that the rates leave.</param>
    private static Rows View(RequestReport? before, RequestReport after, int height) =>
        new([Rates(before, after, height), .. PrefixTable.Of(after.Prefixes), .. WriterTable.Of(after.Writers)]);

    /// <summary>Shows the rates between two reports. Without the first report, or after a restart, shows the rates since the start.</summary>
    /// <param name="height">The lines of the window.</param>
    private static Table Rates(RequestReport? before, RequestReport after, int height)
    {
        var (earlier, since) = before?.Seconds < after.Seconds ? (CountsOf(before), before.Seconds) : ([], 0);
        var rates =
            from one in CountsOf(after)
            let rate = (one.Value - earlier.GetValueOrDefault(one.Key)) / (after.Seconds - since)
            where rate > 0
            orderby rate descending
            select (one.Key.Request, one.Key.Result, rate.ToString(rate < 10 ? "0.#" : "0", CultureInfo.InvariantCulture));
        var table = Terminal.CreateTable("request", "result", "requests/s");
        foreach (var (request, result, rate) in rates.Take(Math.Max(1, height - TableFrameLines)))
        {
            table.AddRow(request, result, rate);
        }

        return table;
    }

    private static Dictionary<(string Request, string Result), long> CountsOf(RequestReport report) =>
        report
            .HttpRequests.Select(one => (Key: (one.Method, one.Status.ToString(CultureInfo.InvariantCulture)), one.Count))
            .Concat(report.Commands.Select(one => ((one.Command, one.Result), one.Count)))
            .ToDictionary();
}
