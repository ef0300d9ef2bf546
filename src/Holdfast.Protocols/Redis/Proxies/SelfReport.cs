using System.Security.Cryptography;
using System.Text;
using Holdfast.Health;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Threading;

namespace Holdfast.Protocols.Redis.Proxies;

/// <summary>Tells proxies whether this instance can read, and which storage it has. Thread-safe.</summary>
/// <remarks>Without a proxy, the storage gets no id.</remarks>
/// <param name="store">The engine's own, also during a move.</param>
/// <param name="readIds">As <see cref="Peers.Roster.ReadIds"/>; null for a storage that only one instance can open.</param>
/// <param name="readClients">Returns a report for probes that have logged in, and one without callers and addresses.</param>
/// <param name="stopping">Ends the creation of the id.</param>
public sealed class SelfReport(
    IEntryStore store,
    ServiceHealth health,
    Func<Peers.ListedIds>? readIds,
    Func<(ClientReport? Full, ClientReport? Public)> readClients,
    TimeProvider time,
    ILogger logger,
    CancellationToken stopping
)
{
    private static readonly TimeSpan s_firstWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_createInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_clientsInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly IWriteTimestamps? _timestamps = store.Capabilities.WriteTimestamps;
    private long? _failedToCreate;
    private volatile CachedClients? _clients;

    public string Process { get; } = readIds?.Invoke().Own ?? DrawId();

    /// <summary>The timestamp from which <see cref="InstanceReport.Uptime"/> counts.</summary>
    public long Started { get; } = time.GetTimestamp();

    /// <summary>Ends before the store may close. It never fails.</summary>
    public Task FindingId { get; private set; } = Task.CompletedTask;

    /// <summary>All probes share a recent report.</summary>
    public ClientReport? ReadClients(bool isLoggedIn)
    {
        var cached = _clients;
        if (cached is null || time.GetElapsedTime(cached.At) >= s_clientsInterval)
        {
            var (full, anonymous) = readClients();
            _clients = cached = new(full, anonymous, time.GetTimestamp());
        }

        return isLoggedIn ? cached.Full : cached.Public;
    }

    /// <summary>Answers from the last read, so that a proxy can tell a lost storage from a frozen instance.</summary>
    public async ValueTask<InstanceReport> ReadAsync()
    {
        var probe = health.Probe;
        _ = probe.RefreshAsync();
        var finding = probe.Reads.Status == StoreStatus.Ok ? Task.CompletedTask : KeepFindingIdAsync();
        if (probe.Reads.Value is null)
        {
            await finding.WaitAsync(s_firstWait, time).ConfigureAwait(Continuations.Quietly);
        }

        // A proxy trusts a storage without an id. So a new one counts as readable only after the attempt to give it an id.
        var (storage, hasTriedId) = (probe.Reads.Value, _failedToCreate is not null);
        var ids = readIds?.Invoke();
        return new(Process, ReleaseInfo.Version)
        {
            CanRead = (storage is not null || hasTriedId) && probe.CanReadPromptly && health.LeftPool is null,
            LacksPrimary = probe.LacksPrimary,
            Storage = storage,
            ReadMs = (long)probe.Reads.UsualLatency.TotalMilliseconds,
            Peers = ids?.Others,
            HasRecentPeers = ids?.IsRecent,
            IsListed = ids?.IsRecent & ids?.HasOwn,
            IsLeaving = health.Phase == ServicePhase.Draining || health.DepoolReason is not null,
            Timestamp = _timestamps?.NextTimestamp(),
            Uptime = time.GetElapsedTime(Started),
        };
    }

    private static string DrawId() => RandomNumberGenerator.GetHexString(16, lowercase: true);

    private Task KeepFindingIdAsync()
    {
        lock (_lock)
        {
            return FindingId = FindingId.IsCompleted ? FindIdAsync() : FindingId;
        }
    }

    private async Task FindIdAsync()
    {
        await health.Probe.RefreshAsync().ConfigureAwait(Continuations.Quietly | ConfigureAwaitOptions.ForceYielding);
        var hasJustFailed = _failedToCreate is { } failed && time.GetElapsedTime(failed) < s_createInterval;
        if (health.Probe.Reads.Status == StoreStatus.NotFound && !hasJustFailed)
        {
            _failedToCreate = await TryCreateIdAsync() ? null : time.GetTimestamp();
            await health.Probe.RefreshAsync(isOutdated: true);
        }
    }

    private async Task<bool> TryCreateIdAsync()
    {
        // On some storages, 'sessions end-all' removes the id too. It returns unchanged, because a stopped proxy still expects it.
        Change create = new(ChangeKind.Put, RecordFamilies.StorageId.Key, Condition.Absent)
        {
            Value = new(Encoding.ASCII.GetBytes(health.Probe.Reads.Value ?? DrawId())),
            MayUseDiskReserve = true,
        };
        try
        {
            return (await store.CommitOneAsync(create, stopping)).Status is StoreStatus.Ok or StoreStatus.Exists;
        }
        catch (Exception fault)
        {
            if (!stopping.IsCancellationRequested)
            {
                logger.StoreFault(fault, StoreOperation.Write, Log.NoRequestId);
            }

            return false;
        }
    }

    private sealed record CachedClients(ClientReport? Full, ClientReport? Public, long At);
}
