using Holdfast.Engines.Cassandra.Cql.Connections;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Tests.Scripted;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Execution;

/// <summary>Statements over the control connection: schema changes and system tables.</summary>
public sealed class AdHocQueryTests
{
    private const string Cql = "SELECT never FROM answered";

    [Fact]
    public async Task A_query_that_gets_no_answer_ends_after_half_a_minute()
    {
        await using ScriptedCluster cluster = Start();
        Task<CqlResult> query = cluster.Client.QueryAsync(Cql, ConsistencyLevel.One, CancellationToken.None);
        cluster.Run(29);
        Assert.False(query.IsCompleted);

        cluster.Run(2);

        CqlResult result = await query.WithinLimitAsync();
        Assert.Equal(CqlOutcome.DeadlineExceeded, result.Outcome);
    }

    /// <summary>The connection drops the answer when it comes. Nobody would give its rows back.</summary>
    [Fact]
    public async Task A_query_that_its_caller_gave_up_waits_for_no_answer()
    {
        await using ScriptedCluster cluster = Start();
        CqlConnection connection = cluster.Client.Core.Control.Connection!;
        using CancellationTokenSource patience = new();
        Task<CqlResult> query = cluster.Client.QueryAsync(Cql, ConsistencyLevel.One, patience.Token);
        cluster.Run(1);
        Assert.Equal((1, 0), (connection.InFlight, connection.Orphans));

        await patience.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => query);
        Assert.Equal((0, 1), (connection.InFlight, connection.Orphans));
    }

    private static ScriptedCluster Start()
    {
        ScriptedCluster cluster = new("10.0.0.1");
        cluster.Servers.Ignores = static request => request.Opcode == Opcode.Query && request.Cql == Cql;
        cluster.Start();
        return cluster;
    }
}
