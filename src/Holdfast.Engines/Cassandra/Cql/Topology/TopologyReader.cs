using System.Globalization;
using System.Net;
using System.Text;
using Holdfast.Engines.Cassandra.Cql.Connections;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Routing;

namespace Holdfast.Engines.Cassandra.Cql.Topology;

/// <summary>Asks one node, over one connection, how it sees the ring: three small reads, one after another.</summary>
/// <remarks>
/// With a partitioner other than Murmur3, or with ScyllaDB's tablets, the client may pick a coordinator that is no replica. With
/// more hosts than replicas, it can then only estimate how many replica sets lack a quorum. With an unknown replication strategy,
/// it never fails over to another data centre.
/// </remarks>
internal sealed class TopologyReader : PendingResponse
{
    private const string Local =
        "SELECT host_id, data_center, rack, tokens, release_version, rpc_address, broadcast_address, partitioner "
        + "FROM system.local WHERE key = 'local'";

    // Cassandra 4.0 and later; peers has no ports.
    private const string PeersV2 =
        "SELECT host_id, data_center, rack, tokens, release_version, native_address, peer, native_port FROM system.peers_v2";

    private const string Peers =
        "SELECT host_id, data_center, rack, tokens, release_version, rpc_address, peer FROM system.peers";

    private readonly string _keyspace;
    private readonly int _port;
    private readonly Action<TopologyView?, string> _done;
    private HostInfo? _self;
    private OwnAddress? _ownAddress;
    private string? _unknownPartitioner;
    private List<HostInfo> _peers = [];
    private bool _isOneNetwork = true;
    private Step _step;

    private TopologyReader(string keyspace, int port, Action<TopologyView?, string> done)
    {
        _keyspace = keyspace;
        _port = port;
        _done = done;
    }

    private enum Step
    {
        Local,
        PeersV2,
        Peers,
        Keyspace,
    }

    /// <summary>Begins; <paramref name="done"/> is called under the lock, with no view and a reason where it came to nothing.</summary>
    /// <param name="connection">Ready.</param>
    /// <param name="keyspace">The keyspace whose replication is read.</param>
    /// <param name="port">The port of peers without one.</param>
    /// <param name="done">Receives the result, once.</param>
    public static void Begin(CqlConnection connection, string keyspace, int port, Action<TopologyView?, string> done) =>
        new TopologyReader(keyspace, port, done).Ask(connection, Step.Local, Local);

    public override void OnResponse(CqlConnection connection, in Envelope response)
    {
        if (response.Opcode == Opcode.Error)
        {
            ErrorResponse error = ErrorResponse.Read(response);
            if (_step == Step.PeersV2 && error.Code is ErrorCode.Invalid or ErrorCode.SyntaxError)
            {
                Ask(connection, Step.Peers, Peers);
                return;
            }

            _done(null, error.Message);
            return;
        }

        using CqlRows rows = ResponseReader.ReadRows(response);
        switch (_step)
        {
            case Step.Local:
                if (!rows.Read() || !ReadSelf(rows, connection.Purpose.EndPoint))
                {
                    _done(null, "the host does not describe itself");
                    return;
                }

                Ask(connection, Step.PeersV2, PeersV2);
                break;
            case Step.PeersV2 or Step.Peers:
                ReadPeers(rows);
                string name = _keyspace.Replace("'", "''", StringComparison.Ordinal);
                Ask(connection, Step.Keyspace, $"SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = '{name}'");
                break;
            default:
                _done(View(rows.Read() ? CqlTypes.ReadTextMap(rows.Column(0)) : []), string.Empty);
                break;
        }
    }

    public override void Lost(CqlConnection connection, string reason) => _done(null, reason);

    private void Ask(CqlConnection connection, Step step, string cql)
    {
        _step = step;
        if (!connection.TryTake(this, out short stream))
        {
            _done(null, "the connection has no room");
            return;
        }

        RequestWriter.Query(connection.Output, connection.Version, stream, cql, ConsistencyLevel.One);
        connection.Flush();
    }

    private bool ReadSelf(CqlRows rows, IPEndPoint dialled)
    {
        string? partitioner = rows.IsNull(7) ? null : ClassName(BodyReader.Text(rows.Column(7)));
        _unknownPartitioner = partitioner == nameof(Murmur3Partitioner) ? null : partitioner;
        _ownAddress = new OwnAddress(Address(rows, 5), Address(rows, 6));
        _self = Host(rows, dialled);
        return _self is not null;
    }

    private void ReadPeers(CqlRows rows)
    {
        _peers = new List<HostInfo>(rows.Count);
        while (rows.Read())
        {
            IPAddress? address = Address(rows, 5);
            int port = _step == Step.PeersV2 && !rows.IsNull(7) ? CqlTypes.ReadInt(rows.Column(7)) : _port;

            // A row without an address, an identity or tokens is a host that is joining, or a remnant. So is a former address of this node.
            if (address is not null && OwnAddress.IsSpecific(address) && port is > 0 and <= 65535
                && Host(rows, new IPEndPoint(address, port)) is { Tokens.Count: > 0 } peer && peer.Id != _self!.Id)
            {
                _peers.Add(peer);
                _isOneNetwork &= address.Equals(Address(rows, 6));
            }
        }
    }

    /// <summary>The result, given the replication of the keyspace. That is empty if the keyspace does not exist.</summary>
    private TopologyView View(Dictionary<string, string> keyspace)
    {
        IPEndPoint dialled = _self!.EndPoint;
        IPEndPoint own = _ownAddress!.Choose(dialled, _peers, _isOneNetwork);
        Replication? replication = Replication.Parse(keyspace);
        return new TopologyView(_self with { EndPoint = own }, _peers, replication)
        {
            Detour = own.Equals(dialled) ? null : dialled,
            UnknownPartitioner = _unknownPartitioner,
            UnknownStrategy = replication is null && keyspace.TryGetValue("class", out string? strategy) ? ClassName(strategy) : null,
        };
    }

    private static string ClassName(string qualified) => qualified[(qualified.LastIndexOf('.') + 1)..];

    private static IPAddress? Address(CqlRows rows, int column) => rows.IsNull(column) ? null : CqlTypes.ReadInet(rows.Column(column));

    private HostInfo? Host(CqlRows rows, IPEndPoint endPoint)
    {
        if (rows.IsNull(0) || rows.IsNull(1) || rows.IsNull(2))
        {
            return null;
        }

        List<long> tokens = [];
        if (!rows.IsNull(3))
        {
            foreach (string text in CqlTypes.ReadTextSet(rows.Column(3)))
            {
                if (_unknownPartitioner is not null)
                {
                    // Any host can coordinate any key. These tokens make a ring that spreads the keys, though not to their replicas.
                    tokens.Add(Murmur3Partitioner.Of(Encoding.UTF8.GetBytes(text)));
                }
                else if (long.TryParse(text, CultureInfo.InvariantCulture, out long token))
                {
                    tokens.Add(token);
                }
            }
        }

        tokens.Sort();
        return new HostInfo(
            new HostId(CqlTypes.ReadUuid(rows.Column(0))),
            endPoint,
            BodyReader.Text(rows.Column(1)),
            BodyReader.Text(rows.Column(2)),
            tokens,
            rows.IsNull(4) ? string.Empty : BodyReader.Text(rows.Column(4)));
    }
}
