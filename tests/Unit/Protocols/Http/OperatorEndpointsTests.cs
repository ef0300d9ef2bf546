using System.Text.Json.Nodes;
using Holdfast.Cli;
using Holdfast.Protocols.Http;
using Holdfast.Storage;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Holdfast.Tests.Http;

public sealed class OperatorEndpointsTests
{
    private static readonly string[] s_paths = ["/healthz", "/readyz", "/metrics", "/openapi", "/openapi.json"];

    [Fact]
    public async Task Health_is_answered_in_Kask_s_shape()
    {
        await using var server = await TestServer.StartAsync();

        var answer = await server.SendAsync("GET", "/healthz");

        Assert.Equal(200, answer.Status);
        Assert.Equal("application/json", answer["Content-Type"]);
        Assert.Equal("no-store", answer["Cache-Control"]);
        var health = JsonNode.Parse(answer.Text)!.AsObject();
        Assert.Equal(["version", "build_date", "build_host", "go_version"], health.Select(field => field.Key));
        Assert.StartsWith(".NET 11", health["go_version"]!.GetValue<string>());
        Assert.StartsWith("{\n  \"version\": \"", answer.Text);
        Assert.EndsWith("\"\n}", answer.Text);
    }

    [Fact]
    public async Task Both_listeners_answer_operators_and_only_the_main_one_serves_sessions()
    {
        await using var server = await TestServer.StartAsync();
        await server.SendAsync("POST", TestServer.Base + "foo", [1]);

        foreach (var path in s_paths)
        {
            foreach (var answer in (RawResponse[])[await server.SendAsync("GET", path), await server.AdminAsync(path)])
            {
                Assert.Equal(200, answer.Status);
                Assert.Equal("no-store", answer["Cache-Control"]);
            }
        }

        Expect.Problem(await server.AdminAsync(TestServer.Base + "foo"), 404, TestServer.Base + "foo");
    }

    [Fact]
    public async Task Operators_are_answered_on_the_admin_listener_alone_when_so_configured()
    {
        var options = TestServer.Options();
        options.Admin.Only = true;
        await using var server = await TestServer.StartAsync(options);

        foreach (var path in s_paths)
        {
            Expect.Problem(await server.SendAsync("GET", path), 404, path);
            Assert.Equal(200, (await server.AdminAsync(path)).Status);
        }
    }

    [Fact]
    public async Task Two_addresses_may_share_a_port()
    {
        var options = TestServer.Options();
        options.Service.ListenPort = options.Admin.ListenPort = Ports.Free();
        options.Admin.ListenAddress = "127.0.0.2";
        options.Admin.Only = true;
        await using var server = await TestServer.StartAsync(options);

        Assert.Equal(404, (await server.SendAsync("GET", "/healthz")).Status);
        Assert.Equal(200, (await server.AdminAsync("/healthz")).Status);
        Assert.Equal(201, (await server.SendAsync("POST", TestServer.Base + "foo", [1])).Status);
    }

    [Fact]
    public async Task An_admin_action_is_on_the_Unix_socket_alone()
    {
        using TemporaryFolder folder = new();
        var options = TestServer.Options();
        options.Admin.Socket = folder.Combine("admin.sock");
        var action = new AdminEndpoint("POST", "/admin/action", context => context.Response.WriteAsync("done"));
        await using var server = await TestServer.StartAsync(options, adminEndpoints: action);
        using var client = AdminClient.Connect(new AdminListener(server.AdminAddress, options.Admin.Socket));

        Expect.Problem(await server.SendAsync("POST", "/admin/action", []), 404, "/admin/action");
        Assert.Equal(403, (await RawClient.SendOnceAsync(server.AdminAddress, "POST", "/admin/action", [])).Status);
        using var answer = await client.PostAsync(new Uri("http://localhost/admin/action"), null);
        Assert.Equal("done", await answer.Content.ReadAsStringAsync());
        Assert.Equal(404, (await server.AdminAsync("/admin/action")).Status);
    }

    [Fact]
    public async Task Under_the_base_URI_slash_the_operators_paths_come_first_as_in_Kask()
    {
        var options = TestServer.Options();
        options.Service.BaseUri = "/";
        await using var server = await TestServer.StartAsync(options);

        Assert.Equal(201, (await server.SendAsync("POST", "/foo", [1])).Status);
        Assert.Equal(200, (await server.SendAsync("GET", "/foo")).Status);
        Assert.Contains("go_version", (await server.SendAsync("GET", "/healthz")).Text);
        Expect.Problem(await server.SendAsync("GET", "/"), 404, "/");
    }

    [Fact]
    public async Task Without_a_base_URI_of_its_own_the_service_answers_Kask_s_path_too()
    {
        var options = TestServer.Options(baseUri: null);
        await using var server = await TestServer.StartAsync(options);

        Assert.Equal(201, (await server.SendAsync("POST", "/v1/foo", [1])).Status);
        Assert.Equal([1], (await server.SendAsync("GET", "/sessions/v1/foo")).Body);
        Assert.Equal(204, (await server.SendAsync("DELETE", "/v1/foo")).Status);
        Expect.Problem(await server.SendAsync("GET", "/v1/foo"), 404, "/v1/foo");
        Expect.Problem(await server.SendAsync("GET", "/v1/"), 404, "/v1/");
        Expect.Problem(await server.SendAsync("GET", "/v2/foo"), 404, "/v2/foo");
    }

    [Theory]
    [InlineData("/sessions/v1/", "/v1/foo")]
    [InlineData("/v1/", "/sessions/v1/foo")]
    public async Task A_base_URI_that_is_set_is_the_only_one(string baseUri, string other)
    {
        await using var server = await TestServer.StartAsync(TestServer.Options(baseUri));

        Assert.Equal(201, (await server.SendAsync("POST", baseUri + "foo", [1])).Status);
        Expect.Problem(await server.SendAsync("GET", other), 404, other);
    }

    [Fact]
    public async Task Readiness_waits_for_the_storage_s_first_answer_and_then_stays()
    {
        await using var server = await TestServer.StartAsync(storageReady: false);

        var starting = await server.SendAsync("GET", "/readyz");
        Assert.Equal(503, starting.Status);
        Assert.Equal("no-store", starting["Cache-Control"]);
        Assert.Contains("starting", starting.Text);
        Assert.Equal(200, (await server.SendAsync("GET", "/healthz")).Status);
        Assert.Equal(201, (await server.SendAsync("POST", TestServer.Base + "foo", [1])).Status);

        server.Store.Readiness = StoreHealth.Healthy;
        await Eventually.TrueAsync(async () => (await server.SendAsync("GET", "/readyz")).Status == 200, "ready");

        server.Store.Readiness = StoreHealth.Unhealthy("disk full");
        Assert.Equal(200, (await server.SendAsync("GET", "/readyz")).Status);
    }

    [Fact]
    public async Task Readiness_follows_the_storage_when_so_configured()
    {
        var options = TestServer.Options();
        options.RequireBackend = true;
        await using var server = await TestServer.StartAsync(options);
        await Eventually.TrueAsync(async () => (await server.SendAsync("GET", "/readyz")).Status == 200, "ready");

        server.Store.Readiness = StoreHealth.Unhealthy("gone");
        Assert.Equal(503, (await server.SendAsync("GET", "/readyz")).Status);
        server.Store.Readiness = StoreHealth.Healthy;
        Assert.Equal(200, (await server.SendAsync("GET", "/readyz")).Status);
    }
}
