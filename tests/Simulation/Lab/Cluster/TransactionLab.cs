using System.Buffers.Binary;
using Holdfast.Lab.Cluster;
using Holdfast.Lab.Cql.Types;

namespace Holdfast.Lab.Tests.Cluster;

/// <summary>
/// Two data centres, nodes 0 to 2 and 3 to 5, with a table of versioned entries and the prepared statement that writes it.
/// </summary>
internal sealed class TransactionLab
{
    public const ushort LocalQuorum = 6;
    public const ushort EachQuorum = 7;

    private const string Update =
        "UPDATE \"ks\".\"t\" USING TTL ? SET kind = ?, value = ?, ends_at_ms = ?, hides_until_ms = ?, version = ?, receipts = ? "
        + "WHERE key = ? IF version = ?";

    public TransactionLab(ulong seed = 1)
    {
        Cluster = new TestCluster(seed, new ClusterOptions { Datacenters = [new("a", 3), new("b", 3)] });
        Query("CREATE KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy', 'a': 3, 'b': 3}");
        Query(
            "CREATE TABLE ks.t (key blob PRIMARY KEY, kind int, value blob, ends_at_ms bigint, hides_until_ms bigint, "
                + "version bigint, receipts blob)"
        );
        Cluster.Run(1);
    }

    public TestCluster Cluster { get; }

    /// <summary>Sends the statement for the key 0x6b; the function gives its answer once there is one.</summary>
    public Func<WireClient.Frame?> Send(
        int node,
        long? expected,
        long next,
        ushort level = LocalQuorum,
        byte version = 5,
        int ttl = 0
    )
    {
        var client = Connect(node, version);
        var id = Await(client, client.Prepare(Update)).PreparedId;
        return Send(client, id, expected, next, level, ttl);
    }

    /// <summary>
    /// Connects to all nodes first, so that the requests leave at the same moment. Node n writes version n + 1.
    /// </summary>
    public List<Func<WireClient.Frame?>> Race(params int[] nodes)
    {
        var clients = Array.ConvertAll(nodes, n => Connect(n, 5));
        var ids = Array.ConvertAll(clients, c => Await(c, c.Prepare(Update)).PreparedId);
        return [.. nodes.Select((n, i) => Send(clients[i], ids[i], null, n + 1, LocalQuorum, 0))];
    }

    public WireClient.Frame Write(int node, long? expected, long next, ushort level = LocalQuorum, byte version = 5, int ttl = 0)
    {
        var answer = Send(node, expected, next, level, version, ttl);
        Cluster.Until(() => answer() is not null, 15);
        return answer() ?? throw new TimeoutException();
    }

    public WireClient.Frame Query(string query, int node = 0)
    {
        var client = Connect(node, 4);
        return Await(client, client.Query(query));
    }

    /// <summary>By a plain read at LOCAL_QUORUM.</summary>
    public long? Version(int node = 0)
    {
        var frame = Query("SELECT version FROM ks.t WHERE key = 0x6b", node);
        Xunit.Assert.False(frame.IsError);
        return frame.Body.AsSpan().EndsWith((byte[])[0, 2, 0, 0, 0, 0]) ? null : LastNumber(frame);
    }

    public static long LastNumber(WireClient.Frame frame) => BinaryPrimitives.ReadInt64BigEndian(frame.Body.AsSpan(^8));

    /// <summary>One boolean column, one row, true.</summary>
    public static bool IsApplied(WireClient.Frame? frame) =>
        frame is { IsError: false } && frame.Body.AsSpan().EndsWith((byte[])[0, 4, 0, 0, 0, 1, 0, 0, 0, 1, 1]);

    private static Func<WireClient.Frame?> Send(WireClient client, byte[] id, long? expected, long next, ushort level, int ttl)
    {
        const byte Flags = 0x33; // values, skip metadata, serial consistency, timestamp
        byte[]?[] values =
        [
            CqlValue.Int(ttl),
            CqlValue.Int(1),
            [1],
            CqlValue.Bigint(2),
            null,
            CqlValue.Bigint(next),
            [],
            [0x6b],
            expected is { } number ? CqlValue.Bigint(number) : null,
        ];
        byte[] named = [0, (byte)id.Length, .. id];
        byte[] head =
            client.Version == 5 ? [.. named, .. named, 0, (byte)level, 0, 0, 0, Flags] : [.. named, 0, (byte)level, Flags];
        var bound = values.SelectMany(v => (byte[])[.. CqlValue.Int(v?.Length ?? -1), .. v ?? []]);
        var stream = client.Ask(0x0A, [.. head, 0, (byte)values.Length, .. bound, 0, 9, .. CqlValue.Bigint(1)]);
        return () => client.AnswerTo(stream);
    }

    private WireClient Connect(int node, byte version)
    {
        var client = new WireClient(Cluster[node]) { Version = version };
        Await(client, client.Startup());
        return client;
    }

    private WireClient.Frame Await(WireClient client, short stream)
    {
        Cluster.Until(() => client.AnswerTo(stream) is not null, 15);
        return client.AnswerTo(stream) ?? throw new TimeoutException();
    }
}
