using Holdfast.Acceptance.Redis;
using Xunit;

namespace Holdfast.Acceptance.Proxying;

[Trait(TestRun.Trait, TestRun.Long)]
public sealed class FrozenProxyTests
{
    [Fact]
    public async Task A_logout_drops_only_the_writes_that_lay_in_the_sockets_of_a_frozen_proxy_before_it()
    {
        using TemporaryFolder folder = new();
        (string, string)[] environment = [("HOLDFAST__REDIS__LISTEN_PORT", "0"), Waits.Longest];
        await using var instance = await HoldfastProcess.StartAsync(folder.Combine("data"), environment: environment);
        await using var proxy = await ProxyProcess.StartAsync([instance.Redis!], environment);
        await using var logout = await RedisSocket.ConnectAsync(instance.Redis!);
        await using var page = await RedisSocket.ConnectAsync(proxy.Redis);
        Assert.Equal("+OK\r\n", await page.AskAsync("MSET", "early", "in", "late", "in"));
        var aWhile = TimeSpan.FromSeconds(1); // the writes must age, and any longer time would do

        HoldfastProcess.Signal(proxy.Id, HoldfastProcess.SigStop);
        await using var login = await RedisSocket.ConnectAsync(proxy.Redis);
        await page.SendAsync("SET early stale\r\n");
        await Task.Delay(aWhile, TimeProvider.System);
        var deleted = await logout.AskAsync("DEL", "early", "late");
        await login.SendAsync("SET late new\r\n");
        await Task.Delay(aWhile, TimeProvider.System);
        HoldfastProcess.Signal(proxy.Id, HoldfastProcess.SigCont);

        Assert.Equal((":2\r\n", "+OK\r\n", "+OK\r\n"), (deleted, await page.ReadReplyAsync(), await login.ReadReplyAsync()));
        Assert.Equal("*2\r\n$-1\r\n$3\r\nnew\r\n", await logout.AskAsync("MGET", "early", "late"));
    }
}
