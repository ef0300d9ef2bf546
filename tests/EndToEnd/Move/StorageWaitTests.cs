using Holdfast.Acceptance.Programs;
using Holdfast.Acceptance.Redis;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Move;

/// <summary>The old store is away for longer than <c>move.timeout</c>.</summary>
public sealed class StorageWaitTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Commands_wait_for_the_old_store_but_not_those_of_a_client_that_has_closed()
    {
        await using KillableRedis redis = new();
        await redis.StartAsync();
        await redis.Address.AskAsync("SET session in");
        using TemporaryFolder folder = new();
        await using var holdfast = await HoldfastProcess.StartAsync(
            folder.Combine("data"),
            environment:
            [
                ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
                ("HOLDFAST__MOVE__FROM", $"redis://{redis.Address.Authority}"),
                ("HOLDFAST__MOVE__TIMEOUT", "1s"),
                Waits.Longest,
            ]
        );
        await redis.KillAsync();

        Task<string>[] replies = [holdfast.Redis!.AskAsync("GET session"), holdfast.Redis!.AskAsync("INCR n")];
        await holdfast.UntilWaitingAsync(2);
        replies = [.. replies, holdfast.Redis!.AskAsync("SET other v")];
        await holdfast.UntilWaitingAsync(3);
        await using var gone = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await gone.SendAsync(RedisSocket.Encode("SET", "session", "stale"));
        gone.FinishSending();
        Assert.StartsWith("-LOADING ", await gone.ReadReplyAsync());
        await redis.StartAsync();

        Assert.Equal([Bulk("in"), ":1\r\n", Ok], await Task.WhenAll(replies));
        Assert.Equal($"*3\r\n{Bulk("in")}{Bulk("1")}{Bulk("v")}", await redis.Address.AskAsync("MGET session n other"));
    }
}
