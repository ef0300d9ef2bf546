using System.CommandLine;
using Holdfast.Admin;
using Holdfast.Engines;
using Holdfast.Proxy.Instances;
using Holdfast.Telemetry;
using Spectre.Console;
using static Holdfast.Cli.Symbols;

namespace Holdfast.Cli;

/// <summary>The commands that show how the running server is doing.</summary>
internal static class StatusCommands
{
    /// <summary>The lines of a table beside its rows: titles, rule and margins.</summary>
    private const int TableFrameLines = 4;

    private static readonly TimeSpan s_topInterval = TimeSpan.FromSeconds(2);

    private static readonly Option<TimeSpan> s_wait = WaitOption.Create(
        "Waits up to this time until the instance is healthy and takes requests. Otherwise exits with 75."
    );
    private static readonly Option<bool> s_proxy = Flag(
        "--proxy",
        "Asks the proxy on this machine. Without this option, the proxy is asked only if no instance answers, and never with --wait."
    );
    private static readonly Option<bool> s_redundant = Flag(
        "--redundant",
        "Exits with 75 unless this instance is healthy and another one is serving. Ask this before you stop an instance."
    );
    private static readonly Option<bool> s_once = Flag(
        "--once",
        "Prints once, after two seconds, and exits. This is the default if the output is redirected."
    );

    public static CommandRow[] Rows =>
        [
            new(
                "status",
                "Shows whether sessions are served, and whether the storage would survive losing a host.",
                Reach.Port,
                [s_wait, Json, s_proxy, s_redundant],
                StatusAsync
            ),
            SessionsCommands.Row,
            new(
                "top",
                "Shows Redis commands and HTTP requests by result and key prefix, and who writes most.",
                Reach.Port,
                [s_once, Json],
                TopAsync
            ),
            CoordinatorsCommand.Row,
            new(
                "healthcheck",
                "Exits with 0 if the server is alive, even while its storage is away. For the health check of a container.",
                Reach.Port,
                [],
                HealthcheckAsync
            ),
        ];

    private static async Task StatusAsync(CommandRun run)
    {
        var (wait, needsOther) = (run.Get(s_wait), run.Get(s_redundant));
        var isCheck = wait > TimeSpan.Zero || needsOther;
        run.IfRefused(refusal => isCheck && refusal.MayPass, ExitCode.NotNow);

        // A loop that restarts instances waits for this one. A healthy proxy beside it must not end that wait.
        var mayFallBack = run.Server is { SessionPort: 0, Data: null } && (!isCheck || run.Server.Sockets.Count == 0);
        var answer = await WaitOption.AskAsync(
            wait,
            async () => RefuseOld(await AskEitherAsync(run, mayFallBack)),
            found => found.Obstacle ?? (needsOther && !found.IsRedundant ? StatusReport.NoOther : null),
            run.Terminal.ReportWaiting,
            run.Cancellation
        );
        StatusReport report = new(TimeProvider.System.GetUtcNow());
        if (answer.Proxy is { } proxy)
        {
            run.Show(proxy, report.Of);
        }
        else
        {
            run.Show(answer.Instance!, report.Of);
        }

        CommandFailedException.ThrowIfAny(needsOther && !answer.IsRedundant ? StatusReport.NoOther : null, ExitCode.NotNow);
        run.ExitCode = isCheck && answer.Obstacle is not null ? ExitCode.NotNow : ExitCode.Success;
    }

    /// <summary>The answer of a server that is too old lacks fields. A proxy keeps running through an upgrade of its package.</summary>
    private static Answer RefuseOld(Answer answer) =>
        (answer.Proxy?.Version ?? answer.Instance!.Instance.Version) is var version && ReleaseInfo.IsTooOld(version)
            ? throw new AdminRequestException(
                $"the server is Holdfast {version}, and this command needs {ReleaseInfo.OldestPeer} or later. Upgrade and restart the server."
            )
            : answer;

    /// <summary>A web server has only a proxy. A user who has named an instance is never shown a proxy in its place.</summary>
    private static async Task<Answer> AskEitherAsync(CommandRun run, bool mayFallBack)
    {
        if (run.Get(s_proxy) || run.Server.IsProxy)
        {
            return await AskProxyAsync();
        }

        try
        {
            return new(await run.AskAsync(AdminApi.Status), null);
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
            new(null, await AdminClient.AskAsync(run.Server.OfProxy(), AdminApi.ProxyStatus, run.Cancellation));
    }

    private static async Task TopAsync(CommandRun run)
    {
        run.IfInterrupted("", ExitCode.Success); // Ctrl+C is the usual end
        var (screen, isWatched) = (run.Terminal.Screen, run.Terminal.IsOutputWatched);
        var latest = await run.AskAsync(AdminApi.Requests);
        if (run.Get(Json) || run.Get(s_once) || !isWatched)
        {
            var before = latest;
            if (!run.Get(Json))
            {
                await Task.Delay(s_topInterval, TimeProvider.System, run.Cancellation);
                latest = await run.AskAsync(AdminApi.Requests);
            }

            run.Show(latest, after => TrafficReport.Of(before, after, int.MaxValue), isWatched ? screen : null);
            return;
        }

        var display = screen.Live(View(null)).Overflow(VerticalOverflow.Crop).Cropping(VerticalOverflowCropping.Bottom);
        await display.StartAsync(async live =>
        {
            while (!await Terminal.IsQuitTypedAsync(s_topInterval, run.Cancellation))
            {
                (var before, latest) = (latest, await run.AskAsync(AdminApi.Requests));
                live.UpdateTarget(View(before));
            }
        });

        // The prefixes and the writers get the lines of the window that the rates leave.
        Rows View(RequestReport? before) =>
            ReportWriter.Render(TrafficReport.Of(before, latest, Math.Max(1, screen.Profile.Height - TableFrameLines)));
    }

    /// <summary>Asks <c>/healthz</c>, for an image without curl.</summary>
    /// <remarks>The storage does not count: all instances share it, so an orchestrator would restart them all, and mend nothing.</remarks>
    private static async Task HealthcheckAsync(CommandRun run)
    {
        AdminCall<bool> health = new("GET", "/healthz");
        await AdminClient.SendAsync(run.Server, health, content: null, (_, _) => Task.FromResult(true), run.Cancellation);
        run.Print("alive");
    }

    /// <summary>Exactly one of the two is set.</summary>
    private sealed record Answer(StatusView? Instance, ProxyStatus? Proxy)
    {
        /// <summary>Why <c>--wait</c> goes on. An instance that was taken out of use is not waited for.</summary>
        public string? Obstacle =>
            Proxy is not null ? (Proxy.Health == StatusHealth.Healthy ? null : Proxy.Summary)
            : Instance!.Health != StatusHealth.Healthy ? Instance.Summary
            : Instance.Instance is { IsInUse: false, Depooled: null } ? StatusReport.NotReady
            : null;

        public bool IsRedundant =>
            Proxy is not null
                ? Proxy.Instances.Count(one => one.Is(InstanceState.Serving)) > 1
                : PeerView.HasServingPeer(Instance!.Instances);
    }
}
