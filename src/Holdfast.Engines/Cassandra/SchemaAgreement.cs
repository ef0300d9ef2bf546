using System.Net;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra;

/// <summary>Waits until the hosts have the same schema. <c>system.peers</c> keeps the old version of a host that is down.</summary>
internal sealed class SchemaAgreement(CqlCluster cluster, TimeProvider time)
{
    private static readonly TimeSpan s_checkEvery = TimeSpan.FromMilliseconds(200);

    /// <summary>The wait for a host that may be down: the client has no connections to other data centres.</summary>
    private static readonly TimeSpan s_unknownMax = TimeSpan.FromSeconds(10);

    /// <summary>The wait for a host that is connected.</summary>
    private static readonly TimeSpan s_connectedMax = TimeSpan.FromSeconds(45);

    private List<Peer> _behind = [];

    /// <summary>The addresses of the hosts that had another schema at the end of the last wait.</summary>
    public IReadOnlyList<string> HostsBehind => [.. _behind.Select(peer => peer.Address).Order(StringComparer.Ordinal)];

    /// <summary>Returns null when all hosts agree that are not taken to be down; otherwise the problem.</summary>
    public async Task<string?> WaitAsync(CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        while (true)
        {
            List<Peer>? behind = await ReadBehindAsync(cancellationToken);
            TimeSpan waited = time.GetElapsedTime(began);
            string[] awaited = [.. (behind ?? []).Where(peer => IsAwaited(peer, waited)).Select(peer => peer.Address)];
            if (behind is not null && awaited.Length == 0)
            {
                _behind = behind;
                return null;
            }

            if (waited >= s_connectedMax)
            {
                return behind is null
                    ? "the versions of the schema cannot be read. Run the command again"
                    : $"these hosts are up, but keep another schema: {string.Join(", ", awaited)}. See 'nodetool describecluster'";
            }

            await Task.Delay(s_checkEvery, time, cancellationToken);
        }
    }

    private bool IsAwaited(Peer peer, TimeSpan waited)
    {
        CoordinatorStatus? host = cluster.Coordinators().FirstOrDefault(coordinator => coordinator.Host == peer.Id);
        if (host is { State: not (CoordinatorState.Down or CoordinatorState.Connecting) })
        {
            return true;
        }

        return host?.Trouble is null && waited < s_unknownMax && !_behind.Contains(peer);
    }

    /// <summary>The peers with another schema than the node that answers; null if it does not answer.</summary>
    private async Task<List<Peer>?> ReadBehindAsync(CancellationToken cancellationToken)
    {
        using CqlRows? local = await SelectAsync("schema_version FROM system.local", cancellationToken);
        using CqlRows? peers = await SelectAsync("schema_version, host_id, peer, tokens FROM system.peers", cancellationToken);
        if (local is null || peers is null || !local.Read())
        {
            return null;
        }

        List<Peer> behind = [];
        while (peers.Read())
        {
            // A row without tokens is no host.
            bool isHost = peers.Column(1).Length == 16 && peers.Column(2).Length is 4 or 16 && !peers.IsNull(3);
            if (isHost && !peers.IsNull(0) && !peers.Column(0).SequenceEqual(local.Column(0)))
            {
                behind.Add(
                    new Peer(new HostId(new Guid(peers.Column(1), bigEndian: true)), new IPAddress(peers.Column(2)).ToString())
                );
            }
        }

        return behind;
    }

    private async Task<CqlRows?> SelectAsync(string cql, CancellationToken cancellationToken) =>
        (await cluster.QueryAsync($"SELECT {cql}", ConsistencyLevel.One, cancellationToken)).Rows;

    private sealed record Peer(HostId Id, string Address);
}
