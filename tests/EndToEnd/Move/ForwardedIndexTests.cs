using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Move;

/// <summary>Large collections before the cutover.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ForwardedIndexTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private RealRedis _redis = null!;

    public async ValueTask InitializeAsync() => _redis = await RealRedis.StartAsync();

    public ValueTask DisposeAsync()
    {
        _redis.Dispose();
        _folder.Dispose();
        return default;
    }

    [Fact]
    public async Task Direct_renewals_repeat_no_edit_and_are_not_undone()
    {
        await new IndexedSite(1_100, 8).FillAsync(_redis.Address);
        await using var holdfast = await Moves.StartEmbeddedAsync(_folder, _redis.Address);
        await using var direct = await RedisSocket.ConnectAsync(_redis.Address);
        var editing = holdfast.Redis!.AskAsync([
            .. Enumerable
                .Range(0, 50)
                .Select(login =>
                    $"EVAL redis.call('HSET','h',{login},1)redis.call('ZADD','z',1,{login})redis.call('EXPIRE','z',500) 2 h z"
                ),
        ]);
        for (var expiry = 9_000_000_000; !editing.IsCompleted; expiry++)
        {
            await direct.AskAsync("EXPIREAT", "h", $"{expiry}");
            await direct.AskAsync("EXPIREAT", "z", $"{expiry}");
            Assert.Equal($":{expiry}\r\n", await direct.AskAsync("EXPIRETIME", "h"));
        }

        Assert.Equal(Moves.Null, await editing);
        Assert.Contains("cmdstat_zscore:calls=100,", await direct.AskAsync("INFO", "commandstats")); // a read and its check
        await holdfast.Redis!.AskAsync("MULTI", "ZADD z 1 last", "PERSIST z", "SADD s last", "EXPIREAT s 9000000000", "EXEC");
        Assert.Equal(-1, await _redis.Address.AskNumberAsync("TTL z"));
        Assert.Equal(9_000_000_000, await _redis.Address.AskNumberAsync("EXPIRETIME s"));
    }

    [Fact]
    public async Task A_watch_notices_one_changed_item_beyond_8_MiB()
    {
        await new IndexedSite(1_600, 5_500).FillAsync(_redis.Address);
        await _redis.Address.AskAsync("HSET h a 1", "SADD s a", "ZADD z 9000 a");
        await using var holdfast = await Moves.StartEmbeddedAsync(_folder, _redis.Address);
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        string[] write = ["SET", "done", "1"];
        foreach (var edits in new[] { "HSET h a 2", "SREM s a,SADD s b", "ZADD z 9001 a", "LSET l -1 a" })
        {
            Assert.Equal(Moves.Ok, await client.AskAsync("WATCH", edits.Split(' ')[1]));
            Assert.Equal("*1\r\n+OK\r\n", await IndexedSite.RunAsync(client, [write]));
            await client.AskAsync("WATCH", edits.Split(' ')[1]);
            await _redis.Address.AskAsync(edits.Split(','));
            Assert.Equal("*-1\r\n", await IndexedSite.RunAsync(client, [write]));
        }
    }

    [Fact]
    public async Task A_watch_that_would_block_the_old_store_is_refused()
    {
        await _redis.Address.AskAsync($"RPUSH l {string.Join(' ', Enumerable.Repeat(new string('x', 10_000), 2_200))}");
        await using var holdfast = await Moves.StartEmbeddedAsync(_folder, _redis.Address);

        Assert.Contains("WATCH takes no collection of more than", await holdfast.Redis!.AskAsync("WATCH l"));
    }

    [Fact]
    public async Task Missing_rights_for_items_are_named_and_collections_move_whole()
    {
        IndexedSite site = new(1_100, 8);
        await site.FillAsync(_redis.Address);
        await _redis.Address.AskAsync("ACL SETUSER mover on >secret ~* &* +@all -hscan -srandmember -zrank -lset -unlink");
        var url = $"redis://mover:secret@{_redis.Address.Authority}";
        const string Finding = "The old store forbids HSCAN, SRANDMEMBER, ZRANK, LSET.";

        Assert.Contains($"note: {Finding}", (await Moves.CheckAsync(url)).Output);
        Assert.Contains(
            $"would not work: {Finding}",
            (await Moves.CheckAsync(url, ("HOLDFAST__LIMITS__MAX_VALUE_BYTES", "2000"))).Output
        );

        url = $"redis://mover:@{_redis.Address.Authority}";
        var password = ("HOLDFAST__MOVE__PASSWORD_FILE", _folder.Write("password", "secret"));
        await using var holdfast = await Moves.StartEmbeddedAsync(_folder, url, password);
        Assert.Equal(
            7,
            await holdfast.Redis!.AskNumberAsync("HSCAN h 0", "SRANDMEMBER s", "LSET l 0 00000000", "ZRANK z 00000007")
        );
        await holdfast.FinishAsync();
        await site.CheckAsync(holdfast.Redis!);
        Assert.Contains("LSET, UNLINK", await holdfast.MoveAsync(1, "out", url));
    }

    [Fact]
    public async Task The_wait_for_an_index_is_announced_before_each_cutover()
    {
        const string Warning = "A collection has 50,000 items";
        await _redis.Address.AskAsync($"RPUSH l {string.Join(' ', Enumerable.Range(0, 50_000))}");
        Assert.Contains(Warning, (await Moves.CheckAsync($"redis://{_redis.Address.Authority}")).Output);
        await using var holdfast = await Moves.StartEmbeddedAsync(_folder, _redis.Address, MovesOut.Listing(_folder));
        await holdfast.Redis!.AskAsync("LLEN l");

        Assert.Contains(Warning, await holdfast.MoveAsync(0, "status"));
        await Eventually.TrueAsync(() => holdfast.Output.Contains(Warning, StringComparison.Ordinal), "the log");
        Assert.DoesNotContain(Warning, await holdfast.FinishAsync());

        using var target = await RealRedis.StartAsync();
        await holdfast.MoveOutAsync(target);
        await target.Address.UntilReplyAsync(":1\r\n", "EXISTS l");
        await Eventually.TrueAsync(() => holdfast.Output.Split(Warning).Length > 2, "the second line in the log");
        Assert.Contains(Warning, await holdfast.MoveAsync(0, "status"));
        Assert.DoesNotContain(Warning, await holdfast.FinishAsync());
    }
}
