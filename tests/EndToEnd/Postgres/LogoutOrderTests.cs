using Holdfast.Acceptance.Redis;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Pages use one instance, and logouts another.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class LogoutOrderTests
{
    [Fact]
    public async Task Writes_behind_a_waiting_read_undo_no_logout_and_later_writes_are_stored()
    {
        await using RealPostgres postgres = await RealPostgres.StartPrimaryAsync();
        string url = RealPostgres.UrlOf(postgres.Address);
        (string, string)[] settings = [Waits.Longest, ("HOLDFAST__POSTGRES__TIMEOUT", "1s")];
        await using HoldfastProcess one = await HoldfastProcess.StartOnPostgresAsync(url, settings);
        await using HoldfastProcess other = await HoldfastProcess.StartOnPostgresAsync(url, settings);
        await using RedisSocket page = await RedisSocket.ConnectAsync(one.Redis!);
        await using RedisSocket logout = await RedisSocket.ConnectAsync(other.Redis!);
        for (int round = 0; round < 50; round++)
        {
            Assert.Equal(round == 0 ? ":0\r\n" : ":1\r\n", await logout.AskAsync("DEL", "s"));
            Assert.Equal("+OK\r\n", await page.AskAsync("SET", "s", "in"));
        }

        postgres.Freeze();
        await page.SendAsync(RedisSocket.Encode("GET", "x"));
        await one.UntilWaitingAsync(1);
        await page.SendAsync(RedisSocket.Encode("SET", "s", "late"));

        // This read waits only after the instance has run for another second, and so has noted the write's arrival.
        await using RedisSocket reader = await RedisSocket.ConnectAsync(one.Redis!);
        await reader.SendAsync(RedisSocket.Encode("GET", "x"));
        await one.UntilWaitingAsync(2);
        one.Signal(19); // SIGSTOP
        postgres.Wake();
        string deleted = await logout.AskAsync("DEL", "s");
        one.Signal(18); // SIGCONT

        Assert.Equal((":1\r\n", "$-1\r\n", "+OK\r\n"), (deleted, await page.ReadReplyAsync(), await page.ReadReplyAsync()));
        Assert.Equal(":0\r\n", await logout.AskAsync("DBSIZE"));
    }
}
