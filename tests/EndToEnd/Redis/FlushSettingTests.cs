using Holdfast.Acceptance.Move;
using Xunit;

namespace Holdfast.Acceptance.Redis;

public sealed class FlushSettingTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_operator_ends_all_sessions_while_clients_may_not_flush()
    {
        using TemporaryFolder folder = new();
        await using var holdfast = await Moves.StartEmbeddedAsync(folder, from: null, ("HOLDFAST__REDIS__ALLOW_FLUSH", "false"));
        Assert.StartsWith("-NOPERM", await holdfast.Redis!.AskAsync("SET alice in", "FLUSHDB"));

        var (exitCode, output) = await holdfast.RunAsync("sessions", "end-all", "--yes");

        Assert.True(exitCode == 0, output);
        Assert.Equal(Moves.Null, await holdfast.Redis!.AskAsync("GET alice"));
    }
}
