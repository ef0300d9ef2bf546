using Holdfast.Acceptance.Cluster;
using Xunit;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>Two instances of Holdfast and the Go service on the real nodes. All are loaded at the same time, each with its own keys.</summary>
internal sealed class RealSite(RunOptions options, RealCluster cluster, RunReport report) : IAsyncDisposable
{
    public const string AtomicPrefix = "atomic-";

    private readonly List<HoldfastProcess> _instances = [];
    private readonly List<ILoad> _loads = [];
    private readonly SessionLoad _goLoad = new(options.Kask is null ? "the Go service" : "Kask", "go-", []);
    private GoPeer? _go;

    public async Task StartAsync()
    {
        string settings = cluster.Settings + (options.HasAtomicKeys ? $"  atomic_keys: ['{AtomicPrefix}*']\n" : "");
        await ApplySchemaAsync(settings);
        for (int i = 0; i < 2; i++)
        {
            _instances.Add(await HoldfastProcess.StartOnStoreAsync(settings));
        }

        Uri[] http = [.. _instances.Select(instance => instance.Sessions)];
        Uri[] redis = [.. _instances.Select(instance => instance.Redis!)];
        if (options.HasPlainKeys)
        {
            _loads.Add(new SessionLoad("Holdfast, Kask's table", "plain-", http));
        }

        if (options.HasAtomicKeys)
        {
            _loads.AddRange([
                new SessionLoad("Holdfast, atomic keys", AtomicPrefix, http),
                new LockLoad(redis),
                new CounterLoad(redis),
            ]);
        }

        _loads.Add(_goLoad);
        await RecoverAsync();
        await RestartGoAsync();

        // Not counted: the first requests wait for the compilers of Java and .NET.
        await UnderLoadAsync(() => RunClock.WaitAsync(10));
    }

    public async Task PlayAsync(Scene scene)
    {
        await RestartGoAsync();
        Tally[] tallies = await UnderLoadAsync(async () =>
        {
            Task least = RunClock.WaitAsync(scene.Seconds);
            await RunClock.WaitAsync(2);
            report.Fail(scene.Title, await new RealFaults(cluster, _instances[0]).PlayAsync(scene));
            await RecoverAsync();
            await least;
        });
        foreach ((ILoad load, Tally tally) in _loads.Zip(tallies))
        {
            report.Add(scene, load.Name, tally);
            if (load != _goLoad)
            {
                report.Fail($"{scene.Title}, {load.Name}", [.. tally.Problems(scene, load.IsAtomic)]);
            }
        }
    }

    public async Task MeasureWritesAsync()
    {
        foreach (SessionLoad load in _loads.OfType<SessionLoad>())
        {
            report.AddWrite(load.Name, await load.MeasureWriteAsync());
        }
    }

    public async ValueTask DisposeAsync()
    {
        _go?.Dispose();
        _goLoad.Dispose();
        foreach (SessionLoad load in _loads.OfType<SessionLoad>())
        {
            load.Dispose();
        }

        foreach ((int number, HoldfastProcess instance) in _instances.Index())
        {
            await File.WriteAllTextAsync(Path.Combine(options.Work, $"holdfast-{number + 1}.log"), instance.Output);
            await instance.DisposeAsync();
        }
    }

    private async Task ApplySchemaAsync(string settings)
    {
        string file = Path.Combine(options.Work, "schema.yaml");
        await File.WriteAllTextAsync(file, settings);
        string[] command =
        [
            "schema",
            "apply",
            "--config",
            file,
            .. cluster.DataCenters.SelectMany(name => new[] { "--dc", $"{name}=3" }),
        ];
        var (exitCode, output, error) = await Testing.HoldfastProcess.RunAsync(options.Work, command);
        Assert.True(exitCode == 0, $"schema apply ended with {exitCode}: {output}{error}");
    }

    // gocql can take a minute to use a node again. After a restart it begins each scene with all nodes, as Holdfast does.
    private async Task RestartGoAsync()
    {
        _go?.Dispose();
        _go = null;
        _go = await GoPeer.StartAsync(cluster.Settings, options.Kask);
        _goLoad.Visitors.Instances = [_go.Sessions];
    }

    private async Task<Tally[]> UnderLoadAsync(Func<Task> happening)
    {
        using CancellationTokenSource stop = new();
        Task<Tally[]> running = Task.WhenAll(_loads.Select(load => Task.Run(() => load.RunAsync(stop.Token))));
        try
        {
            await happening();
        }
        finally
        {
            await stop.CancelAsync();
        }

        return await running;
    }

    private async Task RecoverAsync()
    {
        await cluster.BecomeWellAsync();
        foreach (HoldfastProcess instance in _instances)
        {
            await Eventually.TrueAsync(
                () => CoordinatorStates.AllUpAsync(instance.Root),
                "an instance with every coordinator in service"
            );
        }
    }
}
