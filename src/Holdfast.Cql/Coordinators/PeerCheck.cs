using Holdfast.Cql.Core;
using Holdfast.Cql.Protocol;

namespace Holdfast.Cql.Coordinators;

/// <summary>
/// Finds a host that may reach its quorum only with the help of a host that is about to stop. A read at LOCAL_QUORUM cannot show this: two
/// hosts that cannot reach each other both succeed with the third one.
/// </summary>
/// <remarks>
/// Each replica reads a key at ALL. A success means that it reaches all replicas, and Unavailable has their number. A host that is down in another
/// data centre fails these reads for all hosts alike. So only a host that does worse than the host that stops counts.
/// </remarks>
internal sealed class PeerCheck(ClusterLock core, DirectRequests direct, CqlClusterOptions options, (CqlStatement Statement, int Number) probe)
{
    private const int NoResponse = 0;
    private const int AllReplicas = int.MaxValue;

    /// <summary>Call this under the lock.</summary>
    public async Task<PeerCheckResult> RunAsync(Coordinator host)
    {
        CoordinatorPool pool = host.Pool;
        ProbeKeys keys = ProbeKeys.For(pool.Ring, options.Instance);
        List<(string Peer, Task<int> OfPeer, Task<int> OfHost)> counts = [];
        foreach (ReplicaSetId set in Enumerable.Range(0, pool.Ring.ReplicaSets).Select(number => new ReplicaSetId(number)))
        {
            Coordinator[] replicas = pool.Replicas(set).ToArray();
            if (replicas.Contains(host) && keys.Of(set) is { } key)
            {
                Task<int> ofHost = CountReplicasAsync(host, key);
                counts.AddRange(replicas.Where(peer => peer != host).Select(peer => (peer.Host.EndPoint.ToString(), CountReplicasAsync(peer, key), ofHost)));
            }
        }

        bool isProven = true;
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
}
