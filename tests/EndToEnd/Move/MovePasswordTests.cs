using System.Text;
using Holdfast.Acceptance.Redis.Comparison;
using Holdfast.Engines.Embedded;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;
using static Holdfast.Acceptance.Move.MovesOut;

namespace Holdfast.Acceptance.Move;

/// <summary>What the data folder and a backup tell of the password of a move.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class MovePasswordTests
{
    private const string Password = "secret-of-redis";

    [Fact]
    public async Task No_password_is_stored_because_a_move_out_refuses_one_in_its_URL()
    {
        using TemporaryFolder folder = new();
        using var old = await RealRedis.StartAsync();
        using var next = await RealRedis.StartAsync();
        await old.Address.AskAsync("SET ada in", $"CONFIG SET requirepass {Password}");
        await next.Address.AskAsync($"CONFIG SET requirepass {Password}");
        (string, string)[] settings =
        [
            Listing(folder),
            HoldfastProcess.LongMoveTimeout,
            ("HOLDFAST__MOVE__PASSWORD_FILE", folder.Write("password", Password)),
        ];
        var login = $":{Password}@";
        await using (var arriving = await StartEmbeddedAsync(folder, $"redis://{login}{old.Address.Authority}", settings))
        {
            await arriving.FinishAsync();
        }

        Assert.False(await HasPasswordAsync(folder.Combine("data"), old));
        await using (var leaving = await StartEmbeddedAsync(folder, from: null, settings))
        {
            var refusal = await leaving.MoveAsync(78, "out", $"redis://{login}{next.Address.Authority}");
            Assert.Contains("move.password_file", refusal);
            Assert.DoesNotContain(Password, refusal);
            await leaving.MoveOutAsync(next);
            Assert.DoesNotContain("move: has no effect", leaving.Output);
            await next.Address.UntilReplyAsync(Bulk("in"), $"AUTH {Password}", "GET ada");
            Assert.Equal(0, (await leaving.RunAsync("backup", folder.Combine("backup"))).ExitCode);
        }

        var (exitCode, _, error) = await Testing.HoldfastProcess.RunAsync(
            folder.Path,
            ["restore", "backup", "--data", "restored"]
        );
        Assert.True(exitCode == 0, error);
        Assert.False(await HasPasswordAsync(folder.Combine("data"), next));
        Assert.False(await HasPasswordAsync(folder.Combine("restored"), next));
    }

    /// <summary>The state of the move is encrypted, but its key is no secret.</summary>
    private static async Task<bool> HasPasswordAsync(string data, RealRedis named)
    {
        var files = Directory.GetFiles(data, "*", SearchOption.AllDirectories);
        Assert.All(files, file => Assert.Equal(-1, File.ReadAllBytes(file).AsSpan().IndexOf(Encoding.UTF8.GetBytes(Password))));
        await using var store = EmbeddedSessionStore.Open(
            new() { Path = data },
            TimeProvider.System,
            NullLogger<EmbeddedSessionStore>.Instance
        );
        var read = await ((IEntryStore)store).ReadAsync(new SessionKey("\0holdfast-move"u8.ToArray()), default);
        using var value = read.Entry!.Value.Value;
        var state = Encoding.UTF8.GetString(value.ToMemory().Span);
        Assert.Contains(named.Address.Authority, state);
        return state.Contains(Password, StringComparison.Ordinal);
    }
}
