using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>
/// Finds a host that may reach its quorum only with the help of a host that is about to stop. A read at LOCAL_QUORUM cannot show this: two
/// hosts that cannot reach each other both succeed with the third one.
/// </summary>
/// <remarks>
/// Each replica reads a key at ALL. A success proves that it reaches all replicas. The error Unavailable contains the number of live replicas.
/// A dead host in another data centre fails these reads everywhere. So a peer is reported only if it reaches fewer replicas than the stopping host.
/// </remarks>
internal sealed class PeerCheck(ClusterLock core, DirectRequests direct, CqlClusterOptions options, (CqlStatement Statement, int Number) probe)
{
    /// <summary>More reads at once could close a connection if they get no response.</summary>
    private const int SetsMax = 64;

    private const int NoResponse = 0;
    private const int AllReplicas = int.MaxValue;

    /// <summary>Tests the hosts that share keys with this host. Call this under the lock.</summary>
    public Task<PeerCheckResult> RunAsync(Coordinator host)
    {
        CoordinatorPool pool = host.Pool;
        List<ReplicaSetId> sets =
            [.. Enumerable.Range(0, pool.Ring.ReplicaSets).Select(number => new ReplicaSetId(number)).Where(set => pool.Replicas(set).Contains(host))];
        List<Sample> samples =
        [
            .. sets.Where(set => pool.ProbeKeys.Of(set) is not null).Take(SetsMax)
                .Select(set => new Sample(pool.ProbeKeys.Of(set)!, pool.Replicas(set).ToArray())),
        ];
        return CompareAsync(host, samples, isProven: samples.Count == sets.Count);
    }

    /// <summary>
    /// Without a token map, every host reads the same keys. That can find a missing link, but proves nothing. Call this under the lock.
    /// </summary>
    public Task<PeerCheckResult> RunWithoutTokenMapAsync(Coordinator host) => CompareAsync(
        host, Enumerable.Range(0, SetsMax).Select(number => new Sample(ProbeKeys.Draw(options.Instance, number), host.Pool.All)), isProven: false);

    private async Task<PeerCheckResult> CompareAsync(Coordinator host, IEnumerable<Sample> samples, bool isProven)
    {
        List<(string Peer, Task<int> OfPeer, Task<int> OfHost)> counts = [];
        foreach ((byte[] key, Coordinator[] readers) in samples)
        {
            Task<int> ofHost = CountReplicasAsync(host, key);
            counts.AddRange(
                readers.Where(peer => peer != host).Select(peer => (peer.Host.EndPoint.ToString(), CountReplicasAsync(peer, key), ofHost)));
        }

        foreach ((string peer, Task<int> ofPeer, Task<int> ofHost) in counts)
        {
            int reached = await ofPeer.ConfigureAwait(false);
            isProven &= reached == AllReplicas;
            if (reached != AllReplicas && reached < await ofHost.ConfigureAwait(false))
            {
                return new(peer, IsProven: false);
            }
        }

        return new(null, isProven);
    }

    private Task<int> CountReplicasAsync(Coordinator through, byte[] key)
    {
        TaskCompletionSource<int> done = new(options.CompleteInline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);
        direct.Begin(through, probe, ConsistencyLevel.All, RequestWriter.Values(new ProbeValues(key)), timestamp: null, options.Deadline, result =>
        {
            result.Rows?.Dispose();
            core.Defer(new DeferredAction(() => done.SetResult(result.Outcome == CqlOutcome.Success ? AllReplicas : result.ReplicasAlive ?? NoResponse)));
        });
        return done.Task;
    }

    /// <summary>A key, and the hosts that read it.</summary>
    private sealed record Sample(byte[] Key, Coordinator[] Readers);
}
