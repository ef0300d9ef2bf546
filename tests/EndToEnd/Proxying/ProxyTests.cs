using Holdfast.Acceptance.Programs;
using Holdfast.Acceptance.Redis;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Proxying;

/// <summary>The command <c>holdfast proxy</c> in front of real instances. Simulation has its choices and its repeats.</summary>
public sealed class ProxyTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_real_Redis_is_refused_with_or_without_a_password()
    {
        using var open = await RealRedis.StartAsync();
        using var locked = await RealRedis.StartAsync();
        await locked.UntilAsync("+OK", "CONFIG", "SET", "requirepass", "secret");
        await using var proxy = await ProxyProcess.ListenAsync(
            ["--redis", "0", "--to", $"{open.Address.Authority},{locked.Address.Authority}"],
            ("HOLDFAST__REDIS__STORAGE_WAIT", "0s")
        );

        await Eventually.TrueAsync(
            async () => (await proxy.ReadStatusAsync()).Instances is [{ State: "refused" }, { State: "refused" }],
            "two refused servers"
        );

        await using var client = await RedisSocket.ConnectAsync(proxy.Redis);
        Assert.StartsWith("-LOADING", await client.AskAsync("GET", "a"), StringComparison.Ordinal);
        Assert.All((await proxy.ReadStatusAsync()).Instances, server =>
            Assert.Contains("a real Redis", server.Reason, StringComparison.Ordinal)
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_script_that_a_transaction_has_flushed_is_unknown()
    {
        using TemporaryFolder folder = new();
        await using var holdfast = await HoldfastProcess.StartAsync(
            folder.Combine("data"),
            environment: [("HOLDFAST__REDIS__LISTEN_PORT", "0")]
        );
        await using var proxy = await ProxyProcess.StartAsync([holdfast.Redis!]);
        await using var flushing = await RedisSocket.ConnectAsync(proxy.Redis);
        await using var loading = await RedisSocket.ConnectAsync(proxy.Redis);
        await flushing.PipelineAsync("MULTI", "SCRIPT FLUSH");
        var digest = (await loading.AskAsync("SCRIPT", "LOAD", "return 1")).Split("\r\n")[1];

        await flushing.AskAsync("EXEC");

        Assert.StartsWith("-NOSCRIPT", await loading.AskAsync("EVALSHA", digest, "0"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_connection_its_script_and_its_transaction_survive_a_crash_and_the_status_tells_of_it()
    {
        await using var instance = KillableHoldfast.OnEmbeddedStore();
        await instance.StartAsync();
        await using var proxy = await ProxyProcess.StartAsync([instance.Address], Waits.Longest);
        await using var client = await RedisSocket.ConnectAsync(proxy.Redis);
        var digest = (await client.AskAsync("SCRIPT", "LOAD", "return redis.call('GET', KEYS[1])")).Split("\r\n")[1];
        Assert.Equal(
            ["+OK", "+OK", "+OK", "+QUEUED"],
            await client.PipelineAsync("SELECT 2", "SET secret-key secret-value", "MULTI", $"EVALSHA {digest} 1 secret-key")
        );

        await instance.KillAsync();
        await client.SendAsync(RedisSocket.Encode("EXEC"));
        await Eventually.TrueAsync(async () => (await proxy.ReadStatusAsync()).Counts.WaitingClients == 1, "a waiting client");
        var status = await proxy.RunStatusAsync("--wait", "1s");
        await instance.StartAsync();

        Assert.Equal("*1\r\n$12\r\nsecret-value\r\n", await client.ReadReplyAsync());
        Assert.NotEqual(0, status.ExitCode);
        Assert.Contains("No instance can serve", status.Output, StringComparison.Ordinal);
        Assert.Matches($@"{instance.Address.Authority} +down since .*\n.*Check that it runs", status.Output);
        Assert.DoesNotContain("secret", proxy.Output + status.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_status_finds_a_proxy_by_a_file_that_has_only_its_admin_port()
    {
        using TemporaryFolder folder = new();
        await using var proxy = await ProxyProcess.ListenAsync(["--redis", "0", "--to", $"127.0.0.1:{Ports.Free()}"]);
        var file = folder.Write("proxy.yaml", $"admin.listen_port: {proxy.Admin.Port}");

        var status = await Testing.HoldfastProcess.RunAsync(folder.Path, ["status", "--proxy", "--config", file]);

        Assert.Contains("this proxy", status.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Orderly_restarts_fail_no_counter_and_count_none_twice()
    {
        using TemporaryFolder folder = new();
        Uri address = new($"redis://127.0.0.1:{Ports.Free()}");
        await using var proxy = await ProxyProcess.ListenAsync(["--redis", "0", "--to", address.Authority], Waits.Longest);
        using CancellationTokenSource done = new();
        var counted = 0;
        Task[] clients = [.. Enumerable.Range(0, 8).Select(CountAsync)];

        for (var round = 0; round <= 4; round++)
        {
            await using var instance = await HoldfastProcess.StartAsync(
                folder.Combine("data"),
                environment: [("HOLDFAST__REDIS__LISTEN_PORT", $"{address.Port}"), HoldfastProcess.LongDeadline]
            );
            var goal = Volatile.Read(ref counted) + 500;
            await Eventually.TrueAsync(
                () => Volatile.Read(ref counted) >= goal || clients.Any(client => client.IsCompleted),
                "more counts"
            );
            if (round == 4)
            {
                await done.CancelAsync();
                await Task.WhenAll(clients);
            }

            instance.Signal(HoldfastProcess.SigTerm);
            await instance.WaitForExitAsync();
        }

        async Task CountAsync(int number)
        {
            await using var client = await RedisSocket.ConnectAsync(proxy.Redis);
            for (var count = 0; !done.IsCancellationRequested; count += 3)
            {
                var replies = await client.PipelineAsync(
                    $"INCR c{number}",
                    "MULTI",
                    $"INCR c{number}",
                    "EXEC",
                    $"EVAL return\nredis.call('INCR',KEYS[1]) 1 c{number}"
                );
                Assert.Equal([$":{count + 1}", "+OK", "+QUEUED", $"*1\r\n:{count + 2}", $":{count + 3}"], replies);
                Interlocked.Increment(ref counted);
            }
        }
    }

    [Theory]
    [Trait(TestRun.Trait, TestRun.Long)]
    [InlineData("proxy --redis 6379", "the proxy needs its instances")]
    [InlineData("proxy --to store:6379", "give --redis 6379")]
    [InlineData("proxy --redis 6379 --to 6380", "HOST:PORT")]
    public async Task A_mistake_in_the_command_line_gets_its_remedy(string line, string remedy)
    {
        using TemporaryFolder folder = new();

        var (exitCode, _, error) = await Testing.HoldfastProcess.RunAsync(folder.Path, line.Split(' '));

        Assert.Equal(78, exitCode);
        Assert.Contains(remedy, error, StringComparison.Ordinal);
    }
}
