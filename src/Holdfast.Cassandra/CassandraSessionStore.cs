using System.Buffers;
using System.Diagnostics.Metrics;
using Holdfast.Cassandra.Atomic;
using Holdfast.Cql;
using Holdfast.Cql.Execution;
using Holdfast.Cql.Health;
using Holdfast.Sessions;
using Microsoft.Extensions.Logging;

namespace Holdfast.Cassandra;

/// <summary>
/// Sessions in a Cassandra cluster, with Kask's table and statements, so that Kask can run beside Holdfast. The client handles failures of single
/// coordinators. If the cluster cannot serve a request, that is a result.
/// </summary>
public sealed class CassandraSessionStore : ISessionStore, ITruncation
{
    private readonly SessionStatements _statements;
    private readonly CassandraStoreOptions _options;
    private readonly TimeProvider _time;
    private readonly TimeSpan _deadline;
    private readonly ILogger _logger;
    private readonly DeleteFallback? _deleteFallback;
    private readonly ClusterWatch _watch;
    private readonly TableTruncation _truncation;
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
        _watch = new ClusterWatch(Cluster, options, DeleteReach, time, _logger);
        if (atomic is not null)
        {
            PlainEntryStore plain = new(this, time);
            AtomicTable table = new(Cluster, atomic, _deleteFallback, _deadline, time);
            AtomicEntries entries = new(table, this, time);
            PatternTable patterns = new(Cluster, atomic, options);
            PatternRemoval removal = new(patterns, table, entries, options.AtomicKeys!.Matches, time, _logger);
            _patterns = new PatternWatch(Cluster, patterns, removal, options.AtomicKeys, cluster, time, _logger);
            Entries = new TwoTables(this, plain, entries, new AtomicDatabases(table, entries, () => plain.NowMs), _patterns);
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
    public IReadOnlyList<ClusterWarning> Warnings =>
        [.. _watch.Warnings(), .. (_patterns?.Warnings ?? []).Select(text => new ClusterWarning($"cassandra.atomic_keys: {text}", LosesWrites: false))];

    /// <summary>Null if deletes do not fall back.</summary>
    internal DeleteReach? DeleteReach => _deleteFallback?.Reach;

    internal long DeletesLocalOnly => _deleteFallback?.LocalOnly ?? 0;

    /// <inheritdoc/>
    public ValueTask<ReadResult> GetAsync(SessionKey key, CancellationToken cancellationToken) =>
        ToReadResultAsync(Cluster.ExecuteAsync(_statements.Get, new SessionValues(key), null, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> SetAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        SetAtAsync(key, value, ttl, Cluster.NextTimestamp(), cancellationToken);

    /// <summary>As <see cref="GetAsync"/>, but always at LOCAL_QUORUM. For entries that all instances must agree on.</summary>
    public ValueTask<ReadResult> GetAtQuorumAsync(SessionKey key, CancellationToken cancellationToken) =>
        ToReadResultAsync(Cluster.ExecuteAsync(_statements.GetAtQuorum, new SessionValues(key), null, cancellationToken), cancellationToken);

    /// <summary>As <see cref="SetAsync"/>, but always at LOCAL_QUORUM. For entries that all instances must agree on.</summary>
    public async ValueTask<WriteResult> SetAtQuorumAsync(SessionKey key, byte[] value, SessionTtl ttl, CancellationToken cancellationToken)
    {
        SessionValues values = new(key, new ReadOnlySequence<byte>(value), ttl);
        return ToWriteResult(
            await Cluster.ExecuteAsync(_statements.SetAtQuorum, values, Cluster.NextTimestamp(), cancellationToken).ConfigureAwait(false), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<WriteResult> SetIfAbsentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        WithOneDeadline().SetIfAbsentAsync(key, value, ttl, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken) =>
        WithOneDeadline().TouchAsync(key, ttl, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> RenewAsync(SessionKey key, SessionValue served, SessionTtl ttl, CancellationToken cancellationToken) =>
        WithOneDeadline().RenewAsync(key, ((CassandraSessionValue)served).Rows, ttl, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> SetIfPresentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        WithOneDeadline().SetIfPresentAsync(key, value, ttl, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> DeleteAsync(SessionKey key, CancellationToken cancellationToken) => DeleteAsync(key, null, cancellationToken);

    /// <param name="earlier">The timestamp of an attempt that is in doubt. With it, the delete spares what was written since.</param>
    private async ValueTask<WriteResult> DeleteAsync(SessionKey key, long? earlier, CancellationToken cancellationToken)
    {
        long began = _time.GetTimestamp();
        SessionValues values = new(key);
        (long timestamp, bool isAfterWrite) = earlier is { } kept
            ? (kept, true)
            : await NextDeleteTimestampAsync(values, cancellationToken).ConfigureAwait(false);
        ValueTask<CqlResult> delete = _deleteFallback is { } fallback
            ? fallback.ExecuteAsync(values, timestamp, began, cancellationToken)
            : Cluster.ExecuteAsync(_statements.Delete, values, timestamp, _deadline - _time.GetElapsedTime(began), cancellationToken);
        return ToWriteResult(await delete.ConfigureAwait(false), cancellationToken)
            .InDoubt(later => DeleteAsync(key, isAfterWrite ? timestamp : null, later));
    }

    /// <inheritdoc/>
    public Task<WriteResult> TruncateAsync() => _truncation.TruncateAsync();

    /// <inheritdoc/>
    public Task<bool?> WasTruncatedWithinAsync(TimeSpan time, CancellationToken cancellationToken) =>
        _truncation.WasTruncatedWithinAsync(time, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(Cluster.CanServe
            ? StoreHealth.Healthy
            : StoreHealth.Unhealthy($"no coordinator has proved that it reaches a quorum: {Cluster.DescribeUnreachable()}"));

    /// <summary>
    /// The same sessions through each single coordinator, with its address. Drained coordinators are left out. A request through one is sent once
    /// and does not change the coordinator's state.
    /// </summary>
    public IReadOnlyList<(string Address, ISessionStore Sessions)> ThroughEach() =>
    [
        .. Cluster.Coordinators()
            .Where(coordinator => coordinator.State != CoordinatorState.Draining)
            .Select(coordinator => (coordinator.Address, (ISessionStore)new SingleCoordinatorStore(this, _statements, coordinator.Host))),
    ];

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await (_patterns?.DisposeAsync() ?? default);
        await _watch.DisposeAsync();
        await Cluster.DisposeAsync();
    }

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

    /// <summary>As <see cref="SetAsync"/>, with its write time in microseconds.</summary>
    internal async ValueTask<WriteResult> SetAtAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, long timestamp, CancellationToken cancellationToken)
    {
        _watch.LongestTtl.Note(ttl);
        SessionValues values = new(key, value, ttl);
        CqlResult result = await Cluster.ExecuteAsync(_statements.Set, values, timestamp, cancellationToken).ConfigureAwait(false);
        return RepeatableWrite.ResultOf(Cluster, _statements.Set, values, timestamp, ToWriteResult(result, cancellationToken));
    }

    private ConditionalWrites WithOneDeadline()
    {
        long began = _time.GetTimestamp();
        return new ConditionalWrites(Cluster, _statements, (statement, values, timestamp, cancellationToken) =>
        {
            if (values.Ttl is { } ttl)
            {
                _watch.LongestTtl.Note(ttl);
            }

            return Cluster.ExecuteAsync(statement, values, timestamp, _deadline - _time.GetElapsedTime(began), cancellationToken);
        });
    }

    /// <summary>
    /// The timestamp of a delete must be later than the write. Another instance with a fast clock may have written. So a delete reads the write time
    /// first. If that read fails, the time of this instance is used.
    /// </summary>
    private async ValueTask<(long Timestamp, bool IsAfterWrite)> NextDeleteTimestampAsync(SessionValues key, CancellationToken cancellationToken)
    {
        CqlResult read = await Cluster.ExecuteAsync(_statements.GetWriteTime, key, null, _deadline / 8, cancellationToken).ConfigureAwait(false);
        using CqlRows? row = read.Rows;
        long written = row is not null && row.Read() ? SessionRow.WriteTime(row, column: 0) ?? 0 : 0;
        await Cluster.ObserveTimestampAsync(written).ConfigureAwait(false); // the next write of this instance must win
        return (Math.Max(Cluster.NextTimestamp(), written + TimestampGenerator.AfterRead), read.Outcome == CqlOutcome.Success);
    }
}
