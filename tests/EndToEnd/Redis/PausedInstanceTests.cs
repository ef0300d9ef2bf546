using System.Net.Sockets;
using System.Text;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Redis;

/// <summary>Saves wait in the kernel of a stopped instance, while another instance logs their users out.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class PausedInstanceTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [Fact]
    public async Task A_save_that_has_waited_in_the_kernel_does_not_undo_a_logout()
    {
        var (url, _) = await postgres.NewSchemaAsync();
        await using var paused = await HoldfastProcess.StartOnPostgresAsync(
            url,
            HoldfastProcess.LongPostgresTimeout,
            HoldfastProcess.LongDeadline
        );
        await using var other = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);
        await using var page = await RedisSocket.ConnectAsync(paused.Redis!);
        await using var logout = await RedisSocket.ConnectAsync(other.Redis!);
        using TcpClient http = new();
        await http.ConnectAsync(paused.Sessions.Host, paused.Sessions.Port);
        using StreamReader responses = new(http.GetStream());
        await PostAsync();
        Assert.Equal(("201", "+OK\r\n"), (await ReadStatusAsync(), await page.AskAsync("SET", "s", "in")));

        paused.Signal(HoldfastProcess.SigStop);
        await page.SendAsync(RedisSocket.Encode("SETEX", "s", "600", "late"));
        await PostAsync();
        await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System);
        var deleted = await logout.AskAsync("DEL", "s", "h");
        await page.SendAsync(RedisSocket.Encode("GET", "y"));
        paused.Signal(HoldfastProcess.SigCont);

        Assert.Matches(@"^(-ERR the write was held up|\+OK)", await page.ReadReplyAsync());
        Assert.Matches("^(201|409)$", await ReadStatusAsync());
        Assert.Equal((":2\r\n", ":0\r\n"), (deleted, await logout.AskAsync("EXISTS", "s", "h")));

        ValueTask PostAsync() =>
            http.GetStream()
                .WriteAsync(
                    Encoding.ASCII.GetBytes(
                        $"POST {paused.Sessions.AbsolutePath}h HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\nx"
                    )
                );

        async Task<string> ReadStatusAsync()
        {
            var status = (await responses.ReadLineAsync())!.Split(' ')[1];
            while (await responses.ReadLineAsync() is not (null or "")) { }

            return status;
        }
    }
}
