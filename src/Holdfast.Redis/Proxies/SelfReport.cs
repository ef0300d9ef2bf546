using System.Security.Cryptography;
using System.Text;
using Holdfast.Health;
using Holdfast.Resp.Proxying;
using Holdfast.Sessions;
using Holdfast.Threading;

namespace Holdfast.Redis.Proxies;

/// <summary>Tells proxies whether this instance can read, and which storage it has. Thread-safe.</summary>
/// <remarks>All proxies share one read at a time. Without a proxy, nothing is read, and the storage gets no id.</remarks>
/// <param name="store">The engine's own, also during a move.</param>
/// <param name="readIds">As <see cref="Peers.PeerWatch.ReadIds"/>; null for a storage that only one instance can open.</param>
/// <param name="stopping">Ends the read that is under way.</param>
internal sealed class SelfReport(
    IEntryStore store,
    ServiceHealth health,
    Func<Peers.ListedIds>? readIds,
    TimeProvider time,
    CancellationToken stopping
)
{
    private static readonly TimeSpan s_readInterval = TimeSpan.FromMilliseconds(90);
    private static readonly TimeSpan s_hang = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_firstWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_createInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_clientsInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly IWriteTimestamps? _timestamps = store.Capabilities.WriteTimestamps;
    private readonly UsualLatency _readLatency = new();
    private long? _began;
    private long? _failedToCreate;
    private volatile bool _hasRead;
    private volatile string? _storage;
    private volatile CachedClients? _clients;

    public string Process { get; } = readIds?.Invoke().Own ?? DrawId();

    /// <summary>The timestamp from which <see cref="InstanceReport.Uptime"/> counts.</summary>
    public long Started { get; } = time.GetTimestamp();

    /// <summary>Ends before the store may close. It never fails.</summary>
    public Task Reading { get; private set; } = Task.CompletedTask;

    /// <summary>Returns a report for probes that have logged in, and one without callers and addresses.</summary>
    public Func<(ClientReport Full, ClientReport Public)>? ClientSource { get; set; }

    /// <summary>All probes share a recent report.</summary>
    public ClientReport? ReadClients(bool isLoggedIn)
    {
        var cached = _clients;
        if (ClientSource is { } read && (cached is null || time.GetElapsedTime(cached.At) >= s_clientsInterval))
        {
            var (full, anonymous) = read();
            _clients = cached = new(full, anonymous, time.GetTimestamp());
        }

        return isLoggedIn ? cached?.Full : cached?.Public;
    }

    /// <summary>Answers from the last read, so that a proxy can tell a lost storage from a frozen instance.</summary>
    public async ValueTask<InstanceReport> ReadAsync()
    {
        var (reading, began) = KeepReading();
        if (_storage is null)
        {
            await reading.WaitAsync(s_firstWait, time).ConfigureAwait(Continuations.Quietly);
        }

        var hangs = !reading.IsCompleted && IsHang(time.GetElapsedTime(began));
        var ids = readIds?.Invoke();
        return new(Process, ReleaseInfo.Version)
        {
            CanRead = _hasRead && !hangs && health.LeftPool is null && health.ReadMove().CanRead,
            Storage = _storage,
            ReadMs = (long)_readLatency.Value.TotalMilliseconds,
            Peers = ids?.Others,
            HasRecentPeers = ids?.IsRecent,
            IsListed = ids?.IsRecent & ids?.HasOwn,
            IsLeaving = health.Phase == ServicePhase.Draining || health.DepoolReason is not null,
            Timestamp = _timestamps?.NextTimestamp(),
            Uptime = time.GetElapsedTime(Started),
        };
    }

    private static string DrawId() => RandomNumberGenerator.GetHexString(16, lowercase: true);

    private bool IsHang(TimeSpan latency) => UsualLatency.IsHang(latency, _readLatency.Value, s_hang);

    private (Task Reading, long Began) KeepReading()
    {
        lock (_lock)
        {
            if (Reading.IsCompleted && (_began is not { } last || time.GetElapsedTime(last) >= s_readInterval))
            {
                (_began, Reading) = (time.GetTimestamp(), ReadIdAsync());
            }

            return (Reading, _began!.Value);
        }
    }

    private async Task ReadIdAsync()
    {
        await Task.Yield();
        try
        {
            var began = time.GetTimestamp();
            var read = await store.ReadAsync(RecordFamilies.StorageId.Key, stopping);
            var latency = time.GetElapsedTime(began);
            if (read.Status is StoreStatus.Ok or StoreStatus.NotFound)
            {
                _readLatency.Add(latency);
            }

            if (read.Status == StoreStatus.NotFound && await TryCreateIdAsync())
            {
                read = await store.ReadAsync(RecordFamilies.StorageId.Key, stopping);
            }

            using var value = read.Entry?.Value;
            _storage = value is null ? _storage : Encoding.ASCII.GetString(value.Copy());

            // One late answer is no recovery. The next read shows whether the storage is quick again, or stays that slow.
            _hasRead = read.Status is StoreStatus.Ok or StoreStatus.NotFound && !IsHang(latency);
        }
        catch (Exception) // the canaries log the faults of a store
        {
            _hasRead = false;
        }
    }

    /// <summary>A storage that takes no writes is seldom asked, because its reads are then not seen.</summary>
    private async Task<bool> TryCreateIdAsync()
    {
        if (_failedToCreate is { } failed && time.GetElapsedTime(failed) < s_createInterval)
        {
            return false;
        }

        Change create = new(ChangeKind.Put, RecordFamilies.StorageId.Key, Condition.Absent)
        {
            Value = new(Encoding.ASCII.GetBytes(DrawId())),
            MayUseDiskReserve = true,
        };
        var isThere = (await store.CommitOneAsync(create, stopping)).Status is StoreStatus.Ok or StoreStatus.Exists;
        _failedToCreate = isThere ? null : time.GetTimestamp();
        return isThere;
    }

    private sealed record CachedClients(ClientReport Full, ClientReport Public, long At);
}
