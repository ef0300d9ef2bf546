using System.Net;
using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Proxying;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Acceptance.Cassandra;

/// <summary>Rows of the atomic table that this version cannot read.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class UnreadableRowTests
{
    private const string Damaged =
        "-LOADING a stored entry is damaged or from a later version, or needs a missing secret, see the log of Holdfast";

    [Fact]
    public async Task A_damaged_row_is_called_so_on_both_protocols_and_fails_only_its_own_command()
    {
        await using var cluster = await ClusterOnSockets.StartAsync(19);
        await using var server = await StartAsync(cluster);
        await using var proxy = await ProxyProcess.StartAsync([server.Redis!]);
        const string Insert = "INSERT INTO kask.values_atomic (key, kind, value, ends_at_ms, hides_until_ms, version) VALUES ";
        await QueryAsync(cluster, Insert + "(0x61, 99, 0x31, 0, 0, 1)");
        await QueryAsync(cluster, Insert + "(0x62, 0, 0x31, null, 0, 1)");
        await QueryAsync(cluster, Insert + $"(0x68, {(int)EntryKind.Hash}, 0x02000000010000006105000000, 0, 0, 1)"); // cut short

        foreach (var listener in new[] { server.Redis!, proxy.Redis })
        {
            await using var redis = await RedisSocket.ConnectAsync(listener);
            Assert.Equal([Damaged, "+OK", Damaged, "$1\r\n1"], await redis.PipelineAsync("GET a", "SET c 1", "GET b", "GET c"));
            Assert.Equal([Damaged, Damaged, "$1\r\n1"], await redis.PipelineAsync("HGET h b", "HGETALL h", "GET c"));
        }

        using HttpClient http = new();
        using var response = await http.GetAsync(new Uri(server.Sessions, "a"));
        Assert.Equal((HttpStatusCode.ServiceUnavailable, null), (response.StatusCode, response.Headers.RetryAfter));
        Assert.Contains("entry is damaged", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Matches("reason=\"damaged\"} [1-9]", await http.GetStringAsync(new Uri(server.Admin, "metrics")));
        await Eventually.TrueAsync(() => server.Output.Contains("docs/fix/README.md", StringComparison.Ordinal), "the remedy");
    }

    private static async Task<HoldfastProcess> StartAsync(ClusterOnSockets cluster)
    {
        await QueryAsync(cluster, "INSERT INTO kask.values_patterns (scope, name, value) VALUES ('all', 'pattern *', 'added 1')");
        return await HoldfastProcess.StartOnClusterAsync(
            cluster,
            protection: true,
            ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
            ("HOLDFAST__CASSANDRA__ATOMIC_KEYS", "*")
        );
    }

    private static async Task QueryAsync(ClusterOnSockets cluster, string statement)
    {
        CqlClusterOptions client = new()
        {
            ContactPoints = cluster.Hosts,
            Port = cluster.Port,
            LocalDataCenter = "eqiad",
            Keyspace = "kask",
            Deadline = TimeSpan.FromSeconds(60),
        };
        await using CqlCluster cql = new(client, [], TimeProvider.System, NullLoggerFactory.Instance, null);
        cql.Start();
        CqlResult result = default;
        await Eventually.TrueAsync(
            async () =>
                (result = await cql.QueryAsync(statement, ConsistencyLevel.LocalQuorum, CancellationToken.None)).Reason is null,
            statement
        );
        result.Rows?.Dispose();
    }
}
