using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Sessions;
using Holdfast.Telemetry;

namespace Holdfast.Health;

/// <summary>The service's phase, and whether its storage answers.</summary>
/// <param name="requireBackend">True to be unready whenever the storage does not answer. Otherwise only the start waits for it: a full disk
/// must not stop reads.</param>
internal sealed class ServiceHealth(bool requireBackend, Depooling depooling, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan s_startingInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);

    private volatile ServicePhase _phase = ServicePhase.Starting;
    private volatile bool _isStorageReady;
    private volatile string _problem = "the store is being opened";
    private volatile string? _writeProblem;
    private volatile bool _hasAnswered;
    private bool _hasServedRead;
    private IEntryStore? _store;

    /// <summary>It only moves forward.</summary>
    public ServicePhase Phase => _phase;

    /// <summary>The result of the last check of the storage.</summary>
    public bool IsStorageReady => _isStorageReady;

    /// <summary>Why the last check failed; null when it succeeded. For operators only: it names hosts.</summary>
    public string? StorageProblem => _isStorageReady ? null : _problem;

    /// <summary>As <see cref="StorageProblem"/>, but only if the storage could still be read.</summary>
    public string? WriteProblem => _writeProblem;

    /// <summary>What a move demands beside the store's own health. The worse of both counts.</summary>
    public Func<StoreHealth> ReadMove { get; set; } = () => StoreHealth.Healthy;

    /// <summary>Whether the instance asks for requests.</summary>
    public bool IsInUse => _phase == ServicePhase.Ready && DepoolReason is null && LeftPool is null;

    /// <summary>Why the instance has taken itself out of the pool; null while it has not.</summary>
    public string? LeftPool
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public string? DepoolReason => depooling.Current?.Reason;

    /// <summary>Every request calls this, so it seldom writes.</summary>
    public void NoteServedRead()
    {
        if (!Volatile.Read(ref _hasServedRead))
        {
            Volatile.Write(ref _hasServedRead, true);
        }
    }

    /// <summary>Returns whether a client's read has succeeded since the last call.</summary>
    public bool TakeServedRead() => Interlocked.Exchange(ref _hasServedRead, false);

    /// <summary>Starts the drain. Returns true the first time.</summary>
    public bool BeginDraining() => Interlocked.Exchange(ref _phase, ServicePhase.Draining) != ServicePhase.Draining;

    /// <summary>The answer of /readyz.</summary>
    public async ValueTask<(bool IsReady, string Status)> CheckAsync()
    {
        var phase = _phase;
        if (phase == ServicePhase.Ready && DepoolReason is not null)
        {
            return (false, "depooled");
        }

        if (phase == ServicePhase.Ready && LeftPool is not null)
        {
            return (false, "storage unavailable");
        }

        return phase == ServicePhase.Ready && requireBackend && !(await CheckStorageAsync(_store!, CancellationToken.None)).IsHealthy
            ? (false, "storage unavailable")
            : (phase == ServicePhase.Ready, phase.ToString().ToLowerInvariant());
    }

    /// <summary>Asks the storage now whether it can read.</summary>
    public async ValueTask<bool> CanReadAsync() => _store is { } store && (await CheckStorageAsync(store, CancellationToken.None)).CanRead;

    /// <summary>Whether the storage has answered since the start. Until then, each call asks it.</summary>
    public ValueTask<bool> HasAnsweredAsync() => _hasAnswered ? new(true) : CanReadAsync();

    /// <summary>What the Sentinel port says. The drain does not count: the instance still serves, and its clients may have no other.</summary>
    public async ValueTask<bool> WantsClientsAsync() => DepoolReason is null && LeftPool is null && await HasAnsweredAsync();

    /// <summary>Call this before the first request. <see cref="WatchAsync"/> does it too.</summary>
    public void Use(IEntryStore store) => _store = store;

    /// <summary>Checks the storage until the service stops. Its first answer makes the service ready.</summary>
    public async Task WatchAsync(IEntryStore store, CancellationToken stopping)
    {
        _store = store;
        var wasStorageReady = false; // as logged; /readyz changes the field too
        while (!stopping.IsCancellationRequested)
        {
            var storage = await CheckStorageAsync(store, stopping);
            var isStarting = _phase == ServicePhase.Starting;

            // A store on a full disk takes no values but answers reads. Waiting for free space would log everybody out.
            var becomesReady = isStarting && storage.CanRead;
            if (becomesReady)
            {
                Interlocked.CompareExchange(ref _phase, ServicePhase.Ready, ServicePhase.Starting);
                logger.Ready();
            }

            if (!storage.IsHealthy && (wasStorageReady || becomesReady))
            {
                logger.StorageNotReady(_problem);
            }
            else if (storage.IsHealthy && !wasStorageReady && !isStarting)
            {
                logger.StorageReadyAgain();
            }

            wasStorageReady = storage.IsHealthy;

            await Task.Delay(_phase == ServicePhase.Starting ? s_startingInterval : s_interval, time, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async ValueTask<StoreHealth> CheckStorageAsync(IEntryStore store, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(s_timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        StoreHealth answer;
        try
        {
            answer = await store.CheckHealthAsync(either.Token);
            answer = answer.CanRead && ReadMove() is { IsHealthy: false } move ? move : answer;
        }
        catch (OperationCanceledException)
        {
            answer = StoreHealth.Unhealthy($"it did not answer within {s_timeout.TotalSeconds:0} s");
        }
        catch (Exception fault) // Only its type is shown: a message may hold a key.
        {
            answer = StoreHealth.Unhealthy($"asking it failed with {fault.GetType().Name}");
        }

        _problem = answer.Reason ?? "it did not say why";
        _isStorageReady = answer.IsHealthy;
        _writeProblem = answer is { CanRead: true, IsHealthy: false } ? _problem : null;
        if (answer.CanRead)
        {
            _hasAnswered = true;
        }

        return answer;
    }
}

internal enum ServicePhase
{
    /// <summary>The storage has not answered yet.</summary>
    Starting,

    /// <summary>The storage has answered once. The service takes requests.</summary>
    Ready,

    /// <summary>The service is about to stop. It still answers, but load balancers must send requests elsewhere.</summary>
    Draining,
}

/// <param name="Reason">The operator's words.</param>
/// <param name="Since">The time of the command.</param>
internal sealed record Depooled(string Reason, DateTimeOffset Since);

/// <summary>Whether an operator took this instance out of use. <c>/readyz</c> then returns 503, and requests are still served.</summary>
/// <param name="file">Keeps the reason over a restart.</param>
internal sealed class Depooling(string file)
{
    private volatile Depooled? _current = Read(file);

    /// <summary>Null while the instance is in use.</summary>
    public Depooled? Current => _current;

    /// <summary>Takes the instance out of use, or back with null. Returns null, or the reason if a restart will undo this.</summary>
    public string? Set(Depooled? state)
    {
        _current = state;
        try
        {
            if (state is null)
            {
                File.Delete(file);
            }
            else
            {
                File.WriteAllBytes(file, JsonSerializer.SerializeToUtf8Bytes(state, DepooledJson.Default.Depooled));
            }

            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure.Message;
        }
    }

    /// <summary>A file that cannot be read still means that an operator took the instance out of use.</summary>
    private static Depooled? Read(string file)
    {
        try
        {
            return File.Exists(file) ? JsonSerializer.Deserialize(File.ReadAllBytes(file), DepooledJson.Default.Depooled) : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            return new Depooled($"{file} cannot be read: {failure.Message}", DateTimeOffset.UnixEpoch);
        }
    }
}

[JsonSerializable(typeof(Depooled))]
internal sealed partial class DepooledJson : JsonSerializerContext;
