using Holdfast.Storage;
using Xunit;

namespace Holdfast.Tests.Http;

public sealed class PreconditionTests
{
    private const string Target = TestServer.Base + Redis.RedisCommandTests.Session;

    [Theory]
    [InlineData("POST", "If-None-Match: *", null, 201, "new")]
    [InlineData("POST", "If-None-Match: *", "old", 412, "old")]
    [InlineData("PUT", "If-None-Match: \"tag\"", "old", 201, "new")]
    [InlineData("PUT", "If-Match: *", null, 412, null)]
    [InlineData("PUT", "If-Match: *", "old", 201, "new")]
    [InlineData("POST", "If-Match: \"tag\"", "old", 412, "old")]
    [InlineData("POST", "If-Match: *\r\nIf-None-Match: *", "old", 412, "old")]
    [InlineData("DELETE", "If-Match: *", null, 412, null)]
    [InlineData("DELETE", "If-Match: *", "old", 204, null)]
    [InlineData("DELETE", "If-None-Match: *", null, 204, null)]
    [InlineData("DELETE", "If-None-Match: *", "old", 412, "old")]
    [InlineData("PUT", "Content-Range: bytes 0-2/10", "old", 400, "old")]
    [InlineData("POST", "Content-Range: bytes 0-2/3", null, 400, null)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_change_happens_only_as_its_headers_ask(
        string method,
        string header,
        string? before,
        int status,
        string? after
    )
    {
        await using var server = await TestServer.StartAsync();
        if (before is not null)
        {
            await server.SendAsync("POST", Target, "old"u8.ToArray());
        }

        var answer = await server.SendAsync(method, Target, method == "DELETE" ? null : "new"u8.ToArray(), header);

        Assert.Equal(status, answer.Status);
        if (status >= 400)
        {
            Expect.Problem(answer, status, Target);
        }

        var read = await server.SendAsync("GET", Target);
        Assert.Equal(after, read.Status == 200 ? read.Text : null);
    }

    [Fact]
    public async Task Kasks_table_refuses_to_create_a_lock_and_names_the_remedy()
    {
        await using var server = await TestServer.StartAsync();

        var answer = await server.SendAsync("POST", TestServer.Base + "lock", "mine"u8.ToArray(), "If-None-Match: *");

        Assert.Equal((400, 0), (answer.Status, server.Store.Count));
        Assert.Matches("cannot serve If-None-Match .* cassandra.atomic_keys", answer.Text);
        await Eventually.TrueAsync(() => server.Log.Contains("If-None-Match"), "the refusal in the log");
    }

    [Theory]
    [InlineData("POST", "If-Match: *")]
    [InlineData("DELETE", "If-Match: *")]
    [InlineData("DELETE", "If-None-Match: *")]
    public async Task A_storage_that_fails_is_no_failed_condition(string method, string header)
    {
        await using var server = await TestServer.StartAsync();
        server.Store.Intercept = _ => new(WriteResult.Unavailable("away"));

        Expect.Problem(await server.SendAsync(method, Target, [1], header), 503, Target);
    }
}
