using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Holdfast.Configuration;
using Holdfast.Lab.Simulation;
using Holdfast.Simulation.Tests.Atomic;
using Holdfast.Simulation.Tests.Sites;
using Holdfast.Tests.Health;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying.World;

public enum StorageKind
{
    /// <summary>With conditions, for one instance, as the embedded store.</summary>
    Alone,

    /// <summary>With conditions, for several instances, as PostgreSQL.</summary>
    Shared,

    /// <summary>The lab's. Keys that begin with <c>atomic</c> are atomic, and the others lie in Kask's table.</summary>
    Cassandra,
}

/// <summary>This folder: proxies and instances with the program's own code, in virtual time. One seed gives one course of events.</summary>
internal sealed class ProxySite : IDisposable
{
    private readonly List<SimulatedProcess> _processes = [];
    private readonly List<MeasuredMeters> _meters = [];
    private readonly List<string> _peers = [];
    private readonly SimulationLog _log;
    private readonly SimulatedProcess _users;

    private ProxySite(StorageKind kind, int seed)
    {
        Cassandra = kind == StorageKind.Cassandra ? new AtomicSite((ulong)seed) : null;
        Scheduler = Cassandra?.Lab.Scheduler ?? new Scheduler((ulong)seed, DateTimeOffset.UnixEpoch.AddYears(55));
        (Random, _log, Entries) = (Scheduler.Randomness.Fork("proxies"), new(Scheduler), new(Scheduler.Time));
        _users = CreateProcess();
        Kind = kind;
    }

    public StorageKind Kind { get; }

    public AtomicSite? Cassandra { get; }

    public Scheduler Scheduler { get; }

    public Randomness Random { get; }

    /// <summary>The storage, unless that is Cassandra.</summary>
    public MemoryEntries Entries { get; }

    public List<SimulatedInstance> Instances { get; } = [];

    /// <summary>The instances behind the name <c>store</c>; null while it cannot be resolved.</summary>
    public List<SimulatedInstance>? Name { get; set; }

    /// <summary>Whether the instances report no receipts, as on Cassandra.</summary>
    public bool HasNoReceipts { get; set; }

    /// <summary>Whether the proxies give all bytes that have waited the time of the last one, which is a bug.</summary>
    public bool ProxiesMissPauses { get; set; }

    public TimeSpan Now => Scheduler.Now;

    public string Log => string.Join('\n', _log.Lines);

    /// <summary>Runs a test in virtual time. It has a thread of its own, because the program counts the requests of each thread.</summary>
    public static void Run(StorageKind kind, int seed, Func<ProxySite, Task> test)
    {
        ExceptionDispatchInfo? failure = null;
        Thread thread = new(() =>
        {
            using ProxySite site = new(kind, seed);
            try
            {
                site.RunToEnd(test);
            }
            catch (Exception failed)
            {
                failure = ExceptionDispatchInfo.Capture(failed);
                TestContext.Current.TestOutputHelper?.WriteLine($"seed {seed}, at {site.Now}:\n{site.Log}");
            }
        });
        thread.Start();
        thread.Join();
        failure?.Throw();
    }

    /// <summary>Adds an instance on the site's storage, and does not start it.</summary>
    public SimulatedInstance AddInstance()
    {
        SimulatedInstance instance = new(this, Instances.Count + 1) { Peers = Kind == StorageKind.Alone ? null : _peers };
        Instances.Add(instance);
        return instance;
    }

    /// <summary>Starts as many instances as the storage allows, up to two, and a proxy. Returns when all serve.</summary>
    public async Task<SimulatedProxy> StartAsync(Action<HoldfastOptions>? change = null)
    {
        while (Instances.Count < (Kind == StorageKind.Alone ? 1 : 2))
        {
            AddInstance();
        }

        Instances.ForEach(instance => instance.Start());
        return await UntilAllServeAsync(StartProxy(change));
    }

    /// <summary>Starts a proxy in front of all instances.</summary>
    public SimulatedProxy StartProxy(Action<HoldfastOptions>? change = null)
    {
        HoldfastOptions options = new() { Proxy = { To = [.. Instances.Select(instance => instance.Address.ToString())] } };
        change?.Invoke(options);
        return new(this, options);
    }

    public async Task<SimulatedProxy> UntilAllServeAsync(SimulatedProxy proxy)
    {
        await UntilAsync(() => proxy.States.Split(' ').All(state => state == "serving"));
        return proxy;
    }

    public Task PassAsync(TimeSpan time) => Task.Delay(time, _users.Time);

    public Task PassAsync(double seconds) => PassAsync(TimeSpan.FromSeconds(seconds));

    public async Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        var limit = Now + TimeSpan.FromMinutes(2);
        while (!condition())
        {
            Assert.True(Now < limit, $"Never true: {what}");
            await PassAsync(0.01);
        }
    }

    public Cable CreateCable() => new(Scheduler, Random);

    public SimulatedProcess CreateProcess()
    {
        _processes.Add(new(Scheduler));
        return _processes[^1];
    }

    public MeasuredMeters CreateMeters()
    {
        _meters.Add(new());
        return _meters[^1];
    }

    public ILogger LoggerOf(string name) => _log.Of(name).CreateLogger(name);

    public void Dispose()
    {
        _meters.ForEach(meters => meters.Dispose());
        Cassandra?.Dispose();
        _log.Dispose();
    }

    private void RunToEnd(Func<ProxySite, Task> test)
    {
        var hasEnded = false;
        _users.Start(async () =>
        {
            await test(this);
            hasEnded = true;
        });
        Scheduler.RunUntil(() => hasEnded, TimeSpan.FromMinutes(30));
        var escape = _processes.Find(process => process.Escape is not null)?.Escape;
        Assert.True(escape is null, $"A continuation has left the simulation's thread:\n{escape}");
        Assert.True(hasEnded, "The test hangs.");
    }
}
