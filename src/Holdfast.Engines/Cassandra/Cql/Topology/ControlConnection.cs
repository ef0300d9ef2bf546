using System.Net;
using Holdfast.Engines.Cassandra.Cql.Connections;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Transport;

namespace Holdfast.Engines.Cassandra.Cql.Topology;

/// <summary>Gets events of the control connection. Called under the lock.</summary>
internal interface IControlListener
{
    /// <summary>Addresses to connect to: hosts that are Up first, contact points last.</summary>
    IReadOnlyList<IPEndPoint> Candidates();

    /// <summary>A node described the ring; <paramref name="version"/> is the protocol that it speaks.</summary>
    void Learned(TopologyView view, ProtocolVersion version);

    /// <summary>An event: a hint that a host at an address went up or down.</summary>
    void Hinted(IPEndPoint endPoint, bool up);

    /// <summary>A candidate could not be used.</summary>
    void Unreachable(IPEndPoint endPoint, string reason);

    /// <summary>No candidate could be used. The contact points may have new addresses.</summary>
    void Exhausted();
}

/// <summary>
/// The control connection: it receives events and reads the topology. If it ends, up to three nodes are tried at a time, and the first one wins.
/// </summary>
internal sealed class ControlConnection(ClusterLock core, ConnectionOptions connections, ITransport transport, IControlListener listener)
    : IConnectionOwner
{
    private static readonly TimeSpan s_stagger = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    // A node that has answered is logging in. Another login would only load the cluster.
    private static readonly TimeSpan s_staggerAfterAnswer = TimeSpan.FromSeconds(3);

    // Several events come at once. One read of the topology is enough.
    private static readonly TimeSpan s_settle = TimeSpan.FromMilliseconds(500);

    private const int AttemptsMax = 3;

    private readonly List<CqlConnection> _attempts = [];
    private readonly Queue<IPEndPoint> _candidates = new();
    private readonly CqlClusterOptions _options = connections.Cluster;
    private ProtocolVersion _version = connections.Cluster.NewestVersion;
    private CqlConnection? _connection;
    private TimeSpan _nextAttempt;
    private TimeSpan _nextReading;
    private TimeSpan _readingUntil;
    private bool _reading;
    private bool _closed;

    /// <summary>How often the topology is read without an event.</summary>
    public static readonly TimeSpan ReadingInterval = TimeSpan.FromSeconds(60);

    /// <summary>The connection; null while there is none.</summary>
    public CqlConnection? Connection => _connection;

    /// <summary>Connects, and reads the topology when it is due. Called every tenth of a second.</summary>
    public void Maintain()
    {
        if (_closed)
        {
            return;
        }

        _attempts.ForEach(attempt => attempt.Handshake.CheckTimeout(core.Now));
        if (_connection is not { } connection)
        {
            TryNext();
            return;
        }

        connection.CheckHeartbeat();
        if (_reading && core.Now >= _readingUntil)
        {
            connection.Close($"the node did not return the topology within {_options.SetupStepMax.TotalSeconds:0} s");
        }
        else if (!_reading && core.Now >= _nextReading)
        {
            Read(connection);
        }
    }

    /// <summary>Reads the topology soon.</summary>
    public void ReadSoon() => _nextReading = TimeSpan.Min(_nextReading, core.Now + s_settle);

    /// <summary>Connects to another node. Nodes in service are tried first.</summary>
    public void Move() => _connection?.Close("the node is not in service");

    public void Close()
    {
        _closed = true;
        _connection?.Close("the client is closing");
        foreach (CqlConnection attempt in _attempts)
        {
            attempt.Close("the client is closing");
        }
    }

    void IConnectionOwner.Ready(CqlConnection connection)
    {
        _attempts.Remove(connection);
        if (_connection is not null)
        {
            connection.Close("another control connection was faster");
            return;
        }

        _connection = connection;
        foreach (CqlConnection attempt in _attempts)
        {
            attempt.Close("another control connection was faster");
        }

        _reading = false;
        Read(connection);
    }

    void IConnectionOwner.Pushed(CqlConnection connection, ServerEvent pushed)
    {
        if (pushed.EndPoint is { } host)
        {
            listener.Hinted(host, pushed.IsUp);
        }

        ReadSoon();
    }

    void IConnectionOwner.Closed(CqlConnection connection, string reason)
    {
        _attempts.Remove(connection);
        if (_connection == connection)
        {
            _connection = null;
            _version = _options.NewestVersion; // the host may be restarting with a newer Cassandra
            _candidates.Clear();
            _nextAttempt = core.Now;
        }

        if (_closed || _connection is not null)
        {
            return;
        }

        if (connection is { Handshake.VersionRefused: true, Version: ProtocolVersion.V5 })
        {
            _version = ProtocolVersion.V4;
            Connect(connection.Purpose.EndPoint);
            return;
        }

        listener.Unreachable(connection.Purpose.EndPoint, reason);
        if (_attempts.Count == 0)
        {
            _nextAttempt = TimeSpan.Min(_nextAttempt, core.Now + TimeSpan.FromMilliseconds(10));
        }
    }

    private void TryNext()
    {
        if (core.Now < _nextAttempt || _attempts.Count >= AttemptsMax || _attempts.Exists(IsLoggingIn))
        {
            return;
        }

        if (_candidates.Count == 0)
        {
            if (_attempts.Count > 0)
            {
                return;
            }

            foreach (IPEndPoint candidate in listener.Candidates())
            {
                _candidates.Enqueue(candidate);
            }

            if (_candidates.Count == 0)
            {
                _nextAttempt = core.Now + s_pause;
                listener.Exhausted();
                return;
            }
        }

        Connect(_candidates.Dequeue());
        _nextAttempt = core.Now + s_stagger;
        if (_candidates.Count == 0)
        {
            // The last of this round: the next round waits a little, with addresses looked up anew.
            _nextAttempt = core.Now + s_pause;
            listener.Exhausted();
        }
    }

    private bool IsLoggingIn(CqlConnection attempt) => attempt.Handshake.IsAnswered && core.Now - attempt.LastHeard < s_staggerAfterAnswer;

    private void Connect(IPEndPoint endPoint)
    {
        CqlConnection connection = new(core, connections, new ConnectionPurpose(endPoint, _version, IsControl: true), this);
        _attempts.Add(connection);
        connection.Open(transport);
    }

    private void Read(CqlConnection connection)
    {
        _reading = true;
        _readingUntil = core.Now + _options.SetupStepMax;
        _nextReading = core.Now + ReadingInterval;
        TopologyReader.Begin(connection, _options.Keyspace, _options.Port, (view, reason) =>
        {
            if (_connection != connection)
            {
                return;
            }

            _reading = false;
            if (view is null)
            {
                connection.Close($"the topology cannot be read: {reason}");
                return;
            }

            listener.Learned(view, connection.Version);
        });
    }
}
