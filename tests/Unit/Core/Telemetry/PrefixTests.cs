using System.Text.Json;
using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Engines.Embedded.Tests;
using Holdfast.Storage;
using Holdfast.Telemetry.Prefixes;
using Holdfast.Tests.Health;
using Holdfast.Tests.Redis;
using Holdfast.Tests.Watching;
using Holdfast.Transactions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Telemetry;

/// <summary>What a server counts by prefix. Its clock stands still, so that all requests stay in the last minute.</summary>
public sealed class PrefixTests
{
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("GET sess:a", 1, 0, null, null)]
    [InlineData("SET sess:a 1|GET sess:a|SET sess:a 1|SET sess:a 2|SET sess:a 3", 5, 4, 0.75, 0.25)]
    [InlineData("SET sess:a 1|DEL sess:a|SET sess:a 1", 3, 2, 0.0, 0.0)]
    [InlineData("SET sess:a 1|EXPIRE sess:a 100|SET sess:a 1", 3, 2, 0.5, 0.5)]
    [InlineData("HSET sess:a f 1|HSET sess:a f 2|HGET sess:a f", 3, 2, 0.5, 0.0)]
    [InlineData("MSET sess:a 1 sess:b 1|MGET sess:a sess:b sess:c", 5, 2, 0.0, 0.0)]
    [InlineData("SET sess:a 1|SELECT 15|SET sess:a 1", 2, 2, 0.0, 0.0)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Redis_commands_count_for_the_prefix_of_each_key(
        string commands,
        int requests,
        int saves,
        double? rewrites,
        double? unchanged
    )
    {
        await using var server = await EmbeddedServer.StartAsync(time: _time);
        await using var client = await server.ConnectAsync();

        foreach (var command in commands.Split('|'))
        {
            await client.PipelineAsync(command);
        }

        var row = Assert.Single((await ReadAsync(server)).Top);
        Assert.Equal(new("sess:", requests, saves, row.Bytes, rewrites, unchanged), row);
    }

    [Fact]
    public async Task Commands_of_a_pipeline_count_one_by_one()
    {
        await using var server = await EmbeddedServer.StartAsync(time: _time);
        await using var client = await server.ConnectAsync();

        await client.PipelineAsync("GET lock:a", "GET sess:a", "SET sess:a 12345", "GET sess:a");

        Assert.Equal(
            [("sess:", 3L, 5L), ("lock:", 1L, 0L)],
            (await ReadAsync(server)).Top.Select(row => (row.Prefix, row.Requests, row.Bytes))
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Both_listeners_count_into_one_row_and_no_id_is_shown()
    {
        await using var server = await EmbeddedServer.StartAsync(time: _time);
        await using var client = await server.ConnectAsync();
        Random random = new(1);
        string[] ids = [.. Enumerable.Range(0, 40).Select(_ => PrefixRuleTests.IdOf(random))];

        foreach (var id in ids)
        {
            await server.SendAsync("POST", $"enwiki:MWSession:{id}", "12345"u8.ToArray());
            await server.SendAsync("GET", $"enwiki:MWSession:{id}");
            await client.PipelineAsync($"SET enwiki:MWSession:{id} 12345", $"GET {id}:secret");
        }

        Assert.Equal(
            [new("enwiki:MWSession:", 120, 80, 400, 0.5, 0.5), new(null, 40, 0, 0, null, null)],
            (await ReadAsync(server)).Top
        );
        var metrics = await server.AdminAsync("/metrics");
        Assert.Contains("""holdfast_prefix_requests_total{prefix="enwiki:MWSession:"} 120""", metrics, StringComparison.Ordinal);
        Assert.Contains("""holdfast_prefix_requests_total{prefix="other"} 40""", metrics, StringComparison.Ordinal);
        Assert.Contains(
            """holdfast_prefix_written_bytes_total{prefix="enwiki:MWSession:"} 400""",
            metrics,
            StringComparison.Ordinal
        );
        Assert.Contains(
            """holdfast_prefix_saves_total{kind="unchanged",prefix="enwiki:MWSession:"} 40""",
            metrics,
            StringComparison.Ordinal
        );
        Assert.DoesNotMatch(
            string.Join('|', ids.Select(id => id[..8])),
            metrics + await server.AdminAsync(AdminApi.Requests.Path)
        );
    }

    [Fact]
    public async Task A_value_that_was_only_read_is_known_and_a_renewal_is_no_second_request()
    {
        using DataFolder folder = new();
        using MeasuredMeters meters = new();
        await using var store = folder.Open(_time);
        var options = new HoldfastOptions().Sessions;
        var other = TestService.Create(options, store, meters, _time);
        var service = TestService.Create(options, store, meters, _time);
        SessionKey key = new("sess:a"u8.ToArray());
        await other.WriteAsync(key, new([1]), new SessionTtl(60), Condition.Always);

        await service.RenewServedAsync(key, (await service.ReadAsync(key)).Entry!.Value, new(7200));
        await service.WriteAsync(key, new([1]), new SessionTtl(60), Condition.Always);

        Assert.Equal(new("sess:", 2, 1, 1, 1, 1), Assert.Single(service.Prefixes.ReadRecent().Top));
    }

    [Fact]
    public async Task A_prefix_of_the_settings_stays_text_in_the_metrics()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.SessionKeys.Prefixes = ["a\"}\\"], _time);
        await using var client = await server.ConnectAsync();

        await client.AskAsync("GET", "a\"}\\secret");

        Assert.Contains(
            """holdfast_prefix_requests_total{prefix="a\"}\\"} 1""",
            await server.AdminAsync("/metrics"),
            StringComparison.Ordinal
        );
    }

    private static async Task<PrefixReport> ReadAsync(EmbeddedServer server)
    {
        using HttpClient admin = new();
        var json = await admin.GetStringAsync(new Uri(server.Server.AdminAddress!, AdminApi.Requests.Path));
        return JsonSerializer.Deserialize(json, AdminJson.Default.RequestReport)!.Prefixes!;
    }
}
