using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Storage;
using Holdfast.Testing.Users;
using Holdfast.Tests.Access;
using Holdfast.Tests.Redis;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using YamlDotNet.Serialization;

namespace Holdfast.Tests.Http;

public sealed class ApiDescriptionTests : IAsyncLifetime
{
    private static readonly HashSet<string> s_methods = ["get", "head", "post", "delete", "put"];

    private TestServer _server = null!;

    public async ValueTask InitializeAsync() => _server = await TestServer.StartAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task It_is_YAML_like_Kask_s_and_JSON_for_those_who_accept_it()
    {
        var yaml = await _server.SendAsync("GET", "/openapi");
        Assert.Equal("application/x-yaml", yaml["Content-Type"]);
        var document = new DeserializerBuilder().Build().Deserialize<Dictionary<string, object>>(yaml.Text);
        Assert.StartsWith("3.0", (string)document["openapi"]);
        Assert.Contains("/sessions/v1/{key}", ((Dictionary<object, object>)document["paths"]).Keys);
        Assert.DoesNotContain("$", yaml.Text.Replace("\"$ref\"", ""));

        var json = await _server.SendAsync("GET", "/openapi", null, "Accept: application/json");
        Assert.Equal("application/json", json["Content-Type"]);
        Assert.Equal(yaml.Text, json.Text);
        Assert.Equal(yaml.Text, (await _server.SendAsync("GET", "/openapi.json")).Text);
        Assert.StartsWith("3.0", JsonNode.Parse(json.Text)!["openapi"]!.GetValue<string>());
    }

    /// <summary>Whatever the description says can be answered is answered so by a running server, and nothing is left over.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Every_answer_it_describes_is_given_by_the_server()
    {
        var document = await DocumentAsync();
        var left = Operations(document)
            .SelectMany(operation => operation.Node["responses"]!.AsObject().Select(response =>
                (operation.Path, operation.Method, Code: response.Key)))
            .ToHashSet();

        foreach (var (path, method, code) in left.ToArray())
        {
            var answer = await ProvokeAsync(path, method, code);
            Assert.Equal(code, answer.Status.ToString());
            AssertDescribed(document, path, method, code, answer);
            left.Remove((path, method, code));
        }

        Assert.Empty(left);
    }

    [Fact]
    public async Task Every_probe_in_it_gets_the_answer_it_expects()
    {
        var probes = Operations(await DocumentAsync())
            .Where(operation => operation.Node["x-amples"] is not null)
            .OrderByDescending(operation => operation.Method) // what is read must have been written
            .ToList();

        Assert.Equal(3, probes.Count);
        foreach (var (path, method, node) in probes)
        {
            Assert.True(node["x-monitor"]!.GetValue<bool>());
            foreach (var sample in node["x-amples"]!.AsArray())
            {
                var request = sample!["request"]!;
                var expected = sample["response"]!;
                var answer = await _server.SendAsync(
                    method.ToUpperInvariant(),
                    path.Replace("{key}", Uri.EscapeDataString(request["params"]?["key"]?.GetValue<string>() ?? "")),
                    request["body"] is { } body ? Encoding.UTF8.GetBytes(body.GetValue<string>()) : null,
                    [.. request["headers"]?.AsObject().Select(header => $"{header.Key}: {header.Value}") ?? []]);

                Assert.Equal(expected["status"]!.GetValue<int>(), answer.Status);
                foreach (var (name, value) in expected["headers"]?.AsObject() ?? [])
                {
                    Assert.Equal(value!.GetValue<string>(), answer[name]);
                }

                if (expected["body"] is { } text)
                {
                    Assert.Equal(text.GetValue<string>(), answer.Text);
                }
            }
        }
    }

    private async Task<JsonObject> DocumentAsync() =>
        JsonNode.Parse((await _server.SendAsync("GET", "/openapi.json")).Text)!.AsObject();

    private static IEnumerable<(string Path, string Method, JsonNode Node)> Operations(JsonObject document) =>
        from path in document["paths"]!.AsObject()
        from operation in path.Value!.AsObject()
        where s_methods.Contains(operation.Key)
        select (path.Key, operation.Key, operation.Value);

    private async Task<RawResponse> ProvokeAsync(string path, string method, string code)
    {
        _server.Store.Intercept = code switch
        {
            "500" => _ => throw new InvalidOperationException(),
            "503" => _ => new(WriteResult.Unavailable("away")),
            "507" => _ => new(WriteResult.OutOfSpace("full")),
            _ => null,
        };
        if (path == "/readyz")
        {
            await Eventually.TrueAsync(async () => (await _server.SendAsync("GET", path)).Status == 200, "ready");
            return code == "200" ? await _server.SendAsync("GET", path) : await UnreadyAsync();
        }

        if (path.StartsWith("/users/", StringComparison.Ordinal))
        {
            await using var other = await EmbeddedServer.StartAsync();
            await using var client = await other.ConnectAsync();
            var key = await client.LogInAsync("17", "laptop");
            var query = code switch { "400" => "?unknown=1", "404" => "?current=missing", _ => $"?current={key}" };
            return await RawClient.SendOnceAsync(other.Server.Address, method.ToUpperInvariant(), path.Replace("{user}", "17") + query, method == "put" ? [65] : null);
        }

        if (code == "401")
        {
            using Callers callers = new(("wiki", "read", ["*"]));
            await using var other = await TestServer.StartAsync(callers.ApplyTo(TestServer.Options()));
            return await other.SendAsync(method.ToUpperInvariant(), TestServer.Base + "foo", method is "post" or "put" ? [1] : null);
        }

        if (code == "408")
        {
            await using var slow = await RawClient.ConnectAsync(_server.Address);
            await slow.SendTextAsync($"{method.ToUpperInvariant()} {TestServer.Base}foo HTTP/1.1\r\nHost: test\r\nContent-Length: 2\r\n\r\n1");
            return await slow.ReadResponseAsync();
        }

        if (code == "409" && method is "post" or "put")
        {
            return await OvertakenAsync(method);
        }

        if (code == "409")
        {
            await using var other = await Redis.EmbeddedServer.StartAsync();
            await using var client = await other.ConnectAsync();
            await client.AskAsync("SADD", "foo", "member");
            return await other.SendAsync(method.ToUpperInvariant(), "foo");
        }

        if (code == "200" && method is "get" or "head")
        {
            await _server.SendAsync("POST", TestServer.Base + "foo", [1]);
        }

        var target = path.Replace("{key}", code switch
        {
            "400" => "foo?query",
            "404" when method is "get" or "head" => "missing",
            "404" => "two/segments",
            _ => "foo",
        });
        var size = code == "413" ? (1024 * 1024) + 1 : 1;
        string[] headers = code switch { "403" => ["Origin: http://example.org"], "412" => ["If-Match: \"tag\""], _ => [] };
        return await _server.SendAsync(method.ToUpperInvariant(), target, method is "post" or "put" ? new byte[size] : null, headers);
    }

    private static async Task<RawResponse> OvertakenAsync(string method)
    {
        FakeTimeProvider time = new(TimeProvider.System.GetUtcNow());
        StoreRecorder recorder = new();
        await using var other = await EmbeddedServer.StartAsync(_ => { }, time, recorder);
        await using var client = await other.ConnectAsync();
        TaskCompletionSource<WriteResult> held = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var commits = 0;
        recorder.BeforeCommit = _ => Interlocked.Increment(ref commits) == 1 ? held.Task : Task.FromResult(WriteResult.Ok);
        var writing = other.SendAsync(method.ToUpperInvariant(), "foo", [1]);
        await Eventually.TrueAsync(() => commits == 1, "the write's commit");
        time.Advance(TimeSpan.FromMilliseconds(900));
        await client.AskAsync("DEL", "foo");
        held.SetResult(WriteResult.Ok);
        return await writing;
    }

    private static async Task<RawResponse> UnreadyAsync()
    {
        await using var other = await TestServer.StartAsync(storageReady: false);
        return await other.SendAsync("GET", "/readyz");
    }

    private static void AssertDescribed(JsonObject document, string path, string method, string code, RawResponse answer)
    {
        var response = document["paths"]![path]![method]!["responses"]![code]!;
        if (response["$ref"] is { } reference)
        {
            response = document["components"]!["responses"]![reference.GetValue<string>().Split('/')[^1]]!;
        }

        foreach (var (name, _) in response["headers"]?.AsObject() ?? [])
        {
            Assert.NotNull(answer[name]);
        }

        if (response["content"] is { } content)
        {
            Assert.Contains(content.AsObject(), type => answer["Content-Type"]!.StartsWith(type.Key, StringComparison.Ordinal));
        }
        else
        {
            Assert.Empty(answer.Body);
        }
    }
}
