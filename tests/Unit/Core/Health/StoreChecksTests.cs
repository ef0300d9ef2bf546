using System.Text.RegularExpressions;
using Holdfast.Configuration;
using Holdfast.Storage;
using Holdfast.Tests.Http;
using Xunit;

namespace Holdfast.Tests.Health;

/// <summary>A running server checks its store by entries of its own.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class StoreChecksTests
{
    [Fact]
    public async Task Canaries_and_sentinels_run_in_the_server_and_leave_no_key_in_its_log()
    {
        HoldfastOptions options = TestServer.Options();
        options.CanaryInterval = TimeSpan.FromSeconds(1);
        options.SentinelInterval = TimeSpan.FromSeconds(1);
        await using var server = await TestServer.StartAsync(options);

        await Eventually.TrueAsync(async () => await ShowsAsync("holdfast_canary_runs_total{coordinator=\"embedded\",result=\"ok\",step=\"none\"}"), "a canary");
        await Eventually.TrueAsync(async () => await ShowsAsync("holdfast_session_sentinel_reads_total{result=\"found\"}"), "sentinels");
        server.Store.Intercept = _ => new(WriteResult.Unavailable("away"));
        await server.LogLineAsync("The canary through embedded fails");
        using HttpClient admin = new() { BaseAddress = server.AdminAddress };
        await Eventually.TrueAsync(
            async () => Regex.IsMatch(
                await admin.GetStringAsync(new Uri("/admin/status", UriKind.Relative), TestContext.Current.CancellationToken),
                "(?s)\"degraded\".*The canary through embedded fails"),
            "the canary in the status");
        Assert.NotEmpty(server.Store.Keys);
        Assert.DoesNotContain(server.Store.Keys, key => server.Log.Contains(key.TrimStart('\0'), StringComparison.Ordinal));

        async Task<bool> ShowsAsync(string series) =>
            Regex.IsMatch((await server.AdminAsync("/metrics")).Text, $"\n{Regex.Escape(series)} [1-9]");
    }
}
