using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Pages;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>What clients and the store see of collections that lie in pages.</summary>
public sealed class LargeCollectionTests
{
    private const int Mebibyte = 1024 * 1024;

    private readonly StoreRecorder _recorder = new();
    private readonly List<Change> _committed = [];

    public LargeCollectionTests() =>
        _recorder.BeforeCommit = changes =>
        {
            _committed.AddRange(changes.Select(change => change with { Value = new(change.Value.ToArray()) }));
            return Task.FromResult(WriteResult.Ok);
        };

    [Theory]
    [InlineData("HSET", "# v", "HSET k new v,HDEL k new")]
    [InlineData("SADD", "#", "SADD k new,SPOP k,RENAME k other,EXPIRE other 36000,DEL other")]
    [InlineData("ZADD", "1 #", "ZADD k 2 new,ZPOPMIN k,ZREMRANGEBYRANK k 5 5")]
    [InlineData("RPUSH", "#", "LPUSH k new,RPOP k,LSET k 2000 new,LTRIM k 1 -1")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task An_edit_writes_a_few_pages_and_no_item_in_the_clear(string add, string item, string edits)
    {
        await using var server = await StartAsync();
        await using var client = await server.ConnectAsync();
        await FillAsync(client, add, item, count: 10_000);

        foreach (var edit in edits.Split(','))
        {
            _committed.Clear();
            Assert.DoesNotMatch("^-", await client.AskAsync(edit.Split(' ')));
            Assert.InRange(_committed.Sum(change => change.Value.Length), 0, 32 * 1024);
            Assert.DoesNotContain(_committed, change =>
                !change.EntryKind.IsPaged() && Encoding.Latin1.GetString(change.Value).Contains("item-")
            );
        }
    }

    [Theory]
    [InlineData("HSET", "# v", "HSCAN")]
    [InlineData("SADD", "#", "SSCAN")]
    [InlineData("ZADD", "1 #", "ZSCAN")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_scan_returns_pages_with_each_item_once(string add, string item, string scan)
    {
        await using var server = await StartAsync();
        await using var client = await server.ConnectAsync();
        await FillAsync(client, add, item, count: 1000);

        (List<string> found, var cursor, var pages) = ([], "0", 0);
        do
        {
            var reply = (await client.TellAsync($"{scan} k {cursor} COUNT 50")).Split(' ');
            (cursor, pages) = (reply[0], pages + 1);
            found.AddRange(reply.Where(word => word.StartsWith("item-", StringComparison.Ordinal)));
        } while (cursor != "0");

        Assert.Equal(Enumerable.Range(0, 1000).Select(NameOf), found.Order(StringComparer.Ordinal));
        Assert.Equal(20, pages);
    }

    [Fact]
    public async Task A_command_that_needs_too_many_items_is_refused_but_one_that_needs_few_is_served()
    {
        await using var server = await StartAsync(options => options.Limits.MaxBufferedBytes = 2 * Mebibyte);
        await using var client = await server.ConnectAsync();
        for (var item = 0; item < 40; item++)
        {
            Assert.Equal(":1\r\n", await client.AskAsync("SADD", "k", $"{item}".PadLeft(60_000)));
        }

        Assert.All(await client.PipelineAsync("SMEMBERS k", "SUNIONSTORE all k", "COPY k all"), reply =>
            Assert.Matches("^-OOM .*limits.max_buffered_bytes.*use a scan", reply)
        );
        Assert.Equal(
            [":1", ":2", ":1", ":1", ":41"],
            await client.PipelineAsync("SADD k a", "SADD few a b", "SINTERCARD 2 k few", "SDIFFSTORE rest few k", "SCARD k")
        );
    }

    [Theory]
    [InlineData(true, 4L << 30, "^:2")]
    [InlineData(true, Mebibyte, @"^-ERR the value is longer than limits.max_value_bytes \(\d+\)\r")]
    [InlineData(true, Mebibyte + 1, "^-ERR a collection may have at most")]
    [InlineData(false, 4L << 30, "^-ERR .*limits.max_value_bytes.*redis.page_bytes is 0")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_limit_of_a_value_is_that_of_an_item_unless_the_operator_says_otherwise(
        bool hasPages,
        long collectionBytes,
        string reply
    )
    {
        await using var server = await StartAsync(options =>
        {
            (options.Redis.MaxValueBytes, options.Redis.MaxCollectionBytes) = (Mebibyte, collectionBytes);
            options.Redis.PageBytes = hasPages ? options.Redis.PageBytes : 0;
        });
        await using var client = await server.ConnectAsync();
        string item = new('x', 600_000);
        await client.AskAsync("RPUSH", "k", item);

        Assert.Matches(reply, await client.AskAsync("RPUSH", "k", item));
        Assert.StartsWith(
            "-ERR the value is longer",
            await client.AskAsync("EVAL", "redis.call('RPUSH', 'k', ARGV[1] .. ARGV[1])", "0", item)
        );
    }

    [Fact]
    public async Task A_store_without_pages_keeps_the_limit_and_says_why()
    {
        _recorder.HasPages = false;
        await using var server = await StartAsync(options => options.Redis.MaxValueBytes = Mebibyte);
        await using var client = await server.ConnectAsync();
        string item = new('x', 600_000);
        await client.AskAsync("RPUSH", "k", item);

        Assert.Contains("this storage keeps a collection in one entry", await client.AskAsync("RPUSH", "k", item));
        Assert.Equal(":1\r\n", await client.AskAsync("LLEN", "k"));
    }

    [Fact]
    public async Task A_collection_that_has_shrunk_is_one_entry_again_and_keeps_its_expiry()
    {
        await using var server = await StartAsync();
        await using var client = await server.ConnectAsync();
        await FillAsync(client, "ZADD", "1 #", count: 1000);
        Assert.Equal(EntryKind.PagedSortedSet, _committed[0].EntryKind);
        Assert.Equal([":1", "+zset"], await client.PipelineAsync("EXPIREAT k 4000000000", "TYPE k"));
        Assert.Equal("0 k", await client.TellAsync("SCAN 0 TYPE zset"));
        _committed.Clear();

        Assert.Equal([":999", ":4000000000"], await client.PipelineAsync("ZREMRANGEBYRANK k 0 -2", "EXPIRETIME k"));

        Assert.Equal(EntryKind.SortedSet, _committed[0].EntryKind);
        Assert.Equal($"{NameOf(999)} 1", await client.TellAsync("ZRANGE k 0 -1 WITHSCORES"));
    }

    [Fact]
    public async Task A_read_whose_pages_have_changed_since_its_root_runs_again()
    {
        await using var server = await StartAsync();
        await using var reader = await server.ConnectAsync();
        await using var writer = await server.ConnectAsync();
        await FillAsync(writer, "RPUSH", "#", count: 1000);
        _recorder.AfterRead = () =>
        {
            _recorder.AfterRead = () => Task.CompletedTask;
            return writer.AskAsync("LPOP", "k");
        };

        Assert.Equal(
            ["+OK", "+QUEUED", "+QUEUED", $"*2\r\n:999\r\n$36\r\n{NameOf(1)}"],
            await reader.PipelineAsync("MULTI", "LLEN k", "LINDEX k 0", "EXEC")
        );
    }

    [Fact]
    public async Task A_lost_page_is_an_error_and_a_delete_is_the_remedy()
    {
        await using var server = await StartAsync();
        await using var client = await server.ConnectAsync();
        await client.AskAsync("HSET", "k", "a", new string('x', 100_000), "b", new string('x', 100_000)); // too large for the cache
        var collection = BitConverter.ToInt64(_committed[0].Value.FirstSpan);

        await _recorder.Store.CommitAsync(new Change[] { new(ChangeKind.Delete, PageKeys.Page(collection, 1)) }, default);

        Assert.StartsWith("-LOADING a stored entry is damaged", await client.AskAsync("HMGET", "k", "a", "b"));
        Assert.Equal(":1\r\n", await client.AskAsync("DEL", "k"));
    }

    [Theory]
    [InlineData("SADD")]
    [InlineData("EXPIRE")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_write_waits_for_the_lease_of_another_instance_but_a_read_does_not(string write)
    {
        await using var server = await StartAsync();
        await using var reader = await server.ConnectAsync();
        await using var writer = await server.ConnectAsync();
        await FillAsync(writer, "SADD", "#", count: 1000);
        var lease = PageKeys.Lease(BitConverter.ToInt64(_committed[0].Value.FirstSpan));
        await _recorder.Store.CommitAsync(new Change[] { new(ChangeKind.Put, lease) }, default);
        _recorder.TakeCalls();

        var (adding, commits) = (writer.AskAsync(write, "k", "36000"), 0);
        await Eventually.TrueAsync(
            () => (commits += _recorder.TakeCalls().Count(call => call == "commit k")) >= 2,
            "two conflicts"
        );
        Assert.Equal(":1000\r\n", await reader.AskAsync("SCARD", "k"));
        await _recorder.Store.CommitAsync(new Change[] { new(ChangeKind.Delete, lease) }, default);

        Assert.Equal(":1\r\n", await adding);
        Assert.Equal(StoreStatus.NotFound, (await _recorder.Store.ReadAsync(lease, default)).Status);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_final_logout_drops_a_large_collection_with_its_pages()
    {
        await using var server = await StartAsync(options =>
            (options.FinalLogout.Time, options.FinalLogout.Prefixes) = (TimeSpan.FromHours(1), ["k"])
        );
        await using var client = await server.ConnectAsync();
        await FillAsync(client, "HSET", "# v", count: 1000);
        await client.AskAsync("DEL", "k");

        await FillAsync(client, "HSET", "# v", count: 1000);

        Assert.Equal(":0\r\n", await client.AskAsync("HLEN", "k"));
        Assert.InRange((await _recorder.Store.Capabilities.PageOwners!.ListAsync(0, default)).Collections.Count, 0, 1);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_size_of_the_sessions_includes_the_pages_of_a_collection_that_has_shrunk()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        await FillAsync(client, "RPUSH", "#", count: 10_000);

        await client.TellAsync("LTRIM k 0 4999");

        await Eventually.TrueAsync(
            async () =>
                (long?)JsonNode.Parse(await server.ReadStatusAsync())!["sessions"]!["bytes"] is > 5000 * 36 and < 5000 * 50,
            "the size of 5,000 items"
        );
    }

    private static string NameOf(int item) => $"item-{item:D31}";

    /// <param name="item">Its arguments, with # for its name.</param>
    private static async Task FillAsync(RedisSocket client, string add, string item, int count) =>
        Assert.Equal(
            $":{count}\r\n",
            await client.AskAsync([
                add,
                "k",
                .. Enumerable.Range(0, count).SelectMany(number => item.Replace("#", NameOf(number)).Split(' ')),
            ])
        );

    private Task<EmbeddedServer> StartAsync(Action<Holdfast.Configuration.HoldfastOptions>? change = null) =>
        EmbeddedServer.StartAsync(change, recorder: _recorder);
}
