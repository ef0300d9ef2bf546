using Holdfast.Protocols.Resp.Connections;
using Holdfast.Storage;
using Holdfast.Tests.Configuration;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary><c>redis.idle_timeout</c>.</summary>
public sealed class IdleTimeoutTests
{
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("300")]
    [InlineData("100d")]
    public void The_time_counts_from_the_last_reply(string setting)
    {
        var (timeout, closes) = (Reading.Options($"redis.idle_timeout: {setting}").Redis.IdleTimeout, 0);
        using IdleTimer timer = new(timeout, () => closes++, _time);
        timer.Start();
        _time.Advance(timeout / 2);
        timer.Stop();
        _time.Advance(timeout * 3);
        timer.Start();

        _time.Advance(timeout - TimeSpan.FromSeconds(1));
        Assert.Equal(0, closes);
        _time.Advance(TimeSpan.FromDays(1));
        Assert.Equal(1, closes);
    }

    [Fact]
    public async Task It_spares_subscribers_links_of_proxies_and_commands_that_wait()
    {
        StoreRecorder store = new();
        await using var server = await EmbeddedServer.StartAsync(
            options => options.Redis.IdleTimeout = TimeSpan.FromSeconds(1),
            _time,
            store
        );
        await using var subscriber = await server.Server.RedisAddress!.SubscribeAsync("SUBSCRIBE news");
        await using var link = await server.ConnectAsync();
        await link.TellAsync($"HELLO PROXY {new string('a', 32)}");
        await using var waiting = await server.ConnectAsync();
        TaskCompletionSource arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<WriteResult> storage = new();
        store.BeforeCommit = _ =>
        {
            arrived.TrySetResult();
            return storage.Task;
        };
        var write = waiting.TellAsync("SET k v");
        await arrived.Task.WithinLimitAsync();
        await using var idle = await server.ConnectAsync();
        Assert.Equal("timeout 1", await idle.TellAsync("CONFIG GET timeout"));

        await UntilClosedAsync(idle);

        storage.SetResult(WriteResult.Ok);
        Assert.Equal("+OK", await write);
        Assert.Equal("v", await waiting.TellAsync("GET k"));
        Assert.Equal("v", await link.TellAsync("GET k"));
        Assert.Equal("unsubscribe news :0", await subscriber.TellAsync("UNSUBSCRIBE"));
        await UntilClosedAsync(subscriber);
    }

    private async Task UntilClosedAsync(RedisSocket client)
    {
        var closing = client.IsClosedAsync();
        await Eventually.TrueAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromMilliseconds(250));
                return closing.IsCompleted;
            },
            "the timeout"
        );
        Assert.True(await closing);
    }
}
