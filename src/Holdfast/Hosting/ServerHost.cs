using System.Diagnostics.Metrics;
using System.Net;
using Holdfast.Configuration;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Logging;
using Holdfast.Threading;

namespace Holdfast.Hosting;

/// <summary>What an instance and a proxy share: Kestrel, the log, the background tasks, the drain and the stop.</summary>
internal sealed class ServerHost : IAsyncDisposable
{
    private readonly HoldfastOptions _options;
    private readonly TimeProvider _time;
    private readonly ConsoleLogWriter _logQueue;
    private readonly WebApplication _app;
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Task> _tasks = [];

    /// <summary>Null until the server serves.</summary>
    private BackgroundLoops? _loops;

    /// <param name="logOutput">Null for standard output.</param>
    public ServerHost(HoldfastOptions options, IListeners listeners, TimeProvider time, Stream? logOutput)
    {
        (_options, _time) = (options, time);
        _logQueue = new(logOutput, time);
        Log = WebHostSetup.CreateLog(options.Service, _logQueue, time);
        Events = new(time);
        _app = WebHostSetup.Build(options, listeners, Log, Events, () => Logger!);
        Logger = Loggers.CreateLogger("Holdfast");
    }

    public ConsoleLoggerProvider Log { get; }

    public RecentEvents Events { get; }

    public ILogger Logger { get; }

    public IServiceProvider Services => _app.Services;

    public ILoggerFactory Loggers => Services.GetRequiredService<ILoggerFactory>();

    public IMeterFactory Meters => Services.GetRequiredService<IMeterFactory>();

    /// <summary>Is cancelled after the last request.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Binds the ports.</summary>
    public async Task StartAsync(RequestDelegate handle, int filesPerConnection, CancellationToken cancellationToken)
    {
        OpenFileLimit.Apply(_options.Limits, Logger, filesPerConnection);
        OpenFileLimit.LoadAssemblies();
        _app.Run(handle);
        await _app.StartAsync(cancellationToken);
    }

    /// <summary>Call this once the server serves, and before it starts its background tasks.</summary>
    public void NoteServing(IEnumerable<EndPoint> bound)
    {
        InheritedSockets.FindUnused(bound).ToList().ForEach(unused => Logger.UnusedSocket(unused.ToString()!));
        StoredSockets.Current?.HandOver(Logger);
        _ = ServiceManager.Find()?.NotifyReady(); // HandOver logs a manager that cannot be reached
        _loops = new(Meters, _time, Logger);
        Repeat("log", TimeSpan.FromSeconds(1), Log.Summarise);
    }

    /// <summary>Starts a loop that lasts until its token is cancelled. If it ends earlier, it is logged, counted and started again.</summary>
    public void Run(string name, Func<CancellationToken, Task> loop) => Run([(name, loop)]);

    /// <param name="after">The loops start only once this task has completed, which may be never.</param>
    public void Run(IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> loops, Task? after = null) =>
        _tasks.Add(RunAsync([.. loops], after ?? Task.CompletedTask));

    /// <summary>Takes a step after each interval. A step that throws is logged and counted, and later steps still follow.</summary>
    public void Repeat(string name, TimeSpan interval, Func<CancellationToken, Task> step) => Run(name, async stopping =>
        {
            while (true)
            {
                await _time.DelayToTickAsync(interval, stopping);
                await step(stopping);
            }
        });

    public void Repeat(string name, TimeSpan interval, Action step) => Repeat(name, interval, _ =>
        {
            step();
            return Task.CompletedTask;
        });

    /// <summary>Serves on for <c>shutdown.drain</c>.</summary>
    /// <param name="begin">Runs first, unless that time is zero.</param>
    public async Task DrainAsync(Action? begin, CancellationToken forceStop)
    {
        if (_options.Shutdown.Drain > TimeSpan.Zero)
        {
            begin?.Invoke();
            Logger.Draining(_options.Shutdown.Drain.TotalSeconds);
            await Task.Delay(_options.Shutdown.Drain, _time, forceStop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Gives running requests <c>shutdown.timeout</c>, and then ends the tasks and the log. A second call does nothing.</summary>
    /// <param name="close">Runs after the last task and the last export of metrics, which both use the store.</param>
    public async Task StopAsync(Func<Task>? close, CancellationToken forceStop)
    {
        if (_stopping.IsCancellationRequested)
        {
            return;
        }

        var announcer = _loops is null ? null : Logger; // a failed start has its own message
        announcer?.Stopping(_options.Shutdown.Timeout.TotalSeconds);
        using CancellationTokenSource timeout = new(_options.Shutdown.Timeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, forceStop);
        await _app.StopAsync(either.Token);
        await _stopping.CancelAsync();
        await Task.WhenAll(_tasks);
        await OtlpExport.ShutdownAsync(Services);
        if (close is not null)
        {
            await close();
        }

        announcer?.Stopped();
        Log.Dispose();
        await _logQueue.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync(close: null, CancellationToken.None);
        await _app.DisposeAsync();
        Events.Dispose();
        _stopping.Dispose();
    }

    private async Task RunAsync((string Name, Func<CancellationToken, Task> RunAsync)[] loops, Task after)
    {
        await after.WaitAsync(Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(loops.Select(loop => _loops!.RunAsync(loop.Name, loop.RunAsync, Stopping)));
    }
}
