using System.CommandLine;
using Holdfast.Admin;
using Holdfast.Engines;
using Holdfast.Observing;
using Holdfast.Peers;
using Holdfast.Proxy.Instances;
using Holdfast.Proxying;
using Spectre.Console;
using static System.FormattableString;

namespace Holdfast.Cli;

/// <summary><c>holdfast status</c>: whether sessions are served, and whether a host may go down.</summary>
internal static class StatusCommand
{
    private const int AddressWidth = 22;
    private const string NotReady = "the instance waits for the storage, or is stopping";
    private const string NoOther = "No other instance is known to serve. Start one before you stop the last.";

    public static Command Create(Terminal terminal)
    {
        var wait = WaitOption.Create(
            "Waits up to this time until the instance is healthy and takes requests. Otherwise exits with 75."
        );
        Option<bool> json = new("--json") { Description = "Prints the state as JSON." };
        Option<bool> ofProxy = new("--proxy")
        {
            Description =
                "Asks the proxy on this machine. Without this option, the proxy is asked only if no instance answers, and never with --wait.",
        };
        Option<bool> redundant = new("--redundant")
        {
            Description =
                "Exits with 75 unless this instance is healthy and another one is serving. Ask this before you stop an instance.",
        };
        Command command = new("status", "Shows whether sessions are served, and whether the storage would survive losing a host.")
        {
            wait,
            json,
            ofProxy,
            redundant,
        };
        return AdminListener.Attach(terminal, command, changes: false, async (listener, parsed, cancellation) =>
        {
            var (time, needsOther) = (parsed.GetValue(wait), parsed.GetValue(redundant));
            var isCheck = time > TimeSpan.Zero || needsOther;

            // A loop that restarts instances waits for this one. A healthy proxy beside it must not end that wait.
            var mayFallBack = listener is { SessionPort: 0, Data: null } && (!isCheck || listener.Sockets.Count == 0);
            var answer = await WaitOption.AskAsync(
                time,
                async () =>
                    RefuseOld(await AskEitherAsync(listener, parsed.GetValue(ofProxy) || listener.IsProxy, mayFallBack, cancellation)),
                found => FindObstacle(found) ?? (needsOther && !IsRedundant(found) ? NoOther : null),
                terminal.ReportWaiting,
                cancellation
            );
            switch (answer, parsed.GetValue(json))
            {
                case ({ Proxy: { } proxy }, true):
                    terminal.WriteJson(proxy, ProxyJson.Default.ProxyStatus);
                    break;
                case ({ Proxy: { } proxy }, false):
                    ProxyStatusText.Write(terminal.Output, proxy);
                    break;
                case (_, true):
                    terminal.WriteJson(answer.Instance!, AdminJson.Default.StatusView);
                    break;
                default:
                    Write(terminal.Output, answer.Instance!);
                    break;
            }

            if (needsOther && !IsRedundant(answer))
            {
                return terminal.Fail(NoOther, ExitCode.NotNow);
            }

            return isCheck && FindObstacle(answer) is not null ? ExitCode.NotNow : ExitCode.Success;
        });
    }

    /// <summary>The answer of a server that is too old lacks fields. A proxy keeps running through an upgrade of its package.</summary>
    private static Answer RefuseOld(Answer answer) =>
        (answer.Proxy?.Version ?? answer.Instance!.Instance.Version) is var version && ReleaseInfo.IsTooOld(version)
            ? throw new AdminRequestException(
                $"the server is Holdfast {version}, and this command needs {ReleaseInfo.OldestPeer} or later. Upgrade and restart the server."
            )
            : answer;

    /// <summary>A web server has only a proxy. A user who has named an instance is never shown a proxy in its place.</summary>
    private static async Task<Answer> AskEitherAsync(
        AdminListener listener,
        bool onlyProxy,
        bool mayFallBack,
        CancellationToken cancellation
    )
    {
        if (onlyProxy)
        {
            return await AskProxyAsync();
        }

        try
        {
            return new(await AskAsync(listener, cancellation), null);
        }
        catch (AdminRequestException) when (mayFallBack)
        {
            var asking = AskProxyAsync();
            await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!asking.IsCompletedSuccessfully)
            {
                throw;
            }

            return await asking;
        }

        async Task<Answer> AskProxyAsync() =>
            new(
                null,
                await AdminClient.AskAsync(
                    listener.OfProxy(),
                    HttpMethod.Get,
                    ProxyStatus.Path,
                    null,
                    ProxyJson.Default.ProxyStatus,
                    cancellation
                )
            );
    }

    private static async Task<StatusView> AskAsync(AdminListener listener, CancellationToken cancellation)
    {
        var status = await AdminClient.AskAsync(
            listener,
            HttpMethod.Get,
            StatusEndpoints.StatusPath,
            null,
            AdminJson.Default.StatusView,
            cancellation
        );
        var address = new Uri(status.Instance.Address);
        return listener.SessionPort == 0 || address.Scheme is not ("http" or "https") || listener.SessionPort == address.Port
            ? status
            : throw new AdminRequestException(
                $"the admin port belongs to another instance ({status.Instance.Address}). Is this one running?"
            )
            {
                MayPass = true,
            };
    }

    /// <summary>Why <c>--wait</c> goes on. An instance that was taken out of use is not waited for.</summary>
    private static string? FindObstacle(Answer answer) =>
        answer.Proxy is not { } proxy ? FindObstacle(answer.Instance!)
        : proxy.Health == StatusHealth.Healthy ? null
        : proxy.Summary;

    private static string? FindObstacle(StatusView status) =>
        status.Health != StatusHealth.Healthy ? status.Summary
        : status.Instance.IsInUse || status.Instance.Depooled is not null ? null
        : NotReady;

    private static bool IsRedundant(Answer answer) =>
        answer.Proxy is { } proxy
            ? proxy.Instances.Count(one => one.Is(InstanceState.Serving)) > 1
            : HasServingPeer(answer.Instance!.Instances);

    /// <summary>A depooled peer still serves requests, so it can replace an instance that is depooled too.</summary>
    internal static bool HasServingPeer(IReadOnlyList<PeerView> instances)
    {
        var isDepooled = instances.Any(one => one is { IsThis: true, State: PeerState.Depooled });
        return instances
            .Where(one => one is { IsThis: false, ClientsFail: false })
            .Any(one => one.State == PeerState.Serving || (isDepooled && one.State == PeerState.Depooled));
    }

    internal static void WriteHealth(IAnsiConsole console, StatusHealth health, string summary)
    {
        console.Profile.Width = 80;
        var color = health switch
        {
            StatusHealth.Healthy => Color.Green,
            StatusHealth.Degraded => Color.Yellow,
            _ => Color.Red,
        };
        console.WriteLine(health.ToString().ToUpperInvariant(), new Style(color, decoration: Decoration.Bold));
        console.WriteLine(summary);
        console.WriteLine();
    }

    internal static void Write(IAnsiConsole console, StatusView status)
    {
        WriteHealth(console, status.Health, status.Copies is null ? status.Summary : $"{status.Summary}\n{status.Copies}");
        WriteUsers(console, status.Users);
        var addresses = status.Hosts.Select(host => host.Address.Length + 1).Append(AddressWidth).Max(); // an IPv6 address can be longer
        var times = status.Hosts.Select(host => Time(host.Since).Length + 1).Append(0).Max();
        foreach (var host in status.Hosts)
        {
            console.WriteLine(
                $"{host.Address.PadRight(addresses)}{host.State, -11}{Time(host.Since).PadRight(times)}{host.Reason}".TrimEnd()
            );
        }

        if (status.Sessions is { } sessions)
        {
            console.WriteLine($"sessions       {sessions.Summary}");
        }

        if (status.Embedded is { } disk)
        {
            console.WriteLine($"disk           {Size(disk.FreeBytes)} of {Size(disk.SizeBytes)} free");
            console.WriteLine($"last backup    {(disk.LastBackup is null ? "never" : Time(disk.LastBackup))}");
            console.WriteLine($"new keys       {(disk.TakesWrites ? "accepted" : "refused")}");
        }

        var instance = status.Instance;
        console.WriteLine($"this instance  {instance.Address}, version {instance.Version.Split('+')[0]}");
        console.WriteLine($"started        {Time(instance.Started)}");
        if (!instance.IsInUse)
        {
            console.WriteLine(
                instance switch
                {
                    { Depooled: { } depooled } => $"OUT OF USE     since {Time(depooled.Since)}: {depooled.Reason}",
                    { LeftPool: not null } => "LEFT THE POOL  it returns by itself",
                    _ => $"NOT READY      {NotReady}",
                }
            );
        }

        if (instance.WaitingCommands > 0)
        {
            console.WriteLine(
                Invariant($"waiting        Redis commands that wait for the storage: {instance.WaitingCommands}"),
                new Style(Color.Yellow)
            );
        }

        UsageText.Write(console, [.. status.Passwords, .. status.Ports]);
        WriteInstances(console, status.Instances);

        if (status.Move is { } move)
        {
            console.WriteLine();
            console.WriteLine($"move: {move.Summary}");
        }

        WriteFindings(console, status.Warnings, status.Refusals);
    }

    internal static void WriteUsers(IAnsiConsole console, UserReport? users, bool isLowerBound = false)
    {
        if (users is null)
        {
            return;
        }

        var (expired, deleted, flushed, unknown) = users.Misses;
        var qualifier = (isLowerBound ? "at least " : "") + (users.IsEstimate ? "about " : "");
        console.WriteLine(Invariant($"users          sessions in use: {qualifier}{users.InUse:N0}"));
        foreach (var keys in users.SessionKeys)
        {
            var framework = keys.Framework is null ? "" : $"{keys.Framework}, ";
            console.WriteLine(
                Invariant($"application    {framework}{keys.Pattern} in database {keys.Database}: {keys.InUse:N0} in use")
            );
            if (keys.Summary is { } summary)
            {
                console.WriteLine($"               {summary}");
            }
        }

        console.WriteLine(Invariant($"since start    logins: {users.Logins:N0}, logouts: {users.Logouts:N0}"));
        console.WriteLine(
            Invariant(
                $"misses         expired: {expired:N0}, deleted: {deleted:N0}, flushed: {flushed:N0}, unknown: {unknown:N0}"
            )
        );
        foreach (var flush in users.Flushes)
        {
            console.WriteLine($"flush          {flush.Summary}", new Style(Color.Yellow));
        }

        console.WriteLine();
    }

    internal static void WriteFindings(IAnsiConsole console, IEnumerable<string> warnings, IEnumerable<RefusalView> refusals)
    {
        foreach (var warning in warnings)
        {
            console.WriteLine();
            console.WriteLine($"warning: {warning}", new Style(Color.Yellow));
        }

        foreach (var refusal in refusals)
        {
            var count = refusal.Count == 1 ? "1 request" : Invariant($"{refusal.Count} requests");
            console.WriteLine();
            console.WriteLine(
                $"refused: {count}, the last at {Time(refusal.Last)} from {refusal.LastClient}",
                new Style(Color.Yellow)
            );
            console.WriteLine($"cause:   {refusal.Cause}");
            console.WriteLine($"remedy:  {refusal.Remedy}");
        }
    }

    private static void WriteInstances(IAnsiConsole console, IReadOnlyList<PeerView> instances)
    {
        if (instances.Count == 0)
        {
            return;
        }

        console.WriteLine();
        console.WriteLine("instances");
        var (machines, addresses) = (instances.Max(one => one.Machine.Length) + 1, instances.Max(one => one.Address.Length) + 1);
        foreach (var one in instances)
        {
            var place = one.Machine.PadRight(machines) + one.Address.PadRight(addresses);
            console.WriteLine($"  {place}{one.State, -12}{one.Version.Split('+')[0]}{(one.IsThis ? " (this one)" : "")}");
        }

        if (!HasServingPeer(instances))
        {
            console.WriteLine($"  {NoOther}");
        }
    }

    private static string Size(long bytes) =>
        bytes < 10L << 30 ? Invariant($"{bytes >> 20} MiB") : Invariant($"{bytes >> 30} GiB");

    internal static string Time(DateTimeOffset? time) =>
        time is { } at ? ShortTime.Format(at, TimeProvider.System.GetUtcNow()) : "";

    /// <summary>Exactly one of the two is set.</summary>
    private sealed record Answer(StatusView? Instance, ProxyStatus? Proxy);
}
