using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>The counts by prefix on the engines that instances share. The unit tests have the embedded store.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class PrefixMetricsTests
{
    [Fact]
    public async Task On_Cassandra_an_instance_knows_the_value_that_it_has_read()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(seed: 41);
        await using HoldfastProcess first = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        await using HoldfastProcess second = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);

        await SaveAgainAsync(first, second);
    }

    [Fact]
    public async Task On_PostgreSQL_an_instance_knows_the_value_that_it_has_read()
    {
        await using RealPostgres postgres = await RealPostgres.StartPrimaryAsync();
        string url = RealPostgres.UrlOf(postgres.Address);
        await using HoldfastProcess first = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);
        await using HoldfastProcess second = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);

        await SaveAgainAsync(first, second);
    }

    private static async Task SaveAgainAsync(HoldfastProcess first, HoldfastProcess second)
    {
        const string Key = "centralauth%3Asession%3Ahunter2";
        using HttpClient http = new();
        (await http.PostAsync(new Uri(first.Sessions, Key), new StringContent("same"))).EnsureSuccessStatusCode();

        (await http.GetAsync(new Uri(second.Sessions, Key))).EnsureSuccessStatusCode();
        (await http.PostAsync(new Uri(second.Sessions, Key), new StringContent("same"))).EnsureSuccessStatusCode();
        (await http.PostAsync(new Uri(second.Sessions, Key), new StringContent("other"))).EnsureSuccessStatusCode();

        string metrics = await http.GetStringAsync(new Uri(second.Admin, "metrics"));
        Assert.All(
            [
                """requests_total{prefix="centralauth:session:"} 3""",
                """written_bytes_total{prefix="centralauth:session:"} 9""",
                """saves_total{kind="first",prefix="centralauth:session:"} 0""",
                """saves_total{kind="changed",prefix="centralauth:session:"} 1""",
                """saves_total{kind="unchanged",prefix="centralauth:session:"} 1""",
            ],
            line => Assert.Contains($"\nholdfast_prefix_{line}", metrics, StringComparison.Ordinal)
        );
        Assert.DoesNotContain("hunter2", metrics, StringComparison.Ordinal);
    }
}
