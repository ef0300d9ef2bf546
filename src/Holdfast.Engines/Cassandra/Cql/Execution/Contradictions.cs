using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Telemetry;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>
/// Reports to health that one coordinator failed a request and another one served it. Requests that need other data centres are no evidence,
/// since the network between them may be at fault.
/// </summary>
internal sealed class Contradictions(ClusterLock core, ClientMetrics telemetry)
{
    /// <summary>A coordinator served the request that others had failed.</summary>
    public void Served(CqlRequest request, Coordinator by)
    {
        for (int i = 0; i < request.Failures.Count; i++)
        {
            Tell(request.Failures[i], by, request.Statement.Consistency, request.Set);
        }
    }

    /// <summary>An overtaken attempt failed.</summary>
    public void OvertakenFailed(CqlAttempt overtaken, in FailedAttempt failure)
    {
        // If the other coordinator is late as well, the cluster is slow, and a timeout is no evidence.
        if (overtaken.ServedBy is { } by && (failure.Result != AttemptOutcome.AttemptTimeout || by.Promptness.IsPrompt(core.Now)))
        {
            Tell(failure, by, overtaken.Level, overtaken.Set);
        }
    }

    private void Tell(in FailedAttempt failure, Coordinator by, ConsistencyLevel level, ReplicaSetId set)
    {
        if (failure.Coordinator == by || failure.Coordinator.Pool != by.Pool || failure.Result == AttemptOutcome.OutOfSpace)
        {
            return;
        }

        Contradiction contradiction = new(
            failure.Coordinator.Id, by.Id, level, set, failure.Result, failure.Required, failure.Alive, failure.Sent);
        telemetry.Contradicted(failure.Coordinator, contradiction);
        by.Pool.Health.Contradicted(contradiction, core.Now);
    }
}
