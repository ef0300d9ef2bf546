using System.CommandLine;
using System.Globalization;
using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Maintenance;
using Holdfast.Telemetry;
using Spectre.Console;
using static System.FormattableString;

namespace Holdfast.Commands;

/// <summary><c>holdfast status</c>: whether sessions are served, and whether a host may go down.</summary>
internal static class StatusCommand
{
    private const int AddressWidth = 22;
    private const string NotReady = "the instance waits for the storage, or is stopping";

    public static Command Create(Terminal terminal)
    {
        var wait = WaitOption.Create("Waits up to this time until the state is healthy and the instance takes requests. The exit code is 75 if it is not.");
        Option<bool> json = new("--json") { Description = "Prints the state as JSON." };
        Command command = new("status", "Shows whether sessions are served, and whether a Cassandra host may go down.") { wait, json };
        return AdminListener.Attach(terminal, command, changes: false, async (listener, parsed, cancellation) =>
        {
            var time = parsed.GetValue(wait);
            var status = await WaitOption.AskAsync(
                time, () => AskAsync(listener, cancellation),
                FindObstacle, terminal.ReportWaiting, cancellation);
            if (parsed.GetValue(json))
            {
                terminal.WriteJson(status, AdminJson.Default.StatusView);
            }
            else
            {
                Write(terminal.Output, status);
            }

            return time > TimeSpan.Zero && FindObstacle(status) is not null ? ExitCode.NotNow : ExitCode.Success;
        });
    }

    private static async Task<StatusView> AskAsync(AdminListener listener, CancellationToken cancellation)
    {
        var status = await AdminClient.AskAsync(listener, HttpMethod.Get, StatusEndpoints.StatusPath, null, AdminJson.Default.StatusView, cancellation);
        return listener.SessionPort == 0 || listener.SessionPort == new Uri(status.Instance.Address).Port
            ? status
            : throw new AdminRequestException($"the admin port belongs to another instance ({status.Instance.Address}). Is this one running?") { MayPass = true };
    }

    /// <summary>Why <c>--wait</c> goes on. An instance that was taken out of use is not waited for.</summary>
    private static string? FindObstacle(StatusView status) =>
        status.Health != StatusHealth.Healthy ? status.Summary
        : status.Instance.IsInUse || status.Instance.Depooled is not null ? null
        : NotReady;

    internal static void Write(IAnsiConsole console, StatusView status)
    {
        console.Profile.Width = 80;
        var color = status.Health switch { StatusHealth.Healthy => Color.Green, StatusHealth.Degraded => Color.Yellow, _ => Color.Red };
        console.WriteLine(status.Health.ToString().ToUpperInvariant(), new Style(color, decoration: Decoration.Bold));
        console.WriteLine(status.Summary);
        console.WriteLine();
        var addresses = status.Hosts.Select(host => host.Address.Length + 1).Append(AddressWidth).Max(); // an IPv6 address can be longer
        var times = status.Hosts.Select(host => Time(host.Since).Length + 1).Append(0).Max();
        foreach (var host in status.Hosts)
        {
            console.WriteLine($"{host.Address.PadRight(addresses)}{host.State,-11}{Time(host.Since).PadRight(times)}{host.Reason}".TrimEnd());
        }

        if (status.Embedded is { } disk)
        {
            console.WriteLine($"disk           {Size(disk.FreeBytes)} of {Size(disk.SizeBytes)} free");
            console.WriteLine($"last backup    {(disk.LastBackup is null ? "never" : Time(disk.LastBackup))}");
            console.WriteLine($"writes         {(disk.TakesWrites ? "accepted" : "refused")}");
        }

        var instance = status.Instance;
        console.WriteLine($"this instance  {instance.Address}, version {instance.Version.Split('+')[0]}");
        console.WriteLine($"started        {Time(instance.Started)}");
        if (!instance.IsInUse)
        {
            console.WriteLine(instance.Depooled is { } depooled ? $"OUT OF USE     since {Time(depooled.Since)}: {depooled.Reason}" : $"NOT READY      {NotReady}");
        }

        foreach (var warning in status.Warnings)
        {
            console.WriteLine();
            console.WriteLine($"warning: {warning}", new Style(Color.Yellow));
        }
    }

    private static string Size(long bytes) => bytes < 10L << 30 ? Invariant($"{bytes >> 20} MiB") : Invariant($"{bytes >> 30} GiB");

    private static string Time(DateTimeOffset? time) => time is { } at ? StopCheck.Time(at, TimeProvider.System.GetUtcNow()) : "";
}

/// <summary><c>holdfast ok-to-stop</c>: whether a Cassandra host may stop without an outage.</summary>
internal static class OkToStopCommand
{
    public static Command Create(Terminal terminal)
    {
        Argument<string> host = new("HOST") { Description = "The address or the name of the Cassandra host." };
        var wait = WaitOption.Create("Asks again for up to this time, until the answer is yes.");
        Option<bool> withdraw = new("--withdraw") { Description = "Takes back an earlier yes, because the host will not restart." };
        Command command = new("ok-to-stop", "Answers yes if a Cassandra host may stop now. Then no other host gets a yes until this one is back.") { host, wait, withdraw };
        return AdminListener.Attach(terminal, command, changes: true, async (listener, parsed, cancellation) =>
        {
            StopRequest question = new(parsed.GetRequiredValue(host), parsed.GetValue(withdraw));
            var answer = await WaitOption.AskAsync(
                parsed.GetValue(wait),
                () => AdminClient.PostAsync(listener, CoordinatorEndpoints.StopPath, question, AdminJson.Default.StopRequest, AdminJson.Default.StopAnswer, cancellation),
                answer => answer.Verdict is StopVerdict.NotNow or StopVerdict.Unknown ? answer.Reason : null, terminal.ReportWaiting, cancellation);
            foreach (var warning in answer.Warnings)
            {
                terminal.Error.MarkupLineInterpolated($"[yellow]warning:[/] {warning}");
            }

            var (verdict, exitCode) = answer.Verdict switch
            {
                StopVerdict.Yes => ("yes", ExitCode.Success),
                StopVerdict.NotNow => ("not now", ExitCode.NotNow),
                StopVerdict.Unknown => ("cannot tell", ExitCode.Failure),
                _ => ("no", ExitCode.Failure),
            };
            terminal.Output.MarkupLineInterpolated($"{verdict}: {answer.Reason}");
            return exitCode;
        });
    }
}

/// <summary><c>holdfast depool</c> and <c>holdfast pool</c>: take the running server out of use, and back.</summary>
internal static class PoolCommands
{
    public static Command Depool(Terminal terminal)
    {
        Option<string> reason = new("--reason") { Description = "The reason, for other operators.", HelpName = "TEXT", Required = true };
        Command command = new("depool", "Takes the running server out of use: /readyz returns 503, and requests are still served.") { reason };
        return AdminListener.Attach(terminal, command, changes: true, (listener, parsed, cancellation) =>
            SetAsync(terminal, listener, parsed.GetRequiredValue(reason), "out of use. 'holdfast pool' takes it back.", cancellation));
    }

    public static Command Pool(Terminal terminal) => AdminListener.Attach(
        terminal, new("pool", "Takes the running server back into use."), changes: true,
        (listener, _, cancellation) => SetAsync(terminal, listener, null, "in use.", cancellation));

    private static async Task<int> SetAsync(Terminal terminal, AdminListener listener, string? reason, string done, CancellationToken cancellation)
    {
        var answer = await AdminClient.PostAsync(
            listener, StatusEndpoints.PoolPath, new PoolRequest(reason), AdminJson.Default.PoolRequest, AdminJson.Default.PoolAnswer, cancellation);
        terminal.Output.WriteLine(done);
        if (answer.NotKept is { } problem)
        {
            terminal.Error.MarkupLineInterpolated($"[yellow]warning:[/] only until the server restarts, because its folder cannot be written ({problem}).");
        }

        return ExitCode.Success;
    }
}

/// <summary>The option <c>--wait</c>: asks the server again until the answer is good or the time is over.</summary>
internal static class WaitOption
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    public static Option<TimeSpan> Create(string description) => new("--wait")
    {
        Description = description,
        HelpName = "TIME",
        CustomParser = result =>
        {
            if (!SettingFormat.TryParseDuration(result.Tokens[0].Value, TimeSpan.Zero, TimeSpan.FromDays(1), out var time))
            {
                result.AddError("--wait needs a time with its unit, such as 30s or 15m");
            }

            return time;
        },
    };

    /// <summary>Returns the first good answer, or the last one. While there is time, a server that may be restarting is asked again.</summary>
    /// <param name="findObstacle">Why the answer is not good yet; null if it is good.</param>
    /// <param name="report">Gets each new reason to wait.</param>
    public static async Task<T> AskAsync<T>(
        TimeSpan wait, Func<Task<T>> ask, Func<T, string?> findObstacle, Action<string> report, CancellationToken cancellation)
    {
        var began = TimeProvider.System.GetTimestamp();
        string? reported = null;
        while (true)
        {
            var isLast = TimeProvider.System.GetElapsedTime(began) + s_interval > wait;
            string? obstacle;
            try
            {
                var answer = await ask();
                obstacle = findObstacle(answer);
                if (isLast || obstacle is null)
                {
                    return answer;
                }
            }
            catch (AdminRequestException failure) when (failure.MayPass && !isLast)
            {
                obstacle = failure.Message;
            }

            if (obstacle != reported)
            {
                report(obstacle);
                reported = obstacle;
            }

            await Task.Delay(s_interval, TimeProvider.System, cancellation);
        }
    }
}

/// <summary><c>holdfast top</c>: requests a second by method and status, live from the running server.</summary>
internal static class TopCommand
{
    /// <summary>The lines of a table beside its rows: titles, rule and margins.</summary>
    private const int TableFrameLines = 4;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    public static Command Create(Terminal terminal)
    {
        Option<bool> once = new("--once") { Description = "Prints once, after two seconds, and exits. This is the default where standard output is no terminal." };
        Option<bool> json = new("--json") { Description = "Prints the counters since the start of the server as JSON, and exits." };
        Command top = new("top", "Shows requests by method and status.") { once, json };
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
                    (terminal.IsOutputWatched ? terminal.Screen : terminal.Output).Write(View(before, await AskAsync(listener, cancellation), int.MaxValue));
                }
                else
                {
                    await terminal.Screen.Live(View(null, before, terminal.Screen.Profile.Height)).Overflow(VerticalOverflow.Crop).StartAsync(async live =>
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
        AdminClient.AskAsync(listener, HttpMethod.Get, StatusEndpoints.RequestsPath, content: null, AdminJson.Default.RequestReport, cancellation);

    /// <summary>Shows the rates between two reports. Without the first report, or after a restart, shows the rates since the start.</summary>
    /// <param name="height">The lines of the window.</param>
    private static Table View(RequestReport? before, RequestReport after, int height)
    {
        before = before?.Seconds < after.Seconds ? before : new(0, []);
        var earlier = before.Requests.ToDictionary(one => (one.Method, one.Status), one => one.Count);
        var table = Terminal.CreateTable("method", "status", "requests/s");
        foreach (var (rate, one) in after.Requests
            .Select(one => ((one.Count - earlier.GetValueOrDefault((one.Method, one.Status))) / (after.Seconds - before.Seconds), one))
            .Where(row => row.Item1 > 0).OrderByDescending(row => row.Item1).Take(Math.Max(1, height - TableFrameLines)))
        {
            table.AddRow(one.Method, one.Status.ToString(CultureInfo.InvariantCulture), rate.ToString(rate < 10 ? "0.#" : "0", CultureInfo.InvariantCulture));
        }

        return table;
    }
}
