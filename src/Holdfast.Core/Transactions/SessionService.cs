using System.Buffers;
using System.Diagnostics.Metrics;
using System.Net;
using System.Runtime.CompilerServices;
using Holdfast.Access;
using Holdfast.Frameworks;
using Holdfast.Health;
using Holdfast.Limiting;
using Holdfast.Messaging;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Options;
using Holdfast.Pages;
using Holdfast.Pages.Repair;
using Holdfast.Peers;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Prefixes;
using Holdfast.Telemetry.Writers;
using Holdfast.Threading;
using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions;

/// <summary>The store, and all that the requests of both listeners share. Each request of a client goes through a <see cref="Running.Runner"/>.</summary>
/// <remarks>A failure of the store is an outcome, and has been logged and counted.</remarks>
public sealed class SessionService
{
    private static readonly WriteResult s_leftPool = WriteResult.Permanent("this instance has left the pool");

    private readonly SessionServiceOptions _options;
    private readonly ServiceHealth _health;
    private long _commits;

    /// <param name="oldBus">Passes messages through the old store of a move. Null if there can be no move.</param>
    /// <param name="meters">Its exporter must have started, because earlier values are lost.</param>
    public SessionService(
        SessionServiceOptions options,
        IEntryStore store,
        ServiceHealth health,
        Roster roster,
        IUserObserver users,
        IOldBus? oldBus,
        IMeterFactory meters,
        TimeProvider time,
        ILogger logger
    )
    {
        (_options, _health, Store, Users, Time, Logger) = (options, health, store, users, time, logger);
        Limits = new(options.Limits, options.Redis, meters);
        Waits = new(options.Redis.StorageWait, meters, time);
        ClientWithoutWait = new(Waits, Limits, requests: null, hasClosed: () => false);
        Failures = new(meters, logger);
        Refusals = new(meters, time, logger);
        Writers = new(time);
        Prefixes = PrefixMetrics.Register(meters, new([.. options.SessionKeys.OwnPrefixes], time));
        DefaultLife = new(options.Redis.DefaultTtl, logger);
        UnlistedWarning = new(time);
        Keyspace = store.Capabilities.Listing is { } listing
            ? new(listing, time) { DatabaseCount = options.Redis.DatabaseCount, High = () => store.Capabilities.HighDatabases }
            : null;
        Tombstones = new(options, store, roster, meters, time, logger);
        Pages = new(options.Redis, store, Limits);
        Repaired = new(store, logger);
        Broker = new(options.Redis, store, new MessageBudget(Limits), meters, time, logger, oldBus) { Users = users };
    }

    public IEntryStore Store { get; }

    public TimeProvider Time { get; }

    public ILogger Logger { get; }

    public Limits Limits { get; }

    /// <summary>While it is true, requests fail at once, so that their clients go to another instance.</summary>
    public bool HasLeftPool => _health.LeftPool is not null;

    /// <inheritdoc cref="RedisOptions.AllowsFlush"/>
    public bool? AllowsFlush => _options.Redis.AllowsFlush;

    /// <inheritdoc cref="RedisOptions.RenamedCommands"/>
    public IReadOnlyDictionary<string, string> RenamedCommands => _options.Redis.RenamedCommands;

    /// <summary><c>redis.idle_timeout</c>, for clients that ask for it.</summary>
    public TimeSpan IdleTimeout => _options.Redis.IdleTimeout;

    /// <summary>Clients can use the databases from 0 to one less than this.</summary>
    public int DatabaseCount => _options.Redis.DatabaseCount;

    public StorageWaits Waits { get; }

    public ReportedSlack ReportedSlack { get; } = new();

    /// <summary>The client of all HTTP requests.</summary>
    public WaitingClient ClientWithoutWait { get; }

    /// <summary>Why no request may reach the store; null if they may.</summary>
    public WriteResult? Obstacle => HasLeftPool ? s_leftPool : null;

    public StorageFailures Failures { get; }

    public Refusals Refusals { get; }

    public RecentWriters Writers { get; }

    public PrefixCounts Prefixes { get; }

    public DefaultLife DefaultLife { get; }

    /// <summary>For the warning that a list leaves out keys, which each of its pages would give.</summary>
    public OnceAMinute UnlistedWarning { get; }

    /// <summary>Null for a store that cannot count its keys.</summary>
    public KeyspaceCounts? Keyspace { get; }

    public Tombstones Tombstones { get; }

    public IUserObserver Users { get; }

    public SessionKeyOptions SessionKeys => _options.SessionKeys;

    public SessionRecognizer Recognizer => _options.Recognizer;

    /// <summary>For the commands of clients; null if the store can neither count nor list now.</summary>
    public IKeyListing? Listing => Store.Capabilities.Listing ?? Store.Capabilities.SlowListing;

    public PagePolicy Pages { get; }

    public RepairedCollections Repaired { get; }

    public KeyLocks Locks { get; } = new();

    public Watches Watches { get; } = new();

    public Broker Broker { get; }

    /// <summary>The successful commits of both listeners since the start.</summary>
    public long Commits => Interlocked.Read(ref _commits);

    public static Rights RightsFor(Operation operation) =>
        ((operation & Operation.Read) != 0 ? Rights.Read : Rights.None)
        | ((operation & (Operation.Write | Operation.Renew | Operation.Publish)) != 0 ? Rights.Write : Rights.None)
        | ((operation & Operation.Delete) != 0 ? Rights.Delete : Rights.None)
        | ((operation & Operation.List) != 0 ? Rights.List : Rights.None)
        | ((operation & Operation.Flush) != 0 ? Rights.Flush : Rights.None);

    /// <summary>Returns the rights that a caller lacks for an operation on a key.</summary>
    public static Rights FindMissingRights(Caller caller, Operation operation, ReadOnlySpan<byte> key) =>
        caller.FindMissing(RightsFor(operation), key);

    /// <summary>The same for an operation without keys. A list shows only the caller's keys, but a flush takes those of everybody.</summary>
    public static Rights FindMissingRights(Caller caller, Operation operation) =>
        operation == Operation.Flush ? FindMissingRights(caller, operation, [])
        : operation == Operation.Publish && caller.Channels is not null ? Rights.None // its rights for keys do not concern channels
        : RightsFor(operation) & ~caller.Rights;

    /// <returns>An entry exactly if the outcome is <see cref="Outcome.Done"/>. Dispose of its value.</returns>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public ValueTask<(Outcome Outcome, Entry? Entry)> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        ReadAsync(key, client: null, cancellationToken);

    /// <inheritdoc cref="ReadAsync(SessionKey, CancellationToken)"/>
    public ValueTask<(Outcome Outcome, Entry? Entry)> ReadAsync(
        SessionKey key,
        IPAddress? client,
        CancellationToken cancellationToken
    ) => new SingleRequest.Read(this, key, cancellationToken) { Remote = client }.FetchAsync();

    /// <inheritdoc cref="SingleRequest.ServeAsync"/>
    /// <param name="ttl">Null for <c>default_ttl</c>.</param>
    /// <param name="arrival">Null for now.</param>
    public ValueTask<Outcome> WriteAsync(
        SessionKey key,
        in ReadOnlySequence<byte> value,
        SessionTtl? ttl,
        Condition condition,
        ArrivalTime? arrival = null,
        IPAddress? client = null
    ) =>
        new SingleRequest.Write(this, key, value, ttl ?? _options.Service.DefaultTtl, condition, arrival)
        {
            Remote = client,
        }.ServeAsync();

    /// <inheritdoc cref="SingleRequest.ServeAsync"/>
    /// <param name="origin">As <see cref="IRequester.Origin"/>.</param>
    public ValueTask<Outcome> DeleteAsync(SessionKey key, Condition condition, string origin) =>
        new SingleRequest.Delete(this, key, condition) { Origin = origin }.ServeAsync();

    /// <summary>The seconds that a served entry has left, rounded up; 0 for never. The client may write them back.</summary>
    public int TtlToReport(in Entry served)
    {
        if (served.Slack == SlackState.None || served.EndsAtMs == 0)
        {
            return served.Value.TtlSecondsLeft;
        }

        var nowMs = Store.NowMs;
        return SessionTtl.Until(ReportedSlack.Report(served, nowMs), nowMs).Seconds;
    }

    /// <summary>Renews an entry that is being served, unless it was replaced since. A failure must not cost the client its value.</summary>
    /// <param name="key">Must stay valid until the task has completed.</param>
    /// <param name="served">This method disposes of its value.</param>
    public async Task RenewServedAsync(SessionKey key, Entry served, SessionTtl ttl, IPAddress? client = null)
    {
        using var value = served.Value;

        // Only Kask's table may keep a later expiry without a record of that slack.
        var mayKeepExpiry =
            ttl.IsNever
            || (served.Slack == SlackState.Granted && served.TtlSeconds == ttl.Seconds)
            || !Store.Supports(key, Need.Conditions);
        if (!mayKeepExpiry || !ttl.IsMetBy(value.TtlSecondsLeft))
        {
            await new SingleRequest.Renew(this, key, served, ttl) { Remote = client }.ServeAsync();
        }
    }

    /// <summary>One call of the store, for one of Holdfast's own records. A failure counts as that of a request.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Outcome> CommitOnceAsync(Change change)
    {
        Invariant.Check(Databases.DatabaseOf(change.Key.Utf8.Span) is null);
        try
        {
            var result = Obstacle ?? await Store.CommitOneAsync(change, CancellationToken.None);
            if (result.Status == StoreStatus.Ok)
            {
                Interlocked.Increment(ref _commits);
            }

            return Failures.Judge(StoreOperation.Write, result, change.Key);
        }
        catch (Exception fault)
        {
            return Failures.Faulted(StoreOperation.Write, fault, change.Key.RequestId);
        }
    }

    /// <summary>Call this after each read that the storage has answered.</summary>
    public void NoteServedRead() => _health.Probe.NoteServedRead();

    /// <summary>Call this after the commit of a transaction, and before its replies.</summary>
    public void NoteCommitted(KeySlot[] slots)
    {
        Interlocked.Increment(ref _commits);
        foreach (var slot in slots)
        {
            if (slot.DroppedBy is { } tombstone)
            {
                Tombstones.ReportDropped(slot, tombstone);
            }
            else if (slot.Change != ChangeKind.Check)
            {
                Watches.NoteWritten(slot.Key);
            }

            Tombstones.NoteCommitted(slot);
        }
    }
}
