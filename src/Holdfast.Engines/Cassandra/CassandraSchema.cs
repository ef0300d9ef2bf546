using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Features;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Engines.Cassandra;

/// <summary>Kask's keyspace and table, and the tables for atomic keys.</summary>
public sealed class CassandraSchema(CassandraSettings settings, TimeProvider time) : ISchema
{
    private static readonly TimeSpan s_reachMin = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_applyMax = TimeSpan.FromMinutes(2);

    private CassandraOptions Cassandra => settings.Cassandra;

    /// <summary>Connecting, the login and reading the topology may each take the time to connect.</summary>
    private TimeSpan ReachTimeout => Cassandra.ConnectTimeout * 3 > s_reachMin ? Cassandra.ConnectTimeout * 3 : s_reachMin;

    /// <summary>The limit for Redis clients is <c>limits.max_ttl</c> only if the operator has set that.</summary>
    private int GraceSeconds =>
        DeleteGrace.SecondsFor(
            settings.Sessions.Service.DefaultTtl,
            settings.Sessions.Redis.DefaultTtl ?? default,
            settings.Sessions.Redis.MaxTtl
        );

    public IReadOnlyList<string> Statements(IReadOnlyList<KeyValuePair<string, int>> replicas) =>
        [
            SchemaText.Keyspace(
                Cassandra.Keyspace,
                replicas.Count > 0 ? replicas : [new(Cassandra.LocalDataCenter ?? "datacenter1", 3)]
            ),
            SchemaText.Table(Cassandra.Keyspace, Cassandra.Table, GraceSeconds),
            .. SchemaText.AtomicTables(Cassandra.Keyspace, Cassandra.Table),
        ];

    public async Task<SchemaAnswer> ApplyAsync(
        IReadOnlyList<KeyValuePair<string, int>> replicas,
        CancellationToken cancellationToken
    )
    {
        await using CqlCluster cluster = new(settings.Cluster(), [], time, NullLoggerFactory.Instance, null);
        cluster.Start();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var patience = ReachTimeout;
        either.CancelAfter(patience);
        SchemaResult result;
        try
        {
            // A keyspace would store nothing in a data centre that the cluster does not have, so this check comes first.
            await SchemaInstaller.ReachAsync(cluster, time, either.Token);
            var known = cluster.Topology!.DataCenters;
            if (replicas.Select(pair => pair.Key).Except(known).ToList() is { Count: > 0 } unknown)
            {
                return new(
                    false,
                    $"the cluster has no data centre {string.Join(", ", unknown)}; it has {string.Join(", ", known)}."
                );
            }

            patience += s_applyMax;
            either.CancelAfter(patience);
            result = await SchemaInstaller.InstallAsync(cluster, Statements(replicas), time, either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new(false, $"not done within {patience.TotalSeconds:0} s: {cluster.DescribeUnreachable()}");
        }

        if (result.Problem is { } problem)
        {
            return new(false, problem);
        }

        var agreement =
            result.HostsBehind.Count == 0
                ? "and every node agrees on the schema"
                : $"but not yet on {string.Join(", ", result.HostsBehind)}. A host that is down gets the schema when it starts";
        return new(true, $"{Cassandra.Keyspace}.{Cassandra.Table} is there, {agreement}");
    }
}

/// <summary>The result of a change of the schema.</summary>
/// <param name="Problem">Null after a success.</param>
/// <param name="HostsBehind">The addresses of hosts that do not have the schema yet. A host that is down gets it when it starts.</param>
public sealed record SchemaResult(string? Problem, IReadOnlyList<string> HostsBehind);
