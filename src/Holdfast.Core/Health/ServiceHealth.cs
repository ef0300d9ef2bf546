using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Threading;

namespace Holdfast.Health;

/// <summary>The service's phase, and whether it asks for requests.</summary>
/// <param name="requireBackend">True to be unready whenever the storage does not answer. Otherwise only the start waits for it: a full disk
/// must not stop reads.</param>
public sealed class ServiceHealth(bool requireBackend, Depooling depooling, StorageProbe probe, ILogger logger)
{
    private volatile ServicePhase _phase = ServicePhase.Starting;

    /// <summary>As last logged.</summary>
    private bool _wasStorageReady;

    public StorageProbe Probe => probe;

    /// <summary>It only moves forward.</summary>
    public ServicePhase Phase => _phase;

    /// <summary>The result of the last check of the storage.</summary>
    public bool IsStorageReady => Probe.Health.IsHealthy;

    /// <summary>Why the last check failed; null when it succeeded. For operators only: it names hosts.</summary>
    public string? StorageProblem => ProblemOf(Probe.Health);

    /// <summary>As <see cref="StorageProblem"/>, but only if the storage could still be read.</summary>
    public string? WriteProblem => Probe.Health is { CanRead: true } storage ? storage.Reason : null;

    /// <summary>Whether the instance asks for requests.</summary>
    public bool IsInUse => _phase == ServicePhase.Ready && DepoolReason is null && LeftPool is null;

    /// <summary>Why the instance has taken itself out of the pool; null while it has not.</summary>
    public string? LeftPool
    {
        get => Volatile.Read(ref field);
        set
        {
            Interlocked.Exchange(ref field, value);
            if (value is not null)
            {
                Leaving.Signal();
            }
        }
    }

    /// <summary>Is signalled when <see cref="LeftPool"/> gets a reason.</summary>
    public Wakeup Leaving { get; } = new();

    public string? DepoolReason => depooling.Current?.Reason;

    /// <summary>Starts the drain. Returns true the first time.</summary>
    public bool BeginDraining() => Interlocked.Exchange(ref _phase, ServicePhase.Draining) != ServicePhase.Draining;

    /// <summary>The answer of /readyz.</summary>
    public async ValueTask<(bool IsReady, string Status)> CheckAsync()
    {
        var phase = _phase;
        await (phase == ServicePhase.Ready ? depooling.RecallAsync() : Task.CompletedTask);
        if (phase == ServicePhase.Ready && DepoolReason is not null)
        {
            return (false, "depooled");
        }

        if (phase == ServicePhase.Ready && LeftPool is not null)
        {
            return (false, "storage unavailable");
        }

        return phase == ServicePhase.Ready && requireBackend && !(await Probe.CheckAsync()).IsHealthy
            ? (false, "storage unavailable")
            : (phase == ServicePhase.Ready, phase.ToString().ToLowerInvariant());
    }

    /// <summary>What the Sentinel port says. The drain does not count: the instance still serves, and its clients may have no other.</summary>
    public async ValueTask<bool> WantsClientsAsync() =>
        DepoolReason is null && LeftPool is null && await Probe.HasAnsweredAsync();

    /// <summary>Runs the probe until the service stops. The storage's first answer makes the service ready.</summary>
    public Task WatchAsync(CancellationToken stopping) => Probe.RunAsync(Judge, stopping);

    private static string? ProblemOf(StoreHealth storage) => storage.IsHealthy ? null : storage.Reason ?? "it did not say why";

    private void Judge(StoreHealth storage)
    {
        var isStarting = _phase == ServicePhase.Starting;

        // A store on a full disk takes no values but answers reads. Waiting for free space would log everybody out.
        var becomesReady = isStarting && storage.CanRead;
        if (becomesReady)
        {
            Interlocked.CompareExchange(ref _phase, ServicePhase.Ready, ServicePhase.Starting);
            logger.Ready();
        }

        if (ProblemOf(storage) is { } problem && (_wasStorageReady || becomesReady))
        {
            logger.StorageNotReady(problem);
        }
        else if (storage.IsHealthy && !_wasStorageReady && !isStarting)
        {
            logger.StorageReadyAgain();
        }

        _wasStorageReady = storage.IsHealthy;
        _ = storage.CanRead ? depooling.RecallAsync() : Task.CompletedTask; // proxies ask without /readyz
    }
}

public enum ServicePhase
{
    /// <summary>The storage has not answered yet.</summary>
    Starting,

    /// <summary>The storage has answered once. The service takes requests.</summary>
    Ready,

    /// <summary>The service is about to stop. It still answers, but load balancers must send requests elsewhere.</summary>
    Draining,
}
