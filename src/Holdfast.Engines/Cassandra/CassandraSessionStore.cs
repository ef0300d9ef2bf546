using System.Buffers;
using System.Diagnostics.Metrics;
using Holdfast.Engines.Cassandra.Atomic;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>
/// Sessions in a Cassandra cluster, with Kask's table and statements, so that Kask can run beside Holdfast. The client handles failures of single
/// coordinators. If the cluster cannot serve a request, that is a result.
/// </summary>
internal sealed class CassandraSessionStore : ITruncation, IWriteTimestamps, IAsyncDisposable
{
    private readonly SessionStatements _statements;
    private readonly CassandraStoreOptions _options;
    private readonly TimeProvider _time;
    private readonly TimeSpan _deadline;
    private readonly ILogger _logger;
    private readonly DeleteFallback? _deleteFallback;
    private readonly ClusterWatch _watch;
    private readonly TableTruncation _truncation;
    private readonly ClusterEntries _kask;
    private readonly PatternWatch? _patterns;

    /// <summary>Starts to connect and returns at once. Without a reachable cluster, it keeps trying.</summary>
    /// <param name="options">The table and the consistency levels.</param>
    /// <param name="cluster">The cluster. The keyspace and the probe are set here.</param>
    /// <param name="time">The clock.</param>
    /// <param name="loggers">The log.</param>
    /// <param name="meters">The metrics; null for none.</param>
    /// <exception cref="System.Security.Cryptography.CryptographicException">A certificate or key cannot be read.</exception>
    public CassandraSessionStore(
        CassandraStoreOptions options, CqlClusterOptions cluster, TimeProvider time, ILoggerFactory loggers, IMeterFactory? meters)
        : this(options, cluster, time, loggers, meters, (client, statements) => new CqlCluster(client, statements, time, loggers, meters))
    {
    }

    /// <summary>The same with another client, for simulations.</summary>
    internal CassandraSessionStore(
        CassandraStoreOptions options, CqlClusterOptions cluster, TimeProvider time, ILoggerFactory loggers, IMeterFactory? meters,
        Func<CqlClusterOptions, IReadOnlyList<CqlStatement>, CqlCluster> connect)
    {
        _options = options;
        _time = time;
        _deadline = cluster.Deadline;
        _statements = new SessionStatements(options);
        AtomicStatements? atomic = options.AtomicKeys is null ? null : new(options, _statements);
        Cluster = connect(cluster with { Keyspace = options.Keyspace, Probe = _statements.Get }, [.. _statements.All, .. atomic?.All ?? []]);
        EachQuorumReads = new EachQuorumReads(Cluster, time);
        _logger = loggers.CreateLogger("Holdfast.Cassandra");
        if (options.DeadlineAsked is { } asked && asked > cluster.Deadline)
        {
            _logger.DeadlineShortened(asked.TotalMilliseconds, cluster.Deadline.TotalMilliseconds);
        }

        _deleteFallback = _statements.DeleteFallsBack
            ? new DeleteFallback(Cluster, _statements.Delete, _statements.DeleteLocally, _deadline, time, _logger)
            : null;
        meters?.Create("Holdfast.Cassandra").CreateObservableCounter(
            "holdfast_deletes_local_only", () => DeletesLocalOnly, "{delete}", "Deletes that succeeded in the local data centre only");
        _truncation = new TableTruncation(
            this, () => _patterns is { HasTables: true } ? [_statements.Truncate, $"TRUNCATE {atomic!.Table}"] : [_statements.Truncate], time, _logger);
        Cluster.Start();
        _watch = new ClusterWatch(Cluster, options, cluster.Username, DeleteReach, time, _logger);
        _kask = new ClusterEntries(this, _statements, _deleteFallback, _watch.LongestTtl, _deadline, time);
        if (atomic is not null)
        {
            AtomicTable table = new(Cluster, atomic, EachQuorumReads, _deleteFallback, _deadline, time);
            AtomicEntries entries = new(table, this, time);
            PatternTable patterns = new(Cluster, atomic, options);
            PatternRemoval removal = new(patterns, table, entries, _deadline, time, _logger);
            _patterns = new PatternWatch(Cluster, patterns, removal, options.AtomicKeys!, cluster, time, _logger);
            Entries = new TwoTables(_kask, entries, new AtomicDatabases(table, entries, () => _kask.NowMs), _patterns, new TableScan(Cluster, atomic, _patterns));
        }
    }

    /// <summary>The client, with the states of its coordinators.</summary>
    public CqlCluster Cluster { get; }

    /// <summary>
    /// The entries of both tables; null without <see cref="CassandraStoreOptions.AtomicKeys"/>. The other members know only Kask's table, so they
    /// must not be used for an atomic key.
    /// </summary>
    public IEntryStore? Entries { get; }

    /// <summary>What the checks of the cluster find at present. Each warning is also logged when it begins.</summary>
    public IReadOnlyList<EngineWarning> Warnings =>
        [.. _watch.Warnings(), .. (_patterns?.Warnings ?? []).Select(text => new EngineWarning($"cassandra.atomic_keys: {text}", LosesWrites: false))];

    /// <summary>Null if deletes do not fall back.</summary>
    internal DeleteReach? DeleteReach => _deleteFallback?.Reach;

    internal EachQuorumReads EachQuorumReads { get; }

    internal TimeSpan RenewalSlack => _options.RenewalSlack;

    internal IReplicas Replicas => new AcknowledgedReplicas(Cluster, _options);

    internal long DeletesLocalOnly => _deleteFallback?.LocalOnly ?? 0;

    /// <summary>The entries of Kask's table alone.</summary>
    internal IEntryStore KasksTable => _kask;

    /// <summary>Reads Kask's table, always at LOCAL_QUORUM. For entries that all instances must agree on.</summary>
    public ValueTask<ReadResult> GetAtQuorumAsync(SessionKey key, CancellationToken cancellationToken) =>
        ToReadResultAsync(Cluster.ExecuteAsync(_statements.GetAtQuorum, new SessionValues(key), null, cancellationToken), cancellationToken);

    /// <summary>Writes to Kask's table, always at LOCAL_QUORUM. For entries that all instances must agree on.</summary>
    public async ValueTask<WriteResult> SetAtQuorumAsync(SessionKey key, byte[] value, SessionTtl ttl, CancellationToken cancellationToken)
    {
        SessionValues values = new(key, new ReadOnlySequence<byte>(value), ttl);
        return ToWriteResult(
            await Cluster.ExecuteAsync(_statements.SetAtQuorum, values, Cluster.NextTimestamp(), cancellationToken).ConfigureAwait(false), cancellationToken);
    }

    /// <inheritdoc/>
    public Task<WriteResult> TruncateAsync() => _truncation.TruncateAsync();

    /// <inheritdoc/>
    public Task<bool?> WasTruncatedWithinAsync(TimeSpan time, CancellationToken cancellationToken) =>
        _truncation.WasTruncatedWithinAsync(time, cancellationToken);

    /// <inheritdoc cref="IEntryStore.CheckHealthAsync"/>
    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(Cluster.CanServe
            ? StoreHealth.Healthy
            : StoreHealth.Unhealthy($"no coordinator has proved that it reaches a quorum: {Cluster.DescribeUnreachable()}"));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await (_patterns?.DisposeAsync() ?? default);
        await _watch.DisposeAsync();
        await Cluster.DisposeAsync();
    }

    long IWriteTimestamps.NextTimestamp() => Cluster.NextTimestamp();

    /// <summary>Begins to watch for data centres that have missed writes. Dispose of the result before the store.</summary>
    internal SeparationWatch WatchSeparations() => new(this, _statements, () => _watch.HintWindow, _time, _logger);

    /// <summary>
    /// The same sessions through each single coordinator, with its address. Drained coordinators are left out. A request through one is sent once
    /// and does not change the coordinator's state.
    /// </summary>
    internal IReadOnlyList<(string Address, IEntryStore Entries)> EntriesThroughEach() =>
    [
        .. Cluster.Coordinators()
            .Where(coordinator => coordinator.State != CoordinatorState.Draining)
            .Select(coordinator => (coordinator.Address, (IEntryStore)new SingleCoordinatorStore(this, _statements, coordinator.Host, _time))),
    ];

    /// <summary>Waits for a read and converts its result.</summary>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    internal async ValueTask<ReadResult> ToReadResultAsync(ValueTask<CqlResult> read, CancellationToken cancellationToken)
    {
        CqlResult result = await read.ConfigureAwait(false);
        if (result.Outcome != CqlOutcome.Success)
        {
            return ReadResult.Unavailable(ReasonOf(result, cancellationToken)) with { IsPermanent = result.Outcome == CqlOutcome.Refused };
        }

        CqlRows rows = result.Rows!;
        if (!rows.Read() || rows.IsNull(0))
        {
            rows.Dispose();
            return ReadResult.NotFound;
        }

        if (SessionRow.WriteTime(rows) is { } written)
        {
            await Cluster.ObserveTimestampAsync(written).ConfigureAwait(false);
        }

        return ReadResult.Found(new CassandraSessionValue(rows));
    }

    /// <summary>Converts the result of a write or a delete.</summary>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    internal static WriteResult ToWriteResult(in CqlResult result, CancellationToken cancellationToken)
    {
        result.Rows?.Dispose();
        return result.Outcome switch
        {
            CqlOutcome.Success => WriteResult.Ok,
            CqlOutcome.OutOfSpace => WriteResult.OutOfSpace(ReasonOf(result, cancellationToken)),
            CqlOutcome.Refused => WriteResult.Permanent(ReasonOf(result, cancellationToken)),
            _ => WriteResult.Unavailable(ReasonOf(result, cancellationToken)),
        };
    }

    /// <summary>
    /// The reason of a failure, for the log. Cassandra's errors for prepared statements name tables, columns, roles and sizes. They do not quote
    /// bound values.
    /// </summary>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    private static string ReasonOf(in CqlResult result, CancellationToken cancellationToken) => result.Outcome switch
    {
        CqlOutcome.Cancelled => throw new OperationCanceledException(cancellationToken),
        CqlOutcome.Refused => $"refused by Cassandra: {result.Reason}",
        _ => result.Reason ?? result.Outcome.ToString(),
    };
}
