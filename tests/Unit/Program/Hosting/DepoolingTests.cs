using System.Text.Json.Nodes;
using Holdfast.Cli;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Hosting;
using Holdfast.Tests.Engines;
using Holdfast.Tests.Http;
using Xunit;

namespace Holdfast.Tests.Hosting;

public sealed class DepoolingTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly HoldfastOptions _options = TestServer.Options();
    private readonly HttpClient _operator;

    public DepoolingTests()
    {
        (_options.Admin.Socket, _options.Admin.StateFolder) = (_folder.Combine("admin.sock"), _folder.Path);
        _operator = AdminClient.Connect(new AdminListener(null, _options.Admin.Socket!));
    }

    public void Dispose()
    {
        _operator.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task An_instance_out_of_use_is_not_ready_and_serves_and_remembers_the_reason_over_a_restart()
    {
        await using (var first = await TestServer.StartAsync(_options))
        {
            await ReadyAsync(first, 200);
            Assert.Null((await PostAsync("""{"depooled": "row B moves"}"""))["notKept"]);
            await ReadyAsync(first, 503);
            await first.LogLineAsync("An operator took this instance out of use (row B moves)");
            Assert.Equal(201, (await first.SendAsync("POST", TestServer.Base + "foo", [1])).Status);
        }

        await using var second = await TestServer.StartAsync(_options);
        await second.LogLineAsync("An operator took this instance out of use (row B moves)");
        await second.LogLineAsync("The storage has answered");
        Assert.Contains("\"depooled\"", (await second.SendAsync("GET", "/readyz")).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("row B", (await second.SendAsync("GET", "/readyz")).Text, StringComparison.Ordinal);
        Assert.Contains("row B moves", (await second.AdminAsync("/readyz")).Text, StringComparison.Ordinal);
        Assert.Contains("holdfast_depooled{reason=\"row B moves\"} 1", (await second.AdminAsync("/metrics")).Text, StringComparison.Ordinal);
        Assert.Contains("holdfast_ready{} 0", (await second.AdminAsync("/metrics")).Text, StringComparison.Ordinal);
        var instance = (await _operator.GetFromJsonAsync<JsonNode>(new Uri("http://localhost/admin/status")))!["instance"]!;
        Assert.Equal((false, "row B moves"), ((bool)instance["isInUse"]!, (string?)instance["depooled"]!["reason"]));

        await PostAsync("""{"depooled": null}""");
        await ReadyAsync(second, 200);
        await second.LogLineAsync("An operator took this instance back into use");
        Assert.Empty(Directory.GetFiles(_folder.Path, "holdfast-depooled*"));
    }

    [Fact]
    public async Task Without_a_writable_folder_the_operator_learns_that_a_restart_ends_it()
    {
        _options.Admin.StateFolder = _folder.Write("file", "no folder");
        await using var server = await TestServer.StartAsync(_options);
        await ReadyAsync(server, 200);

        Assert.NotNull((await PostAsync("""{"depooled": "row B moves"}"""))["notKept"]);

        await ReadyAsync(server, 503);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Without_a_writable_folder_a_shared_storage_remembers_it()
    {
        _options.Admin.StateFolder = _folder.Write("file", "no folder");
        MemoryStore store = new(TimeProvider.System);

        Assert.Equal("ready", await StartAndPostAsync("""{"depooled": "row B moves"}"""));
        Assert.Equal("depooled", await StartAndPostAsync("""{"depooled": null}"""));
        Assert.Equal("ready", await StartAndPostAsync("""{"depooled": "again"}"""));

        // Returns the first status of /readyz after the start.
        async Task<string> StartAndPostAsync(string body)
        {
            await using HoldfastServer server = new(_options, new SharedEngine(store), TimeProvider.System, logOutput: new LogCapture());
            await server.StartAsync(CancellationToken.None);
            var status = "";
            await Eventually.TrueAsync(
                async () =>
                {
                    var answer = await RawClient.SendOnceAsync(server.Address, "GET", "/readyz", null, []);
                    status = (string)JsonNode.Parse(answer.Text)!["status"]!;
                    return status != "starting";
                },
                "the end of the start");
            Assert.Null((await PostAsync(body))["notKept"]);
            return status;
        }
    }

    private static Task ReadyAsync(TestServer server, int status) =>
        Eventually.TrueAsync(async () => (await server.SendAsync("GET", "/readyz")).Status == status, $"a /readyz with {status}");

    private async Task<JsonNode> PostAsync(string body)
    {
        using StringContent content = new(body);
        using var answer = await _operator.PostAsync(new Uri("http://localhost/admin/pool"), content);
        return (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!;
    }

    private sealed class SharedEngine(MemoryStore store) : TestEngine(() => store)
    {
        public override EngineCapabilities Capabilities => base.Capabilities with { IsShared = true };
    }
}
