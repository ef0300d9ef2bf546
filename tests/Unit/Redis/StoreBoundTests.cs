using Xunit;

namespace Holdfast.Tests.Redis;

public sealed class StoreBoundTests
{
    private const long Bound = 64 << 20;

    [Fact]
    public async Task Bots_reach_the_bound_while_users_stay_logged_in_and_writes_resume_by_themselves()
    {
        var folder = "";
        await using var server = await EmbeddedServer.StartAsync(options =>
            (folder, options.Storage.Embedded.MaxBytes) = (options.Storage.Embedded.Path, Bound)
        );
        await using var client = await server.ConnectAsync();
        await client.PipelineAsync("SET stays in", "SET leaves in");

        // Near the bound, the bots go on slowly. So a fast machine cannot write much more before the next check.
        var (value, bots) = (new string('v', 64 << 10), 0);
        while ((long)bots * value.Length < Bound * 3 / 4)
        {
            Assert.Equal("+OK\r\n", await client.AskAsync("SET", $"bot:{bots++}", value));
        }

        await Eventually.TrueAsync(
            async () => (await client.AskAsync("SET", $"bot:{bots++}", value)).StartsWith("-OOM", StringComparison.Ordinal),
            "the bound"
        );

        Assert.InRange(
            new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length),
            Bound / 2,
            Bound * 3 / 2
        );
        Assert.Equal("$2\r\nin\r\n", await client.AskAsync("GET", "stays"));
        Assert.StartsWith("-OOM", await client.AskAsync("SETEX", "login", "1440", "in"));
        Assert.Equal("+OK\r\n", await client.AskAsync("SET", "stays_LOCK", "host|17", "NX", "PX", "30000"));
        Assert.Equal("+OK\r\n", await client.AskAsync("SETEX", "stays", "1440", "in, with a cart"));
        Assert.Equal(":1\r\n", await client.AskAsync("EXPIRE", "stays", "2880"));
        Assert.Contains("existing sessions are served", await server.ReadStatusAsync());
        Assert.Equal(":1\r\n", await client.AskAsync("DEL", "leaves"));
        Assert.Contains("storage.embedded.max_bytes", await server.ReadStatusAsync());
        Assert.Matches($@"holdfast_embedded_disk_size_bytes\S* {Bound}\n", await server.AdminAsync("/metrics"));

        await client.AskAsync(["DEL", .. Enumerable.Range(0, bots).Select(bot => $"bot:{bot}")]);
        await Eventually.TrueAsync(async () => await client.AskAsync("SET", "new", "in") == "+OK\r\n", "a new login");
    }

    [Fact]
    public async Task Keys_that_keep_growing_stop_at_a_quarter_above_the_bound()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Storage.Embedded.MaxBytes = Bound);
        await using var client = await server.ConnectAsync();
        await client.AskAsync(["MSET", .. Enumerable.Range(0, 10_000).SelectMany(bot => new[] { $"bot:{bot}", "" })]);

        var (value, grown) = (new string('v', 64 << 10), 0);
        while ((long)grown * value.Length < Bound)
        {
            Assert.Equal("+OK\r\n", await client.AskAsync("SET", $"bot:{grown++}", value));
        }

        await Eventually.TrueAsync(
            async () => (await client.AskAsync("SET", $"bot:{grown++}", value)).StartsWith("-OOM", StringComparison.Ordinal),
            "a refusal"
        );

        Assert.InRange((long)grown * value.Length, Bound, Bound * 3 / 2);
        Assert.Contains("but not written", await server.ReadStatusAsync());
        await Eventually.TrueAsync(() => server.Log.Contains("active users expire"), "the line in the log");
    }
}
