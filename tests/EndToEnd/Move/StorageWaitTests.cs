using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Programs;
using Holdfast.Acceptance.Redis;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Move;

/// <summary>Commands wait for an old store that is away, but not for a mistake of the operator.</summary>
public sealed class StorageWaitTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task No_command_waits_for_a_missing_privilege(bool ofOldStore)
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync("SET ada in");
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var holdfast = await StartOnPostgresAsync(RealPostgres.UrlOf(postgres.Address), Settings(redis.Address));
        if (ofOldStore)
        {
            await redis.Address.AskAsync("ACL SETUSER default resetkeys ~holdfast:*");
        }
        else
        {
            await holdfast.StallAfterChangeOverAsync(redis);
            await postgres.AskAsync("REVOKE INSERT ON holdfast_entries FROM holdfast");
        }

        Assert.StartsWith("-LOADING storage unavailable for this command", await holdfast.Redis!.AskAsync("GET ada"));
    }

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

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task No_command_waits_for_a_move_that_cannot_begin_and_the_operator_learns_why()
    {
        using var redis = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await using (var earlier = await StartEmbeddedAsync(folder, from: null))
        {
            await earlier.Redis!.AskAsync("SET session in");
        }

        await using var holdfast = Testing.HoldfastProcess.Start(
            folder.Path,
            ["serve", "--port", "0", "--data", folder.Combine("data")],
            [.. Settings(redis.Address), ("HOLDFAST__ADMIN__LISTEN_PORT", "0"), Waits.Longest]
        );
        await holdfast.ServingAsync();

        Assert.StartsWith("-LOADING ", await holdfast.Redis!.AskAsync("GET session"));
        await Eventually.TrueAsync(
            () => holdfast.Error.Contains("Holdfast is not ready: ", StringComparison.Ordinal),
            "the banner"
        );
        await Eventually.TrueAsync(
            () =>
                holdfast.Output.Contains(
                    "The move cannot begin, and all requests fail: a move needs an empty store",
                    StringComparison.Ordinal
                ),
            "the error in the log"
        );
    }
}
