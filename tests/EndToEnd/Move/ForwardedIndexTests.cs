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
            .. Enumerable.Range(0, 50).Select(login => $"EVAL redis.call('HSET','h',{login},1)redis.call('ZADD','z',1,{login})redis.call('EXPIRE','z',500) 2 h z"),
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
}
