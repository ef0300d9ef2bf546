using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Tables;
using Npgsql;

namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>Gives the answers of all hosts to the <see cref="Election"/>, and keeps the connections to its winner. Thread-safe.</summary>
internal sealed class HostWatch : IAsyncDisposable
{
    private static readonly TimeSpan s_checkTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Server[] _servers;
    private readonly HostPoller[] _pollers;
    private readonly Election _election;
    private readonly LostWrites _lostWrites;
    private readonly int _connections;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly long _started;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _watching;
    private CancellationTokenSource _replaced = new();
    private (int Host, LinkPool Links)? _pool;
    private long _promotions;
    private volatile bool _readsStandbys;

    /// <param name="servers">One for each host.</param>
    /// <param name="connections">How many the requests may have.</param>
    /// <param name="readsStandbys">Null if Patroni decides that.</param>
    public HostWatch(
        IEnumerable<Server> servers,
        int connections,
        TimeProvider time,
        ILogger logger,
        bool? readsStandbys = false,
        bool hasPatroni = false
    )
    {
        _servers = [.. servers];
        _readsStandbys = readsStandbys is true;

        // While no leader of Patroni has answered, this instance may be cut off together with a primary that Patroni has replaced.
        _election = new Election([.. _servers.Select(server => server.Address)], needsMajority: readsStandbys ?? hasPatroni);
        _lostWrites = new LostWrites(logger);
        (_connections, _time, _logger, _started) = (connections, time, logger, time.GetTimestamp());
        Clocks = new ClockWatch(_servers.Length, () => Now, time, logger);
        _pollers =
        [
            .. _servers.Select(
                (server, host) => new HostPoller(host, server, new Probe(() => ReadsStandbys, hasPatroni), this, time)
            ),
        ];
        _watching = Task.WhenAll(_pollers.Select(poller => Task.Run(poller.RunAsync)));
    }

    /// <summary>The steady clock of the reports.</summary>
    public TimeSpan Now => _time.GetElapsedTime(_started);

    public ClockWatch Clocks { get; }

    public StoreClock Clock => Clocks.Time;

    /// <summary>The time by which entries expire; that of this machine until a primary has answered.</summary>
    public long NowMs => Clock.NowMs(Now);

    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Whether standby reads are on. Reads ask for this without the lock.</summary>
    public bool ReadsStandbys
    {
        get => _readsStandbys;
        set => Update(election => election.NeedsMajority = _readsStandbys = value);
    }

    /// <summary>How often a primary was replaced while this instance watched.</summary>
    public long Promotions => Volatile.Read(ref _promotions);

    /// <summary>The last answer of the primary; null without one.</summary>
    public HostAnswer? PrimaryAnswer => Read().FirstOrDefault(host => host.State == HostState.Primary)?.Answer;

    /// <summary>Whether a primary answers.</summary>
    public bool HasPrimary { get; private set; }

    /// <summary>It stays known while it is silent. The answer is null before the first one.</summary>
    public (int Host, HostAnswer? Answer) LastPrimary => Locked(() => (_election.LastPrimary, _election.Succession.Current));

    /// <summary>What the primary says about its standbys; null without a primary.</summary>
    public Replication? Replication => PrimaryAnswer?.Replication;

    /// <inheritdoc cref="Succession.LastLogout"/>
    public BatchReceipt? LastLogout => Locked(() => _election.Succession.LastLogout);

    /// <inheritdoc cref="Succession.EntriesFile"/>
    public long? EntriesFile => Locked(() => _election.Succession.EntriesFile);

    /// <summary>Why the primary gets no further connections; null if it does.</summary>
    public string? Refusal => Locked(() => _pool?.Links.Refusal);

    public IReadOnlyList<HostReport> Read() => Locked<IReadOnlyList<HostReport>>(() => [.. _election.Hosts]);

    /// <inheritdoc cref="Election.FindObstacle"/>
    public string? FindObstacle() => Locked(() => _election.FindObstacle(Now));

    /// <inheritdoc cref="LostWrites.FindWarning"/>
    public string? Loss => Locked(() => _lostWrites.FindWarning(Now));

    /// <summary>Call this after a change of the tables, so that the hosts are asked for them soon.</summary>
    public void ExamineSoon() => Array.ForEach(_pollers, poller => poller.AskDetailsSoon());

    /// <summary>Returns the host in the state <see cref="HostState.Behind"/>, or null.</summary>
    public (Server Server, HostAnswer Answer, bool HasOwnEvidence)? FindBehind()
    {
        long nowMs = NowMs;
        lock (_lock)
        {
            foreach ((int host, HostReport report) in _election.Hosts.Index())
            {
                if (report is { State: HostState.Behind, Answer: { } answer })
                {
                    return (_servers[host], answer, _election.Succession.HasOwnEvidenceAgainst(answer, nowMs));
                }
            }

            return null;
        }
    }

    /// <summary>The connections of the requests, if they lead to this host.</summary>
    public LinkPool? PoolOf(int host) => Locked(() => _pool?.Host == host ? _pool.Value.Links : null);

    /// <summary>Tells the operator if the primary lacks a write that it was asked for. Call it within <see cref="Update"/>.</summary>
    public void NoteLoss(BatchReceipt? sought, HostAnswer primary) => _lostWrites.Check(primary, sought, NowMs, Now);

    /// <inheritdoc cref="Election.Choose"/>
    public Primary? Choose(bool isWrite = false)
    {
        lock (_lock)
        {
            if (_stopping.IsCancellationRequested || _election.Choose(Now, isWrite) is not { } host)
            {
                return null;
            }

            HostAnswer answer = _election.Succession.Current!;
            if (_pool?.Host != host)
            {
                ClosePool();
                _pool = (host, new LinkPool(closing => ConnectAsync(host, answer.StartedAt, closing), _connections, _time));
            }

            return new Primary(_servers[host].Address, answer, _pool.Value.Links, _replaced.Token)
            {
                EntriesFile = _election.Succession.EntriesFile,
            };
        }
    }

    /// <summary>Notes a write that may be a logout. A server that lacks it will not be used.</summary>
    public void Acknowledged(BatchReceipt receipt)
    {
        lock (_lock)
        {
            _election.Succession.Acknowledged(receipt, Now);
        }
    }

    /// <summary>Changes the election, logs the hosts that have changed, and ends the requests to a replaced primary.</summary>
    public void Update(Action<Election> change)
    {
        lock (_lock)
        {
            (HostReport[] before, HostAnswer? old) = ([.. _election.Hosts], _election.Succession.Current);
            change(_election);
            HasPrimary = _election.HasPrimary;
            if (old is not null && !_election.Succession.IsCurrent(old))
            {
                _ = _replaced.CancelAsync(); // marks the token now, and runs its callbacks outside this lock
                _replaced = new CancellationTokenSource();
                ClosePool();
                HostAnswer successor = _election.Succession.Current!;
                _promotions += successor.Replaces(old) || !successor.MayShareClusterWith(old) ? 1 : 0;
            }

            foreach (HostReport host in _election.Hosts.Where((host, index) => host.DiffersFrom(before[index])))
            {
                LogLevel level = host is { IsInOrder: true, IsReadOnlyPrimary: false } ? LogLevel.Information : LogLevel.Warning;
                string state = host.Describe();
                _logger.HostChanged(level, host.Address, state);
            }
        }
    }

    /// <summary>Ends all waits for a host, and closes the connections.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
        await Locked(() => _replaced).CancelAsync().ConfigureAwait(false);
        lock (_lock)
        {
            ClosePool();
        }
    }

    private T Locked<T>(Func<T> read)
    {
        lock (_lock)
        {
            return read();
        }
    }

    private void ClosePool()
    {
        _pool?.Links.Dispose();
        _pool = null;
    }

    /// <summary>Opens a connection for requests. The name may have moved, so it is kept only if it leads to the same server.</summary>
    private async Task<PostgresLink> ConnectAsync(int host, DateTimeOffset startedAt, CancellationToken closing)
    {
        PostgresLink link = await _servers[host].ConnectAsync(closing).ConfigureAwait(false);
        using CancellationTokenSource timeout = new(s_checkTimeout, _time);
        await link.RunAsync(CheckAsync, timeout.Token).ConfigureAwait(false);
        return link;

        async Task CheckAsync(NpgsqlConnection connection)
        {
            (HostAnswer role, double clockMs, int backend) = await Probe.AskRoleAsync(connection).ConfigureAwait(false);
            link.NoteBackend(backend);
            if (role.StartedAt != startedAt)
            {
                (HostAnswer other, _) = await new Probe()
                    .AskDetailsAsync(connection, role, (long)clockMs, null)
                    .ConfigureAwait(false);
                Update(election => election.Saw(other, Now));

                // Instances that start use that server, so logouts here would be lost on them. The succession judges it instead.
                if (other is { IsStandby: false, IsReadOnly: false } && PrimaryAnswer?.Replaces(other) is not true)
                {
                    _pollers[host].Reconnect();
                }
                else
                {
                    _servers[host].TryAnotherAddress();
                }

                throw new IOException(other.IsStandby ? "the name leads to a standby" : Primary.OtherServer);
            }

            // ALTER DATABASE changes only new connections.
            if (role.IsReadOnly || (PrimaryAnswer is { } known && !role.HasDefaultsOf(known)))
            {
                _pollers[host].Reconnect();
            }
        }
    }
}
