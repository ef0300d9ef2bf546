using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Released;

/// <summary>This program finishes a move out that 0.6.0 has begun. <c>Stores/README.md</c> lists the keys.</summary>
public sealed class ReleasedMoveOutTests
{
    [Theory]
    [InlineData("copying")]
    [InlineData("forwarding")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_half_finished_move_ends_with_every_key_in_Redis_and_undoes_no_logout(string phase)
    {
        using TemporaryFolder folder = new();
        StoreFiles.Copy($"move-out-of-0.6.0/{phase}", folder.Path);
        using var redis = await RealRedis.StartAsync("--dir", folder.Path, "--unixsocket", folder.Combine("redis.sock"));
        await using var holdfast = await StartEmbeddedAsync(folder, from: null, HoldfastProcess.LongMoveTimeout);

        // The stored URL names this file in the program's working folder.
        var socket = Path.Combine(Path.GetDirectoryName(holdfast.Configuration)!, "redis.sock");
        File.CreateSymbolicLink(socket, folder.Combine("redis.sock"));
        await holdfast.UntilMoveAsync("left", "1");

        Assert.Equal($"*3\r\n{Bulk("in")}{Bulk("changed")}{Null}", await holdfast.Redis!.AskAsync("MGET idle copied ended"));
        await holdfast.FinishAsync();

        Assert.Equal($"*3\r\n{Bulk("in")}{Bulk("changed")}{Null}", await redis.Address.AskAsync("MGET idle copied ended"));
        Assert.Equal($"*2\r\n{Bulk("1")}{Bulk("2")}", await redis.Address.AskAsync("HMGET hash a b"));
        Assert.Equal(4_102_444_800, await redis.Address.AskNumberAsync("EXPIRETIME expiring"));
        Assert.Equal($"*3\r\n{Bulk("a")}{Bulk("b")}{Bulk("c")}", await redis.Address.AskAsync("SELECT 3", "LRANGE list 0 -1"));
        Assert.Equal("*0\r\n", await redis.Address.AskAsync("KEYS holdfast:*"));
    }
}
