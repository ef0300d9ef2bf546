using System.Diagnostics.Metrics;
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
using Holdfast.Telemetry.Prefixes;
using Holdfast.Telemetry.Writers;
using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Paged;
using Holdfast.Transactions.Requests;
using Holdfast.Transactions.Running;
using Holdfast.Users;

namespace Holdfast.Transactions;

/// <summary>Builds the parts that the requests of both listeners share, and hands them to the listeners.</summary>
/// <remarks>No part holds this object. Each takes what it needs in its constructor.</remarks>
public sealed class SessionService
{
    private readonly SessionServiceOptions _options;
    private readonly PagedCollections _pages;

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
        (_options, Users, Logger) = (options, users, logger);
        Gate = new(store, health, new(meters, logger), time);
        Limits = new(options.Limits, options.Redis, meters);
        Waits = new(options.Redis.StorageWait, meters, time);
        ClientWithoutWait = new(Waits, Limits, requests: null, hasClosed: () => false);
        Refusals = new(meters, time, logger);
        Writers = new(time);
        Prefixes = PrefixMetrics.Register(meters, new([.. options.SessionKeys.OwnPrefixes], time));
        DefaultLife = new(options.Redis.DefaultTtl, logger);
        Keyspace = store.Capabilities.Listing is { } listing
            ? new(listing, time) { DatabaseCount = options.Redis.DatabaseCount, High = () => store.Capabilities.HighDatabases }
            : null;
        Tombstones = new(options, store, roster, meters, time, logger);
        UserIndex = new(options, store, roster, Tombstones, users);
        Listing = new(store, Keyspace, time, logger);
        LiveSessions = new(users, Listing);
        _pages = new(new(options.Redis, store, Limits), new(store, logger));
        Broker = new(options.Redis, store, new MessageBudget(Limits), meters, time, logger, oldBus) { Users = users };
        Observers = new(users, Prefixes, Writers, Keyspace, Failures);
        Runner = new(new(Watches, users), Observers);
    }

    public StoreGate Gate { get; }

    public Runner Runner { get; }

    public Observers Observers { get; }

    public IEntryStore Store => Gate.Store;

    public TimeProvider Time => Gate.Time;

    public ILogger Logger { get; }

    public Limits Limits { get; }

    /// <summary><c>default_ttl</c>, for an HTTP write that names no TTL.</summary>
    public SessionTtl DefaultTtl => _options.Service.DefaultTtl;

    /// <inheritdoc cref="RedisOptions.AllowsFlush"/>
    public bool? AllowsFlush => _options.Redis.AllowsFlush;

    /// <inheritdoc cref="RedisOptions.RenamedCommands"/>
    public IReadOnlyDictionary<string, string> RenamedCommands => _options.Redis.RenamedCommands;

    /// <summary><c>redis.idle_timeout</c>, for clients that ask for it.</summary>
    public TimeSpan IdleTimeout => _options.Redis.IdleTimeout;

    /// <summary>Clients can use the databases from 0 to one less than this.</summary>
    public int DatabaseCount => _options.Redis.DatabaseCount;

    public StorageWaits Waits { get; }

    /// <summary>The client of all HTTP requests.</summary>
    public WaitingClient ClientWithoutWait { get; }

    public StorageFailures Failures => Gate.Failures;

    public Refusals Refusals { get; }

    public RecentWriters Writers { get; }

    public PrefixCounts Prefixes { get; }

    public DefaultLife DefaultLife { get; }

    /// <summary>Null for a store that cannot count its keys.</summary>
    public KeyspaceCounts? Keyspace { get; }

    public Tombstones Tombstones { get; }

    public IUserObserver Users { get; }

    public UserIndex UserIndex { get; }

    public SessionKeyOptions SessionKeys => _options.SessionKeys;

    public SessionRecognizer Recognizer => _options.Recognizer;

    public DatabaseListing Listing { get; }

    public LiveSessions LiveSessions { get; }

    public PagePolicy Pages => _pages.Policy;

    public RepairedCollections Repaired => _pages.Repaired;

    public Watches Watches { get; } = new();

    public Broker Broker { get; }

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

    /// <summary>A connection uses one transaction for all its requests.</summary>
    public Transaction CreateTransaction() => new(Store, Limits, Recognizer, Tombstones, _pages, Broker, UserIndex);
}
