using Holdfast.Tests.Http;
using Holdfast.Tests.Redis;
using Xunit;

namespace Holdfast.Tests.Move;

public sealed class MoveLoopTests
{
    [Fact]
    public async Task Without_a_move_only_its_watch_runs()
    {
        string[] ofMoves = ["move", "copy", "old primary", "mirror", "paged mirror", "sweep", "new primary", "new bus"];
        await using var instance = await EmbeddedServer.StartAsync();

        var metrics = (await RawClient.SendOnceAsync(instance.Server.AdminAddress!, "GET", "/metrics")).Text;

        Assert.Equal("move", Assert.Single(ofMoves, loop => metrics.Contains($"loop=\"{loop}\"", StringComparison.Ordinal)));
    }
}
