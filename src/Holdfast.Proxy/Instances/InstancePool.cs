using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy.Links;
using Holdfast.Records;
using Holdfast.Threading;

namespace Holdfast.Proxy.Instances;

/// <summary>The instances behind the proxy. It probes each one, keeps its state, and chooses one for a client. Thread-safe.</summary>
public sealed class InstancePool(InstanceNames names, INetwork network, Limits limits, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan s_lookupInterval = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<ProxiedInstance, InstanceStatus> _views = [];
    private volatile ProxiedInstance[] _all = [];
    private volatile InstanceState _best = InstanceState.Down;
    private volatile bool _needsLogin;
    private long _ejections;

    /// <summary>The clock of the rules. It counts ticks, so that a pause of this process does not look like an outage.</summary>
    private TimeSpan _now;

    /// <summary>The state of the instances that get commands now.</summary>
    public InstanceState Best => _best;

    /// <summary>Whether a client has no rights before AUTH.</summary>
    public bool NeedsLogin => _needsLogin;

    /// <summary>Whether the proxy refuses each instance that serves it without a login.</summary>
    public bool NeedsPassword { get; init; }

    public long Ejections => Interlocked.Read(ref _ejections);

    public InstanceNames Names => names;

    /// <summary>The storage that has the sessions; null until an instance has named one. Set it only before the pool runs.</summary>
    public StorageIdentity? Storage
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Returns the instance in the best state. The <see cref="Placement"/> decides a tie. Null if no instance takes commands.</summary>
    public ProxiedInstance? Choose(Func<ProxiedInstance, bool>? isAllowed = null)
    {
        ProxiedInstance? chosen = null;
        foreach (var one in _all)
        {
            var isBetter = chosen is null || (one.State, RankOf(one)).CompareTo((chosen.State, RankOf(chosen))) < 0;
            chosen = isBetter && one.State.TakesCommands() && isAllowed?.Invoke(one) is not false ? one : chosen;
        }

        return chosen;

        static int RankOf(ProxiedInstance one) =>
            Placement.RankOf(one.Links.Clients, one.Report is { TakesTrunks: true }, one.Lot);
    }

    /// <summary>Adds evidence about an instance, and judges all of them again.</summary>
    public void Note(ProxiedInstance instance, Action<InstanceHealth, TimeSpan> note)
    {
        lock (_lock)
        {
            note(instance.Health, _now);
            Judge();
        }
    }

    public void Tick(TimeSpan passed)
    {
        lock (_lock)
        {
            _now += _all.Length > 0 ? passed : TimeSpan.Zero;
            Judge();
        }

        Array.ForEach(_all, instance => instance.Links.Tick());
    }

    public List<InstanceStatus> Describe()
    {
        lock (_lock)
        {
            return [.. _all.Select(one => _views[one] with { Clients = one.Links.Clients })];
        }
    }

    /// <summary>What the admitted instances have last said of their clients. A lost one keeps its counters, so that their sums do not jump.</summary>
    public List<(string Address, ClientReport Report)> ReadReports()
    {
        lock (_lock)
        {
            return
            [
                .. _all.Where(one => one is { State: <= InstanceState.Down, Report.Clients: not null })
                    .Select(one => (one.Address.ToString(), StillTrue(one.Report!.Clients!, one.State))),
            ];
        }

        static ClientReport StillTrue(ClientReport report, InstanceState state) =>
            state.CanServe() ? report
            : state == InstanceState.NoStorage || report.Users is null ? new(report.Users, [])
            : new(report.Users with { InUse = 0, Loss = null, Flushes = [] }, []);
    }

    /// <summary>Follows the names, and keeps a probe running for each address, until the proxy stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        Dictionary<ProxiedInstance, (CancellationTokenSource Stop, Task Probing)> probes = [];
        try
        {
            while (true)
            {
                var all = Replace(await names.ResolveAsync(stopping));
                foreach (var added in all.Except(probes.Keys).ToList())
                {
                    CancellationTokenSource stop = new();
                    probes[added] = (stop, ProbeAsync(added, stop.Token));
                }

                await StopProbesAsync([.. probes.Keys.Where(one => !all.Contains(one) || probes[one].Probing.IsFaulted)]);
                await Task.Delay(s_lookupInterval, time, stopping);
            }
        }
        finally
        {
            await StopProbesAsync([.. probes.Keys]);
        }

        async Task StopProbesAsync(List<ProxiedInstance> ended)
        {
            foreach (var instance in ended)
            {
                probes.Remove(instance, out var probe);
                using var stop = probe.Stop;
                stop.CancelSoon();
                await probe.Probing;
                instance.Links.CloseIdle();
            }
        }
    }

    private async Task ProbeAsync(ProxiedInstance instance, CancellationToken stopping)
    {
        using Prober prober = new(instance, this, time);
        await prober.RunAsync(stopping);
    }

    private ProxiedInstance[] Replace(List<InstanceAddress> addresses)
    {
        lock (_lock)
        {
            var before = _all;
            _all =
            [
                .. addresses.Select(address =>
                    Array.Find(before, one => one.Address == address) ?? new(address, network, limits.Buffers, time)
                ),
            ];
            foreach (var removed in before.Except(_all))
            {
                removed.Publish(InstanceState.Stopped);
                _views.Remove(removed);
                logger.InstanceRemoved(removed.Address);
            }

            Judge();
            return _all;
        }
    }

    private void Judge()
    {
        var all = _all;
        var healths = Array.ConvertAll(all, one => one.Health);
        Storage = StorageChoice.Judge(healths, Storage, _now, time.GetUtcNow().ToUnixTimeMilliseconds());
        LoginChoice.Judge(healths, _now, NeedsPassword);
        foreach (var one in all)
        {
            var others = all.Where(other => other != one && other.State == InstanceState.Serving && other.Health.IsWell(_now));
            var ejections = one.Health.Ejections;
            one.Publish(one.Health.Judge(_now, [.. others.Select(other => other.Health)]));
            Interlocked.Add(ref _ejections, one.Health.Ejections - ejections);
            NoteChange(one);
        }

        _best = all.Select(one => one.State).Append(InstanceState.Down).Min();
        var reports = all.Where(one => one.State.TakesCommands()).Select(one => one.Report!).ToList();
        if (reports.Count > 0)
        {
            _needsLogin = reports.TrueForAll(report => report.NeedsLogin);
            limits.AdoptCommandValueBytes(reports.Max(report => report.MaxValueBytes));
        }
    }

    private void NoteChange(ProxiedInstance instance)
    {
        var before = _views.GetValueOrDefault(instance);
        var view = InstanceStatus.Of(instance, time.GetUtcNow());
        if (
            (view.State, view.Reason, view.Warning, view.Version)
            == (before?.State, before?.Reason, before?.Warning, before?.Version)
        )
        {
            return;
        }

        _views[instance] = view with { Since = view.State == before?.State ? before.Since : view.Since };
        if (before is not null)
        {
            logger.InstanceChanged(instance.State, view);
        }

        if (view.Warning is { } warning && warning != before?.Warning)
        {
            logger.ProxyWarning(warning);
        }
    }
}
