using Holdfast.Engines.Cassandra.Cql;

namespace Holdfast.Engines.Cassandra;

/// <summary>Creates the schema if it is missing, and waits until the nodes that are up have it.</summary>
public static class SchemaInstaller
{
    private const int TriesMax = 3;
    private static readonly TimeSpan s_checkEvery = TimeSpan.FromMilliseconds(200);

    /// <summary>Waits until the client knows the cluster.</summary>
    /// <param name="cluster">The started client.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public static async Task ReachAsync(CqlCluster cluster, TimeProvider time, CancellationToken cancellationToken)
    {
        while (cluster.Topology is null)
        {
            await Task.Delay(s_checkEvery, time, cancellationToken);
        }
    }

    /// <summary>Runs the statements, one after another.</summary>
    /// <param name="cluster">The started client.</param>
    /// <param name="statements">From <see cref="SchemaText"/>.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>Null after a success; otherwise the problem.</returns>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public static async Task<string?> ApplyAsync(
        CqlCluster cluster, IReadOnlyList<string> statements, TimeProvider time, CancellationToken cancellationToken) =>
        (await InstallAsync(cluster, statements, time, cancellationToken)).Problem;

    /// <summary>As <see cref="ApplyAsync"/>, and also names the hosts that do not have the schema yet.</summary>
    /// <param name="cluster">The started client.</param>
    /// <param name="statements">From <see cref="SchemaText"/>. Each may be sent again if its answer is lost.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public static async Task<SchemaResult> InstallAsync(
        CqlCluster cluster, IReadOnlyList<string> statements, TimeProvider time, CancellationToken cancellationToken)
    {
        SchemaAgreement agreement = new(cluster, time);
        foreach (string statement in statements)
        {
            if (await RunAsync(cluster, statement, agreement, cancellationToken) is { } problem)
            {
                return new SchemaResult(problem, agreement.HostsBehind);
            }
        }

        return new SchemaResult(null, agreement.HostsBehind);
    }

    private static async Task<string?> RunAsync(
        CqlCluster cluster, string statement, SchemaAgreement agreement, CancellationToken cancellationToken)
    {
        for (int tries = 1; ; tries++)
        {
            CqlResult result = await cluster.QueryAsync(statement, ConsistencyLevel.One, cancellationToken);
            result.Rows?.Dispose();
            if (result.Outcome == CqlOutcome.Refused)
            {
                return $"the cluster refused: {result.Reason}";
            }

            // Also before another try: two nodes that create the same table give it different ids.
            string? problem = await agreement.WaitAsync(cancellationToken);
            if (problem is not null || result.Outcome == CqlOutcome.Success)
            {
                return problem;
            }

            if (tries == TriesMax)
            {
                return $"the cluster did not confirm the change: {result.Reason}";
            }
        }
    }
}
