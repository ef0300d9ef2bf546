using System.Globalization;
using Holdfast.Cql;
using Holdfast.Cql.Transport;
using Xunit;

namespace Holdfast.Cassandra.Tests;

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

    public static void SkipUnlessNamed() =>
        Assert.SkipWhen(Read("") is null, $"no real Cassandra: {Variable}=host,host,host names one");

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
