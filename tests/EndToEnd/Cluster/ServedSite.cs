using Holdfast.Testing.Incidents.Plans;

namespace Holdfast.Acceptance.Cluster;

/// <summary>Two instances of the program on one cluster, with users at a fixed rate.</summary>
internal sealed class ServedSite : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _coming;

    private ServedSite(ClusterOnSockets cluster, IReadOnlyList<HoldfastProcess> instances, double rate, int seed)
    {
        Cluster = cluster;
        Instances = instances;
        Visitors = new Visitors(cluster, [.. instances.Select(instance => instance.Sessions)], rate, seed);
        _coming = Visitors.ComeAsync(_stop.Token);
    }

    public ClusterOnSockets Cluster { get; }

    public IReadOnlyList<HoldfastProcess> Instances { get; private set; }

    public Visitors Visitors { get; }

    /// <summary>A site that users come to.</summary>
    public static async Task<ServedSite> StartAsync(int seed, double rate)
    {
        ClusterOnSockets cluster = await ClusterOnSockets.StartAsync((ulong)seed);
        ServedSite site = new(cluster, await StartInstancesAsync(cluster), rate, seed);
        await site.RecoverAsync();
        return site;
    }

    /// <summary>Plays a plan to its end, heals what lasts, and waits until all nodes are well and used again.</summary>
    public async Task PlayAsync(FaultPlan plan, TimeSpan lasts)
    {
        await Cluster.BeginAsync(plan);
        await Task.Delay(lasts, TimeProvider.System);
        await Cluster.HealAsync();
        await RecoverAsync();
    }

    /// <summary>An instance less: nobody is sent to it any more, it answers what it has, and leaves.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> StopInstanceAsync()
    {
        HoldfastProcess leaving = Instances[0];
        Instances = [.. Instances.Skip(1)];
        Visitors.Instances = [.. Instances.Select(instance => instance.Sessions)];
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
        leaving.Signal(HoldfastProcess.SigTerm);
        await leaving.WaitForExitAsync();
        int exitCode = leaving.ExitCode;
        await leaving.DisposeAsync();
        return exitCode;
    }

    /// <summary>Two new instances, and users are sent to them.</summary>
    public async Task StartInstancesAsync()
    {
        Instances = [.. Instances, .. await StartInstancesAsync(Cluster)];
        Visitors.Instances = [.. Instances.Select(instance => instance.Sessions)];
    }

    /// <summary>Users stop coming; the last ones are answered.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _coming;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Visitors.Dispose();
        _stop.Dispose();
        foreach (HoldfastProcess instance in Instances)
        {
            await instance.DisposeAsync();
        }

        await Cluster.DisposeAsync();
    }

    /// <summary>
    /// A slow machine can look like a lost storage or a lost data centre. The visitors have no load balancer to follow an instance out of the
    /// pool, and must never read an older value from the other data centre.
    /// </summary>
    private static async Task<IReadOnlyList<HoldfastProcess>> StartInstancesAsync(ClusterOnSockets cluster) =>
        await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => HoldfastProcess.StartOnClusterAsync(
            cluster, protection: true, ("HOLDFAST__READINESS__LEAVE_POOL", "false"), ("HOLDFAST__CASSANDRA__REMOTE_FALLBACK", "false"))));

    private Task RecoverAsync() => Eventually.TrueAsync(
        async () => await Cluster.IsWellAsync()
            && (await Task.WhenAll(Instances.Select(instance => CoordinatorStates.AllUpAsync(instance.Root)))).All(up => up),
        "a cluster that is well, with every coordinator in service");
}
