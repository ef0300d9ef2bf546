using System.Globalization;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Transport;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

/// <summary>The real cluster that HOLDFAST_TEST_CASSANDRA names. The same name with _PORT, _USERNAME, _PASSWORD and _CA gives the rest.</summary>
internal static class RealCassandra
{
    private const string Variable = "HOLDFAST_TEST_CASSANDRA";

    public static CqlClusterOptions Client =>
        new()
        {
            ContactPoints = Read("")!.Split(',', StringSplitOptions.TrimEntries),
            Port = int.Parse(Read("_PORT") ?? "9042", CultureInfo.InvariantCulture),
            Keyspace = "holdfast_test",
            Username = Read("_USERNAME"),
            Password = Read("_PASSWORD"),
            Tls = Read("_CA") is { } authority ? new CqlTlsOptions { CertificateAuthorityPath = authority } : null,
        };

    public static bool IsNamed => Read("") is not null;

    public static void SkipUnlessNamed() => Assert.SkipUnless(IsNamed, $"no real Cassandra: {Variable}=host,host,host names one");

    /// <summary>Creates the keyspace, and these tables in it.</summary>
    public static async Task MakeSchemaAsync(IEnumerable<string> tables)
    {
        await using CqlCluster cluster = new(Client, [], TimeProvider.System, NullLoggerFactory.Instance, null);
        cluster.Start();
        using CancellationTokenSource patience = Eventually.CancelAtLimit();
        await SchemaInstaller.ReachAsync(cluster, TimeProvider.System, patience.Token);
        int replicas = Math.Min(3, Client.ContactPoints.Count);
        string keyspace = SchemaText.Keyspace(Client.Keyspace, [new(cluster.LocalDataCenter!, replicas)]);
        Assert.Null(await SchemaInstaller.ApplyAsync(cluster, [keyspace, .. tables], TimeProvider.System, patience.Token));
    }

    /// <summary>The variables that name a cluster to another run of the tests.</summary>
    public static (string Name, string Value)[] Variables(CqlClusterOptions client) =>
        [
            (Variable, string.Join(',', client.ContactPoints)),
            (Variable + "_PORT", client.Port.ToString(CultureInfo.InvariantCulture)),
            (Variable + "_USERNAME", client.Username ?? ""),
            (Variable + "_PASSWORD", client.Password ?? ""),
            (Variable + "_CA", client.Tls?.CertificateAuthorityPath ?? ""),
        ];

    private static string? Read(string suffix) =>
        Environment.GetEnvironmentVariable(Variable + suffix) is { Length: > 0 } value ? value : null;
}
