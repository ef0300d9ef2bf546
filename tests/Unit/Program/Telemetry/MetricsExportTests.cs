using System.Diagnostics.Metrics;
using Holdfast.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;
using Xunit;

namespace Holdfast.Tests.Telemetry;

/// <summary>What becomes of the client's series on their way to Prometheus.</summary>
public sealed class MetricsExportTests
{
    private const int Outcomes = 14;

    /// <summary>The largest number of coordinators, each of which changes its address seven times: whoever is there is told by name, and who is gone is not.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task However_often_coordinators_change_their_addresses_each_has_its_series()
    {
        const int coordinators = 128;
        await using var provider = StartExport();
        var meter = provider.GetRequiredService<IMeterFactory>().Create("Holdfast.Cql");
        var generation = 0;
        meter.CreateObservableCounter("holdfast_coordinator_attempts", () =>
            from coordinator in Enumerable.Range(0, coordinators)
            from outcome in Enumerable.Range(0, Outcomes)
            select new Measurement<long>(
                1 + outcome, new("coordinator", $"10.{generation}.0.{coordinator}:9042"), new KeyValuePair<string, object?>("outcome", $"o{outcome}")));
        var told = "";
        for (; generation < 8; generation++)
        {
            // An answer is kept for 300 ms for whoever asks again.
            await Task.Delay(TimeSpan.FromMilliseconds(400), TimeProvider.System, TestContext.Current.CancellationToken);
            told = await ScrapeAsync(provider);
            Assert.Contains($"coordinator=\"10.{generation}.0.", told, StringComparison.Ordinal);
        }

        Assert.DoesNotContain("overflow", told, StringComparison.Ordinal);
        Assert.DoesNotContain("coordinator=\"10.6.0.", told, StringComparison.Ordinal);
        Assert.Equal(
            coordinators * Outcomes,
            told.Split('\n').Count(line => line.StartsWith("holdfast_coordinator_attempts_total{", StringComparison.Ordinal)
                && line.Contains("coordinator=\"10.7.0.", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("holdfast_embedded_log_failures")]
    [InlineData("holdfast_coordinator_attempts")]
    public async Task Other_servers_and_stores_of_the_process_do_not_change_a_series(string name)
    {
        await using var server = StartExport();
        await using var otherServer = StartExport();
        using Meter withoutServer = new("Holdfast.Store");
        server.GetRequiredService<IMeterFactory>().Create("Holdfast.Store").CreateCounter<long>(name).Add(1);
        otherServer.GetRequiredService<IMeterFactory>().Create("Holdfast.Store").CreateCounter<long>(name).Add(20);
        withoutServer.CreateCounter<long>(name).Add(300);

        var lines = (await ScrapeAsync(server)).Split('\n');

        Assert.Equal([$"{name}_total{{}} 1"], lines.Where(line => line.StartsWith("holdfast_", StringComparison.Ordinal)));
        Assert.Contains(lines, line => line.StartsWith("dotnet_gc_", StringComparison.Ordinal));
    }

    private static ServiceProvider StartExport()
    {
        var services = new ServiceCollection();
        services.AddLogging();
        services.AddMetrics();
        services.AddMetricsExport();
        var provider = services.BuildServiceProvider();
        Assert.NotNull(provider.GetRequiredService<MeterProvider>()); // it listens from now
        return provider;
    }

    private static async Task<string> ScrapeAsync(ServiceProvider provider)
    {
        var scrape = ScrapeEndpoint.Create(provider, _ => true);
        using MemoryStream body = new();
        DefaultHttpContext context = new() { RequestServices = provider, Response = { Body = body } };
        context.Request.Method = "GET";
        await scrape(context);
        return System.Text.Encoding.UTF8.GetString(body.ToArray());
    }
}
