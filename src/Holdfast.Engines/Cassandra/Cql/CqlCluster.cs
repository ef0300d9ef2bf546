using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Execution;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Routing;
using Holdfast.Engines.Cassandra.Cql.Telemetry;
using Holdfast.Engines.Cassandra.Cql.Transport;
using Microsoft.Extensions.ObjectPool;

namespace Holdfast.Engines.Cassandra.Cql;

/// <summary>
/// Executes statements on a Cassandra cluster. Connects to all hosts of the local data centre, and sends requests only to hosts that work.
/// </summary>
/// <remarks>Create one for each process. Thread-safe.</remarks>
public sealed class CqlCluster : IAsyncDisposable
{
    /// <summary>The activity source of the client. Each attempt has a span, if the span of the caller is recorded.</summary>
    public const string ActivitySourceName = "Holdfast.Cql";

    // Deadlines and slow attempts are checked this often. The shortest delay of a speculative attempt is 5 ms.
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(5);

    private readonly CqlClusterOptions _options;
    private readonly CqlStatement[] _statements;
    private readonly ObjectPool<CqlRequest> _pool;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly SocketTransport? _sockets;
    private readonly CancellationTokenSource _closing = new();
    private ITimer? _timer;
    private Task _ticking = Task.CompletedTask;
    private Task _lookUp = Task.CompletedTask;

    /// <summary>Does not connect yet.</summary>
    /// <param name="options">The addresses and the limits.</param>
    /// <param name="statements">All statements that will ever be executed; each is prepared on every coordinator.</param>
    /// <param name="time">The clock.</param>
    /// <param name="loggers">The log.</param>
    /// <param name="meters">The metrics; null for none.</param>
    public CqlCluster(
        CqlClusterOptions options, IReadOnlyList<CqlStatement> statements, TimeProvider time, ILoggerFactory loggers,
        IMeterFactory? meters)
        : this(
            options, statements, time, loggers, meters, new SocketTransport(options.Tls, time),
            new Random(System.Security.Cryptography.RandomNumberGenerator.GetInt32(int.MaxValue)))
    {
    }

    internal CqlCluster(
        CqlClusterOptions options, IReadOnlyList<CqlStatement> statements, TimeProvider time, ILoggerFactory loggers,
        IMeterFactory? meters, ITransport transport, Random random)
    {
        _options = options;
        _time = time;
        _sockets = transport as SocketTransport;
        _logger = loggers.CreateLogger("Holdfast.Cql");
        _pool = new RequestPolicy(options.CompleteInline).Pool;
        _statements = [.. statements];
        Core = new ClusterCore(options, statements, time, transport, random, _logger) { LookUp = LookUpSoon };
        if (meters is not null)
        {
            ClusterMeter.Create(meters, Core);
        }
    }

    /// <summary>True once some coordinator has proved that it reaches a quorum.</summary>
    public bool CanServe => Read(core => core.CanServe);

    /// <summary>True if no data centre has had a quorum for ten seconds. Requests then fail without waiting.</summary>
    public bool IsInLongOutage => Read(core => core.Executor.IsInLongOutage);

    /// <summary>The keyspace of the statements.</summary>
    public string Keyspace => _options.Keyspace;

    /// <summary>The local data centre; null until it is known.</summary>
    public string? LocalDataCenter => Read(core => core.LocalDataCenter);

    /// <summary>The data centre that serves now: the local one, or another one while that is lost. Null until it is known.</summary>
    public string? DataCenterInUse => Read(core => core.DataCenters.InUse.Name);

    /// <summary>The topology of the cluster; null until it is known.</summary>
    public ClusterTopology? Topology => Read(core => core.Topology);

    /// <summary>How far the clocks of the coordinators are ahead of this process's clock: their median, known to 25 ms. Null until it is known.</summary>
    public TimeSpan? ClockOffset => Read(core =>
    {
        TimeSpan?[] known = [.. core.Pool.All.Select(coordinator => coordinator.ClockOffset).Where(offset => offset is not null).Order()];
        return known.Length == 0 ? null : known[(known.Length - 1) / 2];
    });

    internal ClusterCore Core { get; }

    /// <summary>Reads the files of <see cref="CqlClusterOptions.Tls"/> again, for new connections. After a failure, the previous ones stay.</summary>
    /// <exception cref="System.Security.Cryptography.CryptographicException">A file has the wrong content.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public void ReloadCertificates() => _sockets?.ReloadCertificates();

    /// <summary>Begins to connect and returns at once. Retries until it is disposed.</summary>
    public void Start()
    {
        LookUpSoon();
        DeferredAction tick = new(Core.Tick);
        if (_time != TimeProvider.System)
        {
            _timer = _time.CreateTimer(_ => Core.Lock.RunSafely(tick), null, s_tick, s_tick);
            return;
        }

        // A separate thread, because a timer wakes two threads each time. That took 11 % of the processor time at 2,000 requests per second.
        _ticking = Task.Factory.StartNew(
            () =>
            {
                while (!_closing.Token.WaitHandle.WaitOne(s_tick))
                {
                    Core.Lock.RunSafely(tick);
                }
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Describes the hosts that cannot be used, for log lines.</summary>
    public string DescribeUnreachable() => Read(core => core.DescribeUnreachable());

    /// <summary>A timestamp for a new write or delete: microseconds since 1970, never going back in this process.</summary>
    public long NextTimestamp() => Core.Timestamps.Next();

    /// <inheritdoc cref="Execution.TimestampGenerator.ObserveAsync"/>
    public ValueTask ObserveTimestampAsync(long timestamp) => Core.Timestamps.ObserveAsync(timestamp);

    /// <summary>Executes a prepared statement within its deadline. Errors of the cluster are in the result, not thrown.</summary>
    /// <param name="statement">A statement that the constructor got.</param>
    /// <param name="values">Its values, which are copied before this returns.</param>
    /// <param name="timestamp">For a write: its one timestamp, for all attempts. Null leaves it to the coordinator.</param>
    /// <param name="cancellationToken">Gives up; the outcome is then <see cref="CqlOutcome.Cancelled"/>.</param>
    /// <exception cref="ArgumentException">The constructor did not get this statement.</exception>
    public ValueTask<CqlResult> ExecuteAsync(
        CqlStatement statement, ICqlValues values, long? timestamp, CancellationToken cancellationToken) =>
        ExecuteAsync(statement, values, timestamp, null, cancellationToken);

    /// <summary>Executes a prepared statement within the rest of the caller's deadline.</summary>
    /// <param name="statement">A statement that the constructor got.</param>
    /// <param name="values">Its values, which are copied before this returns.</param>
    /// <param name="timestamp">For a write: its one timestamp, for all attempts. Null leaves it to the coordinator.</param>
    /// <param name="within">The time limit. The deadlines of the cluster and of the statement also apply.</param>
    /// <param name="cancellationToken">Gives up; the outcome is then <see cref="CqlOutcome.Cancelled"/>.</param>
    /// <exception cref="ArgumentException">The constructor did not get this statement.</exception>
    public ValueTask<CqlResult> ExecuteAsync(
        CqlStatement statement, ICqlValues values, long? timestamp, TimeSpan? within, CancellationToken cancellationToken)
    {
        int number = NumberOf(statement);
        if (cancellationToken.IsCancellationRequested)
        {
            // A cancelled write must not be sent.
            return ValueTask.FromResult(new CqlResult(CqlOutcome.Cancelled, null, "the caller gave up"));
        }

        CqlRequest request = _pool.Get();
        request.Begin(statement, number, values, Murmur3Partitioner.Of(values.PartitionKey), timestamp, within);
        request.Caller = CqlTracing.Caller();
        using (Core.Lock.Enter())
        {
            Core.Executor.Begin(request);
        }

        if (cancellationToken.CanBeCanceled)
        {
            request.Watch(Core.Executor, cancellationToken);
        }

        return new ValueTask<CqlResult>(request, request.Version);
    }

    /// <summary>
    /// Executes a prepared statement through one coordinator, once: no retry, no second attempt. The result does not change the state of the
    /// coordinator.
    /// </summary>
    /// <param name="coordinator">The coordinator, in any state.</param>
    /// <param name="statement">A statement that the constructor got.</param>
    /// <param name="values">Its values, which are copied before this returns.</param>
    /// <param name="timestamp">For a write: its timestamp. Null leaves it to the coordinator.</param>
    /// <param name="cancellationToken">Gives up; the outcome is then <see cref="CqlOutcome.Cancelled"/>.</param>
    /// <exception cref="ArgumentException">The constructor did not get this statement.</exception>
    public async Task<CqlResult> ExecuteThroughAsync(
        HostId coordinator, CqlStatement statement, ICqlValues values, long? timestamp, CancellationToken cancellationToken)
    {
        int number = NumberOf(statement);
        if (cancellationToken.IsCancellationRequested)
        {
            return new CqlResult(CqlOutcome.Cancelled, null, "the caller gave up");
        }

        byte[] bytes = RequestWriter.Values(values);
        TaskCompletionSource<CqlResult> done = new(_options.CompleteInline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);
        TimeSpan within = TimeSpan.Min(_options.Deadline, statement.Deadline ?? _options.Deadline);
        DirectRequest? request = Read(core => core.DataCenters.Find(coordinator) is not { } found ? null : core.Direct.Begin(
            found, (statement, number), statement.Consistency, bytes, timestamp, within,
            result => core.Lock.Defer(new DeferredAction(() => done.SetResult(result)))));
        if (request is null)
        {
            return new CqlResult(CqlOutcome.Unavailable, null, "not a coordinator any more");
        }

        using CancellationTokenRegistration giveUp = cancellationToken.UnsafeRegister(_ =>
        {
            using ClusterLock.Scope held = Core.Lock.Enter();
            request.GiveUp(CqlOutcome.Cancelled, "the caller gave up");
        }, null);
        return await done.Task.ConfigureAwait(false);
    }

    /// <summary>Runs a statement without values over the control connection: schema changes and system tables.</summary>
    /// <param name="cql">The text.</param>
    /// <param name="level">Its consistency level.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The rows of the response. Dispose of them after a success.</returns>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public Task<CqlResult> QueryAsync(string cql, ConsistencyLevel level, CancellationToken cancellationToken) =>
        AdHocQuery.RunAsync(Core, core => core.Control.Connection, cql, level, _time, _options.CompleteInline, cancellationToken);

    /// <summary>Runs a statement without values through one coordinator in any state. Waits until it is connected.</summary>
    /// <param name="coordinator">The coordinator.</param>
    /// <param name="cql">The text.</param>
    /// <param name="level">Its consistency level.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The rows. Dispose of them.</returns>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public Task<CqlResult> QueryThroughAsync(HostId coordinator, string cql, ConsistencyLevel level, CancellationToken cancellationToken) =>
        AdHocQuery.RunAsync(
            Core, core => core.DataCenters.Find(coordinator)?.Connection, cql, level, _time, _options.CompleteInline, cancellationToken);

    /// <summary>Tests whether the hosts that share keys with a host reach each other. Takes up to <see cref="CqlClusterOptions.Deadline"/>.</summary>
    /// <param name="address">The <see cref="CoordinatorStatus.Address"/> of a local host that is about to stop.</param>
    /// <param name="trustsTokenMap">False if the cluster places keys in another way. Then all hosts are tested, and nothing is proven.</param>
    public Task<PeerCheckResult> CheckPeersAsync(string address, bool trustsTokenMap) => Read(core =>
    {
        if (_options.Probe is not { } probe || Array.Find(core.Pool.All, one => one.Host.EndPoint.ToString() == address) is not { } host)
        {
            return Task.FromResult(new PeerCheckResult(null, IsProven: false));
        }

        PeerCheck check = new(core.Lock, core.Direct, _options, (probe, NumberOf(probe)));
        return trustsTokenMap ? check.RunAsync(host) : check.RunWithoutTokenMapAsync(host);
    });

    /// <summary>Sends a coordinator no more requests until <see cref="Undrain"/>. The caller checks that the others can serve.</summary>
    /// <param name="address">Its IP address, with or without its port.</param>
    /// <returns>False when no coordinator has this address.</returns>
    public bool Drain(string address) => Act(address, (core, coordinator) => core.Pool.Health.Drain(coordinator.Id, core.Lock.Now));

    /// <summary>Ends <see cref="Drain"/>. The coordinator gets requests after probation.</summary>
    /// <param name="address">Its IP address, with or without its port.</param>
    /// <returns>False when no coordinator has this address.</returns>
    public bool Undrain(string address) => Act(address, (core, coordinator) =>
        core.Pool.Health.Undrain(coordinator.Id, coordinator.Connection is { IsReady: true }, core.Lock.Now));

    /// <summary>True logs and counts ejections, but keeps the coordinators in service. Can change at any time.</summary>
    public bool Observe
    {
        get => Read(core => core.DataCenters.Observe);
        set => Read(core => core.DataCenters.Observe = value);
    }

    /// <summary>The state of every coordinator.</summary>
    public IReadOnlyList<CoordinatorStatus> Coordinators() => Read(core =>
        (IReadOnlyList<CoordinatorStatus>)[.. core.DataCenters.Coordinators.Select(coordinator => CoordinatorStatus.Of(coordinator, core.Lock.Now))]);

    /// <summary>Replica sets of the data centre in use without a quorum. Requests for their sessions fail.</summary>
    public int ReplicaSetsWithoutQuorum => Read(core =>
        Math.Max(core.Executor.Waiting.OpenCircuitsAt(ConsistencyLevel.LocalQuorum), core.DataCenters.InUse.CountSetsWithoutQuorum()));

    /// <summary>Why the last write to some replica set failed although enough replicas are up; null if none did lately.</summary>
    public string? WriteProblem => Read(core => core.Executor.Waiting.WriteProblem);

    /// <summary>
    /// As <see cref="Coordinators"/>, and also the few hosts of each other data centre that are kept connected.
    /// </summary>
    public IReadOnlyList<CoordinatorStatus> CoordinatorsEverywhere() => Read<IReadOnlyList<CoordinatorStatus>>(core =>
        [.. core.DataCenters.All.SelectMany(pool => pool.All).Select(one => CoordinatorStatus.Of(one, core.Lock.Now))]);

    /// <summary>True for an hour after Cassandra warned that the disk of a replica is nearly full.</summary>
    public bool IsDiskNearlyFull => Read(core => core.Telemetry.IsDiskNearlyFull);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
#pragma warning disable CA1849 // CancelAsync runs callbacks on another thread, and a simulation has only one
        _closing.Cancel();
#pragma warning restore CA1849
        await _ticking;
        if (_timer is not null)
        {
            await _timer.DisposeAsync();
        }

        using (Core.Lock.Enter())
        {
            Core.Close();
        }

        await _lookUp;
        _closing.Dispose();
    }

    /// <summary>A linear search is faster than a hash for a few statements.</summary>
    private int NumberOf(CqlStatement statement)
    {
        int number = Array.IndexOf(_statements, statement);
        return number >= 0 ? number : throw new ArgumentException("Not a statement of this cluster.", nameof(statement));
    }

    private T Read<T>(Func<ClusterCore, T> read)
    {
        using ClusterLock.Scope held = Core.Lock.Enter();
        return read(Core);
    }

    private bool Act(string address, Action<ClusterCore, Coordinator> act) => Read(core =>
    {
        // An IPv6 address has many spellings. Port 0 stands for none.
        if (!IPEndPoint.TryParse(address, out IPEndPoint? at)
            || Array.Find(core.Pool.All, coordinator => coordinator.Host.EndPoint.Address.Equals(at.Address)
                && (at.Port == 0 || at.Port == coordinator.Host.EndPoint.Port)) is not { } found)
        {
            return false;
        }

        act(core, found);
        core.Pool.ReportStateChanges();
        return true;
    });

    private void LookUpSoon()
    {
        if (_lookUp.IsCompleted && !_closing.IsCancellationRequested)
        {
            _lookUp = LookUpAsync();
        }
    }

    private async Task LookUpAsync()
    {
        List<IPEndPoint> found = [];
        foreach (string name in _options.ContactPoints)
        {
            if (IPEndPoint.TryParse(name, out IPEndPoint? literal))
            {
                found.Add(literal.Port == 0 ? new IPEndPoint(literal.Address, _options.Port) : literal);
                continue;
            }

            try
            {
                foreach (IPAddress address in await Dns.GetHostAddressesAsync(name, _closing.Token))
                {
                    found.Add(new IPEndPoint(address, _options.Port));
                }
            }
            catch (SocketException failure)
            {
                _logger.ContactPointUnknown(name, failure.Message);
                using ClusterLock.Scope held = Core.Lock.Enter();
                Core.Unresolved(name, failure.Message);
            }
            catch (OperationCanceledException) when (_closing.IsCancellationRequested)
            {
                return;
            }
        }

        using (Core.Lock.Enter())
        {
            Core.SetContactPoints(found);
        }
    }
}
