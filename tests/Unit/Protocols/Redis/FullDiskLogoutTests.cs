using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>A real embedded store that is filled, and then restarted with less than its <c>min_free_bytes</c>.</summary>
public sealed class FullDiskLogoutTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(20, true)]
    [InlineData(5_000, true)]
    [InlineData(5_000, false)] // as 0.4 wrote it
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Each_command_that_only_removes_works(int count, bool hasPages)
    {
        await FillAsync(count, hasPages);
        string[] removals =
        [
            "HDEL h 1",
            "SREM s 1",
            "SPOP s",
            "LREM l 0 1",
            "LTRIM l 1 -1",
            "LPOP l",
            "RPOP l",
            "LMPOP 1 l LEFT",
            "ZREM z 1",
            "ZREMRANGEBYSCORE z 2 2",
            "ZREMRANGEBYRANK z 0 0",
            "ZPOPMIN z",
            "ZPOPMAX z",
            "ZMPOP 1 z MIN",
        ];
        string[] additions = ["HSET h new 1", "SADD s new", "RPUSH l new", "ZADD z 1 new", "LMOVE l other LEFT LEFT"];

        await using (var full = await StartAsync(isFull: true))
        {
            await using var client = await full.ConnectAsync();
            foreach (var command in removals.Concat(additions))
            {
                var reply = await client.AskAsync(command.Split(' '));
                Assert.Matches(additions.Contains(command) ? "^-OOM" : "^[^-]", $"{reply} for {command}");
            }
        }

        Assert.Equal(
            [$":{count - 1}", $":{count - 2}", $":{count - 5}", $":{count - 6}"],
            await RunAsync(isFull: false, "HLEN h", "SCARD s", "LLEN l", "ZCARD z")
        );
    }

    [Theory]
    [InlineData("MULTI|DEL session|ZREM z 7|HDEL h 7|EXEC")]
    [InlineData("MULTI|DEL session|ZREM z 7|EXPIRE z 6000|EXEC")]
    [InlineData("MULTI|DEL session|ZREMRANGEBYRANK z 3 -1|EXEC")]
    [InlineData("EVAL redis.call('DEL',KEYS[1]);redis.call('ZREM',KEYS[2],'7') 2 session z")]
    [InlineData("ZADD z 1 new|DEL session|ZREM z 7|SET other v")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_logout_with_an_index_works_and_stays_final(string logout)
    {
        await FillAsync(5_000, hasPages: true);

        await RunAsync(isFull: true, logout.Split('|'));

        Assert.Equal(
            ["$-1", "$-1", "+OK", "$-1"],
            await RunAsync(isFull: false, "ZSCORE z 7", "ZSCORE z new", "SET session late", "GET session")
        );
    }

    [Fact]
    public async Task A_transaction_that_also_adds_is_refused_whole()
    {
        await FillAsync(20, hasPages: true);

        var replies = await RunAsync(isFull: true, "MULTI", "ZADD z 1 new", "ZREM z 7 8", "EXEC", "ZCARD z");

        Assert.Equal(("-OOM", ":20"), (replies[^2][..4], replies[^1]));
    }

    private async Task FillAsync(int count, bool hasPages)
    {
        var numbers = Enumerable.Range(0, count);
        var (items, pairs) = (string.Join(' ', numbers), string.Join(' ', numbers.Select(number => $"{number} {number}")));
        await using var server = await StartAsync(isFull: false, hasPages);
        await using var client = await server.ConnectAsync();
        await client.PipelineAsync("SET session v", $"HSET h {pairs}", $"SADD s {items}", $"RPUSH l {items}", $"ZADD z {pairs}");
    }

    private async Task<string[]> RunAsync(bool isFull, params string[] commands)
    {
        await using var server = await StartAsync(isFull);
        await using var client = await server.ConnectAsync();
        return [.. await client.PipelineAsync(commands)];
    }

    private Task<EmbeddedServer> StartAsync(bool isFull, bool hasPages = true) =>
        EmbeddedServer.StartAsync(options =>
        {
            options.Storage.Embedded.Path = _folder.Combine("data");
            options.Storage.Embedded.MinFreeBytes = isFull ? 1L << 50 : 0;
            options.Redis.PageBytes = hasPages ? options.Redis.PageBytes : 0;
            (options.FinalLogout.Time, options.FinalLogout.Prefixes) = (TimeSpan.FromHours(1), ["session"]);
        });
}
