using System.Text.RegularExpressions;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;
using static Holdfast.Acceptance.Move.MovesOut;

namespace Holdfast.Acceptance.Move;

/// <summary>A move neither begins nor switches while that would undo logouts or lose writes.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class RefusedMoveTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_leftover_source_brings_no_session_back_into_an_empty_storage(bool isHoldfast)
    {
        using TemporaryFolder ofOld = new();
        using var redis = isHoldfast ? null : await RealRedis.StartAsync();
        await using var earlier = isHoldfast ? await StartEmbeddedAsync(ofOld, from: null) : null;
        var old = earlier?.Redis ?? redis!.Address;
        await old.AskAsync("SET ada in");
        await using (var moved = await StartEmbeddedAsync(_folder, old))
        {
            await moved.RunAsync("move", "finish");
            Assert.Equal(1, await moved.Redis!.AskNumberAsync("DEL ada"));
        }

        var (exitCode, report) = await CheckAsync($"redis://{old.Authority}");
        Assert.Equal(1, exitCode);
        Assert.Contains("would not work: The move would not begin, because an earlier move", report);

        await using var empty = Testing.HoldfastProcess.Start(
            _folder.Path,
            ["serve", "--port", "0", "--redis", "0", "--data", "unmounted", "--from", $"redis://{old.Authority}"],
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0"),
            HoldfastProcess.LongMoveTimeout
        );
        await empty.ServingAsync();

        await Eventually.TrueAsync(() => empty.Output.Contains("an earlier move", StringComparison.Ordinal), "the refusal");
        Assert.StartsWith("-LOADING", await empty.Redis!.AskAsync("GET ada"));

        var marker = Regex.Match(empty.Output, @"delete the key (holdfast:moved:\w+)").Groups[1];
        Assert.Contains(marker.Value, report);
        await old.AskAsync($"DEL {marker}");
        await empty.Redis!.UntilReplyAsync(Bulk("in"), "GET ada");
    }

    [Theory]
    [InlineData("SET bob in EX 5000", false)]
    [InlineData("SETEX bob 5000 in", true)]
    public async Task A_move_in_does_not_switch_while_a_server_writes_to_the_old_store(string write, bool forces)
    {
        using var redis = await RealRedis.StartAsync();
        await using var holdfast = await StartEmbeddedAsync(_folder, redis.Address);

        var finishing = holdfast.MoveAsync(1, "finish");
        while (!finishing.IsCompleted)
        {
            await redis.Address.AskAsync(write);
            await holdfast.Redis!.AskAsync("SET ada in EX 5000");
        }

        Assert.Contains($"still writes to redis://{redis.Address.Authority} ({write.Split(' ')[0]})", await finishing);
        Assert.Equal("*0\r\n", await redis.Address.AskAsync("KEYS holdfast:*"));

        // The writes through Holdfast are no obstacle.
        finishing = holdfast.MoveAsync(0, ["finish", "--wait", "1h", .. forces ? ["--force"] : Array.Empty<string>()]);
        while (!finishing.IsCompleted)
        {
            await holdfast.Redis!.AskAsync("SETEX ada 5000 in", "EXPIRE ada 6000", "INCR n", "HMSET cart a 1", "DEL cart");
        }

        await finishing;
        Assert.Equal(Bulk("in"), await holdfast.Redis!.AskAsync("GET bob"));
    }

    [Fact]
    public async Task A_move_out_does_not_switch_to_a_Redis_that_evicts()
    {
        using var redis = await RealRedis.StartAsync("--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru");
        await using var holdfast = await StartEmbeddedAsync(
            _folder,
            from: null,
            Listing(_folder),
            HoldfastProcess.LongMoveTimeout
        );
        await holdfast.Redis!.AskAsync("SET ada in");
        await holdfast.MoveOutAsync(redis);

        Assert.Contains("nothing was switched, because Redis evicts keys", await holdfast.MoveAsync(1, "finish"));

        await redis.Address.AskAsync("CONFIG SET maxmemory-policy noeviction");
        await holdfast.FinishAsync();
        Assert.Equal(Bulk("in"), await redis.Address.AskAsync("GET ada"));
    }
}
