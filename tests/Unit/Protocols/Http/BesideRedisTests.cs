using Holdfast.Configuration;
using Holdfast.Tests.Configuration;
using Xunit;

namespace Holdfast.Tests.Http;

/// <summary>Beside a Redis listener, HTTP has sessions only if somebody asks for that.</summary>
public sealed class BesideRedisTests : IDisposable
{
    private const string Target = TestServer.Base + "hunter2";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("--redis ./redis.sock")]
    [InlineData("--container --listen 127.0.0.1 --data data --redis 127.0.0.1:0")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_request_for_a_session_gets_the_remedy_and_health_checks_work(string options)
    {
        await using var server = HoldfastProcess.StartWithDefaults(_folder.Path, ["serve", "--port", "0", .. options.Split(' ')]);
        var (http, _) = await server.ServingAsync();

        foreach (
            var (method, target) in ((string, string)[])[("POST", Target), ("GET", Target), ("DELETE", Target), ("GET", "/v1/k")]
        )
        {
            var answer = await SendAsync(http, method, target);
            Assert.Equal(403, answer.Status);
            Assert.Contains("set http.enabled to true", answer.Text, StringComparison.Ordinal);
            Assert.DoesNotContain("hunter2", answer.Text, StringComparison.Ordinal);
        }

        foreach (var path in (string[])["/healthz", "/readyz", "/metrics"])
        {
            using HttpClient client = new();
            await Eventually.TrueAsync(async () => (await client.GetAsync(new Uri(http, path))).IsSuccessStatusCode, path);
        }

        await Eventually.TrueAsync(
            () => server.Output.Contains("http.enabled", StringComparison.Ordinal),
            "the remedy in the log"
        );
        await Eventually.TrueAsync(() => server.Error.Contains("redis-cli", StringComparison.Ordinal), "examples that work");
    }

    [Theory]
    [InlineData("")]
    [InlineData(" --redis 0 --http on")]
    public async Task HTTP_has_sessions_alone_or_on_request(string options)
    {
        await using var server = HoldfastProcess.StartWithDefaults(_folder.Path, $"serve --port 0{options}".Split(' '));
        var (http, _) = await server.ServingAsync();

        Assert.Equal(201, (await SendAsync(http, "POST", Target)).Status);
    }

    [Theory]
    [InlineData("HOLDFAST__LISTEN_ADDRESS", "127.0.0.1", true)]
    [InlineData("HOLDFAST__REDIS__LISTEN_ADDRESS", "127.0.0.1", false)]
    [InlineData("HOLDFAST__REDIS__SOCKET", "/run/redis.sock", false)]
    public void A_container_has_both_protocols_until_somebody_chooses_a_Redis_listener(string name, string value, bool hasBoth)
    {
        Dictionary<string, string> variables = new() { [name] = value };

        var loaded = ConfigurationLoader.Load("built-in", ContainerDefaults.OpenBuiltIn, variables, isContainer: true);

        Assert.Equal(hasBoth, loaded.Options.ServesHttpSessions);
    }

    [Fact]
    public void The_file_of_the_package_does_not_ask_for_HTTP_and_the_command_line_of_Kask_does()
    {
        var options = Reading.Options(
            File.ReadAllText(RepositoryRoot.Combine("ops/holdfast.yaml")) + "redis.socket: /run/r.sock"
        );
        Assert.False(options.ServesHttpSessions);

        options.Service.ReplacesKask = true;

        Assert.True(options.ServesHttpSessions);
    }

    private static async Task<(int Status, string Text)> SendAsync(Uri server, string method, string target)
    {
        using HttpClient client = new();
        using HttpRequestMessage request = new(new HttpMethod(method), new Uri(server, target));
        request.Content = method == "POST" ? new StringContent("value") : null;
        using var response = await client.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
