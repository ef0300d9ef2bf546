using System.Text.RegularExpressions;
using Holdfast.Storage;
using Holdfast.Tests.Http;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Telemetry;

public sealed partial class MetricsTests
{
    private const string Target = TestServer.Base + "foo";

    [Fact]
    public async Task Kask_s_metrics_have_Kask_s_names_labels_and_buckets()
    {
        await using var server = await TestServer.StartAsync();
        await server.SendAsync("POST", Target, [1]);
        await server.SendAsync("GET", Target);

        var metrics = await ScrapeAsync(server);

        Assert.Contains("\nhttp_requests_total{code=\"201\",method=\"POST\"} 1\n", metrics);
        Assert.Contains("\nhttp_requests_total{code=\"200\",method=\"GET\"} 1\n", metrics);
        Assert.Contains("# TYPE http_requests_total counter\n", metrics);
        Assert.Contains("# TYPE http_request_duration_seconds histogram\n", metrics);
        Assert.Equal(
            ["0.001", "0.0025", "0.005", "0.01", "0.025", "0.05", "0.1", "0.25", "0.5", "1", "+Inf"],
            Bucket().Matches(metrics).Select(match => match.Groups[1].Value));
        Assert.Matches(
            "\nkask_build_info\\{build_date=\"[^\"]+\",build_host=\"[^\"]+\",go_version=\"\\.NET [^\"]+\",version=\"[^\"]+\"\\} 1\n", metrics);
        Assert.DoesNotContain("otel_scope", metrics);
        Assert.DoesNotContain("target_info", metrics);
    }

    [Fact]
    public async Task The_framework_s_metrics_stand_beside_ours()
    {
        await using var server = await TestServer.StartAsync();
        await server.SendAsync("GET", Target);

        var metrics = await ScrapeAsync(server);

        Assert.Contains("http_request_duration_seconds_count{", metrics);
        Assert.Contains("kestrel_active_connections{", metrics);
        Assert.Contains("dotnet_gc_collections_total{", metrics);
        Assert.Contains("\nholdfast_ready{} 1\n", metrics);
    }

    [Fact]
    public async Task A_server_shows_its_own_metrics_alone()
    {
        await using var server = await TestServer.StartAsync();
        await using var other = await TestServer.StartAsync();
        await other.SendAsync("POST", Target, [1]);

        const string Stored = "\nhttp_requests_total{code=\"201\",method=\"POST\"}";
        Assert.Contains($"{Stored} 1\n", await ScrapeAsync(other));
        Assert.Contains($"{Stored} 0\n", await ScrapeAsync(server));
    }

    [Fact]
    public async Task A_refused_connection_is_counted_by_its_limit()
    {
        var options = TestServer.Options();
        options.Limits.MaxConnectionsPerClient = 1;
        await using var server = await TestServer.StartAsync(options);
        await using var first = await RawClient.ConnectAsync(server.Address);
        await using var second = await RawClient.ConnectAsync(server.Address);
        Assert.True(await second.IsClosedAsync());

        Assert.Contains(
            "\nholdfast_limit_hits_total{limit=\"max_connections_per_client\"} 1\n", (await server.AdminAsync("/metrics")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Series_are_there_before_anything_has_happened()
    {
        await using var server = await TestServer.StartAsync();

        var metrics = await ScrapeAsync(server);

        Assert.Contains("\nhttp_requests_total{code=\"500\",method=\"GET\"} 0\n", metrics);
        Assert.Contains("\nhttp_requests_total{code=\"404\",method=\"GET\"} 0\n", metrics);
        Assert.Contains("\nholdfast_storage_failures_total{operation=\"write\",reason=\"unavailable\"} 0\n", metrics);
        Assert.Contains("\nholdfast_limit_hits_total{limit=\"max_value_bytes\"} 0\n", metrics);
        Assert.Contains("\nholdfast_log_messages_total{level=\"ERROR\"} 0\n", metrics);
    }

    [Fact]
    public async Task A_failed_delete_is_counted_once_with_its_own_code()
    {
        await using var server = await TestServer.StartAsync();
        server.Store.Intercept = _ => throw new InvalidOperationException();
        await server.SendAsync("DELETE", Target);

        var metrics = await ScrapeAsync(server);

        Assert.Contains("\nhttp_requests_total{code=\"500\",method=\"DELETE\"} 1\n", metrics);
        Assert.Contains("\nhttp_requests_total{code=\"204\",method=\"DELETE\"} 0\n", metrics);
        Assert.Contains("\nhttp_request_duration_seconds_count{code=\"500\",method=\"DELETE\"} 1\n", metrics);
        Assert.DoesNotContain("http_request_duration_seconds_count{code=\"204\"", metrics);
        Assert.Contains("\nholdfast_storage_failures_total{operation=\"delete\",reason=\"fault\"} 1\n", metrics);
    }

    [Fact]
    public async Task The_objective_takes_a_404_for_good_a_failure_for_an_error_and_a_late_answer_for_slow()
    {
        await using var server = await TestServer.StartAsync();
        await Eventually.TrueAsync(
            async () =>
            {
                await server.SendAsync("GET", Target);
                return !(await ScrapeAsync(server)).Contains("\nholdfast_slo_requests_total{result=\"good\"} 0\n", StringComparison.Ordinal);
            },
            "a GET within 250 ms");
        server.Store.Intercept = async cancellationToken =>
        {
            await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System, cancellationToken);
            return WriteResult.Ok;
        };
        await server.SendAsync("DELETE", Target);
        server.Store.Intercept = _ => throw new InvalidOperationException();
        await server.SendAsync("DELETE", Target);

        var metrics = await ScrapeAsync(server);

        Assert.Matches("""(?m)^holdfast_slo_requests_total\{result="slow"\} [1-9]""", metrics);
        Assert.Contains("\nholdfast_slo_requests_total{result=\"error\"} 1\n", metrics);
    }

    [Fact]
    public async Task Methods_that_nobody_knows_share_one_label()
    {
        await using var server = await TestServer.StartAsync();
        for (var i = 0; i < 50; i++)
        {
            await server.SendAsync($"M{i}", Target);
        }

        var metrics = await ScrapeAsync(server);

        Assert.Contains("\nhttp_requests_total{code=\"400\",method=\"_OTHER\"} 50\n", metrics);
        Assert.DoesNotContain("M1", metrics);
        Assert.DoesNotContain("M49", server.Log);
    }

    [Fact]
    public async Task A_client_that_goes_away_at_once_is_counted_as_499_and_not_as_our_failure()
    {
        await using var server = await TestServer.StartAsync(time: new FakeTimeProvider(TimeProvider.System.GetUtcNow()));
        var arrived = new TaskCompletionSource();
        server.Store.Intercept = async cancellationToken =>
        {
            arrived.TrySetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
            return WriteResult.Ok;
        };
        var client = await RawClient.ConnectAsync(server.Address);
        await client.SendAsync("GET", Target);
        await arrived.Task;
        client.Reset();

        string metrics = string.Empty;
        await Eventually.TrueAsync(
            async () => (metrics = await ScrapeAsync(server)).Contains("\nhttp_requests_total{code=\"499\",method=\"GET\"} 1\n"), "a 499");
        Assert.Contains("\nhttp_requests_total{code=\"500\",method=\"GET\"} 0\n", metrics);
        Assert.Contains("\nholdfast_slo_requests_total{result=\"good\"} 0\n", metrics);
        Assert.DoesNotContain("ERROR", server.Log);
    }

    [Theory]
    [InlineData("GET", "read")]
    [InlineData("POST", "write")]
    [InlineData("DELETE", "delete")]
    public async Task A_client_that_gives_up_on_a_silent_storage_is_counted_as_our_failure(string method, string operation)
    {
        FakeTimeProvider time = new(TimeProvider.System.GetUtcNow());
        await using var server = await TestServer.StartAsync(time: time);
        string metrics = string.Empty;

        // Nothing tells when the server has noticed the reset. A write whose answer came earlier counts as served, and is sent again.
        await Eventually.TrueAsync(
            async () =>
            {
                var (arrived, answered) = (new TaskCompletionSource(), new TaskCompletionSource());
                server.Store.Intercept = async cancellationToken =>
                {
                    arrived.TrySetResult();
                    await answered.Task.WaitAsync(cancellationToken);
                    return WriteResult.Ok;
                };
                var client = await RawClient.ConnectAsync(server.Address);
                await client.SendAsync(method, Target, method == "POST" ? [1] : null);
                await arrived.Task;
                time.Advance(TimeSpan.FromSeconds(2.5));
                client.Reset();
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System);
                answered.SetResult();
                return (metrics = await ScrapeAsync(server)).Contains($"\nhttp_request_duration_seconds_count{{code=\"503\",method=\"{method}\"}} ");
            },
            "a 503");
        metrics = await ScrapeAsync(server);
        Assert.Matches("\nholdfast_slo_requests_total{result=\"error\"} [1-9]", metrics);
        Assert.Matches($"\nholdfast_storage_failures_total{{operation=\"{operation}\",reason=\"unavailable\"}} [1-9]", metrics);
        await Eventually.TrueAsync(() => server.Log.Contains("the client gave up before the storage answered"), "its log line");
    }

    [Fact]
    public async Task A_write_whose_body_breaks_off_is_the_client_s_doing_and_stores_nothing()
    {
        await using var server = await TestServer.StartAsync();
        var client = await RawClient.ConnectAsync(server.Address);
        await client.SendTextAsync($"POST {Target} HTTP/1.1\r\nHost: test\r\nContent-Length: 10\r\nExpect: 100-continue\r\n\r\nabc");
        Assert.Equal(100, await client.ReadStatusAsync()); // the server reads the body now
        client.Reset();

        await Eventually.TrueAsync(
            async () => Regex.IsMatch(
                await ScrapeAsync(server), "\nhttp_requests_total\\{code=\"(400|499)\",method=\"POST\"\\} 1\n"),
            "a 400, or a 499 when the reset was noticed first");
        Assert.Equal(0, server.Store.Count);
        Assert.DoesNotContain("ERROR", server.Log);
    }

    [Fact]
    public async Task Each_limit_that_is_hit_is_counted()
    {
        await using var server = await TestServer.StartAsync();
        await server.SendAsync("GET", TestServer.Base + new string('k', 1025));
        await server.SendAsync("POST", Target, new byte[1024 * 1024 + 1]);
        await server.SendAsync("POST", Target, [1], "Holdfast-TTL: 99999999");

        var metrics = await ScrapeAsync(server);

        Assert.Contains("\nholdfast_limit_hits_total{limit=\"max_key_bytes\"} 1\n", metrics);
        Assert.Contains("\nholdfast_limit_hits_total{limit=\"max_value_bytes\"} 1\n", metrics);
        Assert.Contains("\nholdfast_limit_hits_total{limit=\"max_ttl\"} 1\n", metrics);
    }

    private static async Task<string> ScrapeAsync(TestServer server)
    {
        var answer = await server.AdminAsync("/metrics");
        Assert.Equal(200, answer.Status);
        Assert.Equal("no-store", answer["Cache-Control"]);
        return answer.Text;
    }

    [GeneratedRegex("http_request_duration_seconds_bucket\\{code=\"200\",method=\"GET\",le=\"([^\"]+)\"\\}")]
    private static partial Regex Bucket();
}
