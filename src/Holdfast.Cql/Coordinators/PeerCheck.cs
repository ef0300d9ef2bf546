using Holdfast.Cql.Core;
using Holdfast.Cql.Protocol;

namespace Holdfast.Cql.Coordinators;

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

    /// <summary>Call this under the lock.</summary>
    public async Task<PeerCheckResult> RunAsync(Coordinator host)
    {
        CoordinatorPool pool = host.Pool;
        List<ReplicaSetId> sets =
            [.. Enumerable.Range(0, pool.Ring.ReplicaSets).Select(number => new ReplicaSetId(number)).Where(set => pool.Replicas(set).Contains(host))];
        List<ReplicaSetId> tested = [.. sets.Where(set => pool.ProbeKeys.Of(set) is not null).Take(SetsMax)];
        List<(string Peer, Task<int> OfPeer, Task<int> OfHost)> counts = [];
        foreach (ReplicaSetId set in tested)
        {
            byte[] key = pool.ProbeKeys.Of(set)!;
            Task<int> ofHost = CountReplicasAsync(host, key);
            counts.AddRange(
                pool.Replicas(set).ToArray().Where(peer => peer != host).Select(peer => (peer.Host.EndPoint.ToString(), CountReplicasAsync(peer, key), ofHost)));
        }

        bool isProven = tested.Count == sets.Count;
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
