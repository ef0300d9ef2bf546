using System.Text.Json.Nodes;
using Holdfast.Storage;
using Holdfast.Tests.Access;
using Xunit;

namespace Holdfast.Tests.Http;

/// <summary>What a client without the right token cannot do over HTTP.</summary>
public sealed class AccessTests
{
    private const string Target = TestServer.Base + "enwiki:KEYMARKER";

    [Fact]
    public async Task Without_a_valid_token_every_request_is_answered_401_and_reaches_no_session()
    {
        using Callers callers = new(("wiki", "read,write,delete", []));
        await using var server = await TestServer.StartAsync(callers.ApplyTo(TestServer.Options()));
        Assert.Equal(201, (await server.SendAsync("POST", Target, "mine"u8.ToArray(), "Authorization: Bearer wiki-token")).Status);
        List<SessionKey> asked = [];
        server.Store.Asked = asked.Add;
        var hash = File.ReadAllText(callers.Path).Split(' ')[1];
        string[][] credentials =
        [
            [], ["Authorization: Bearer guess"], ["Authorization: Bearer"], ["Authorization: Bearer "], ["Authorization: wiki-token"], ["Authorization: Basic wiki-token"],
            ["Authorization: Bearer WIKI-TOKEN"], ["Authorization: Bearer wiki-token,"], [$"Authorization: Bearer {hash}"], [$"Authorization: Bearer {hash[7..]}"],
            ["Authorization: Bearer guess", "Authorization: Bearer wiki-token"], [$"Authorization: Bearer {new string('x', 20_000)}"], ["X-Authorization: Bearer wiki-token"],
        ];
        foreach (var credential in credentials)
        {
            foreach (var method in (string[])["GET", "HEAD", "POST", "PUT", "DELETE", "PATCH"])
            {
                var answer = await server.SendAsync(method, Target, method is "POST" or "PUT" ? "theirs"u8.ToArray() : null, credential);
                Assert.Equal((401, "Bearer"), (answer.Status, answer["WWW-Authenticate"]));
                if (method != "HEAD")
                {
                    Expect.Problem(answer, 401, Target);
                }
            }
        }

        Assert.Empty(asked);
        Assert.Equal("mine", (await server.SendAsync("GET", Target, null, "authorization: bearer wiki-token")).Text);
        Assert.Equal(200, (await server.SendAsync("GET", "/healthz")).Status);
        Assert.Equal(200, (await server.SendAsync("GET", "/readyz")).Status);
        var refusal = Holdfast.Limiting.Refusal.NotLoggedIn;
        var rest = server.Log.Replace($"{refusal.Cause}. {refusal.Remedy}", "", StringComparison.Ordinal);
        Assert.DoesNotContain("token", rest, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET", "read", 200)]
    [InlineData("HEAD", "read", 200)]
    [InlineData("POST", "write", 201)]
    [InlineData("PUT", "write", 201)]
    [InlineData("DELETE", "delete", 204)]
    public async Task Each_method_needs_its_right_and_the_prefix_of_the_key(string method, string right, int status)
    {
        using Callers callers = new(
            ("all", "read,write,delete", []), ("read", "read", ["enwiki:"]), ("write", "write", ["enwiki:"]), ("delete", "delete", ["enwiki:"]),
            ("other", "read,write,delete", ["dewiki:", "enwiki:KEYMARKERS"]));
        await using var server = await TestServer.StartAsync(callers.ApplyTo(TestServer.Options()));
        await SendAsync("POST", "all");

        foreach (var name in ((string[])["read", "write", "delete", "other"]).Where(name => name != right))
        {
            var refused = await SendAsync(method, name);
            Assert.Equal(403, refused.Status);
            Assert.DoesNotContain("KEYMARKER", refused.Text, StringComparison.Ordinal);
            if (method != "HEAD")
            {
                Assert.Equal($"This caller does not have the right to {right} this session", JsonNode.Parse(refused.Text)!["detail"]!.GetValue<string>());
            }
        }

        Assert.Equal("all", (await SendAsync("GET", "all")).Text);
        Assert.Equal(status, (await SendAsync(method, right)).Status);
        Assert.DoesNotContain("KEYMARKER", server.Log, StringComparison.Ordinal);

        Task<RawResponse> SendAsync(string verb, string name) => server.SendAsync(
            verb, Target, verb is "POST" or "PUT" ? System.Text.Encoding.ASCII.GetBytes(name) : null, $"Authorization: Bearer {name}-token");
    }

    [Fact]
    public async Task A_read_that_renews_needs_the_right_to_write()
    {
        using Callers callers = new(("wiki", "read,write", []), ("reader", "read", []));
        await using var server = await TestServer.StartAsync(callers.ApplyTo(TestServer.Options()));
        await server.SendAsync("POST", Target, [1], "Authorization: Bearer wiki-token");

        var refused = await server.SendAsync("GET", Target, null, "Authorization: Bearer reader-token", "Holdfast-TTL: 1");

        Assert.Equal(403, refused.Status);
        Assert.Contains("right to write this", refused.Text, StringComparison.Ordinal);
        Assert.Equal(0, server.Store.Touches);
    }

    [Theory]
    [InlineData("dewiki:a")]
    [InlineData("%65nwiki")]
    [InlineData("enwiki%2525%3Aa")]
    [InlineData(".%2E%2Fenwiki:a")]
    [InlineData("%45nwiki:a")]
    public async Task No_spelling_of_a_path_leaves_the_prefix(string key)
    {
        using Callers callers = new(("wiki", "read,write,delete", ["enwiki:"]));
        await using var server = await TestServer.StartAsync(callers.ApplyTo(TestServer.Options()));
        List<SessionKey> asked = [];
        server.Store.Asked = asked.Add;

        Assert.InRange((await server.SendAsync("GET", TestServer.Base + key, null, "Authorization: Bearer wiki-token")).Status, 403, 404);
        Assert.Equal(404, (await server.SendAsync("GET", TestServer.Base + "%65nwiki%3Aa", null, "Authorization: Bearer wiki-token")).Status);
        Assert.Single(asked);
    }

    [Fact]
    public async Task A_removed_token_ends_at_once_and_a_file_with_errors_changes_nothing()
    {
        using Callers callers = new(("old", "read", []), ("wiki", "read", []));
        await using var server = await TestServer.StartAsync(callers.ApplyTo(TestServer.Options()));
        await server.LogLineAsync($"The callers in {callers.Path} can use sessions (lines: 2)");
        await using var open = await RawClient.ConnectAsync(server.Address);
        Assert.Equal(404, await AskAsync());

        callers.Write(("wiki", "read", []));
        server.Server.Reload();
        Assert.Equal(401, await AskAsync());

        File.AppendAllText(callers.Path, "old MISTAKE read *\n");
        server.Server.Reload();
        Assert.Contains($"{callers.Path}:2: the credential", (await server.LogLineAsync("The access file has errors"))["msg"]!.GetValue<string>(), StringComparison.Ordinal);
        Assert.DoesNotContain("MISTAKE", server.Log, StringComparison.Ordinal);
        Assert.Equal(401, await AskAsync());
        Assert.Equal(404, (await server.SendAsync("GET", Target, null, "Authorization: Bearer wiki-token")).Status);

        async Task<int> AskAsync()
        {
            await open.SendAsync("GET", Target, null, "Authorization: Bearer old-token");
            return (await open.ReadResponseAsync()).Status;
        }
    }

    [Fact]
    public async Task Without_an_access_file_the_log_says_who_can_reach_the_sessions()
    {
        var options = TestServer.Options();
        options.Service.ListenAddress = "0.0.0.0";
        options.Redis.ListenPort = 0;
        await using var server = await TestServer.StartAsync(options);

        var line = await server.LogLineAsync("Anybody who reaches ");

        Assert.Equal("WARNING", line["level"]!.GetValue<string>());
        Assert.Equal(
            $"Anybody who reaches 0.0.0.0:{server.Address.Port} or 127.0.0.1:{server.Server.RedisAddress!.Port} can read and change every session",
            line["msg"]!.GetValue<string>());
    }
}
