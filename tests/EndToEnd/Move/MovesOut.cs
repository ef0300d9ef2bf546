using System.Text.Json;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Move;

/// <summary>What the tests of moves out do with a running Holdfast.</summary>
internal static class MovesOut
{
    public static Task<RealRedis> StartDurableRedisAsync() => RealRedis.StartAsync("--appendonly", "yes");

    public static (string, string) Listing(TemporaryFolder folder) =>
        ("HOLDFAST__LISTING__KEY_FILE", folder.Write("listing-key", "0123456789abcdef0123456789abcdef0123456789abcdef"));

    /// <summary>Runs <c>holdfast move</c>, and returns what it has printed.</summary>
    public static async Task<string> MoveAsync(this HoldfastProcess holdfast, int exitCode, params string[] arguments)
    {
        var result = await holdfast.RunAsync(["move", .. arguments]);
        Assert.True(result.ExitCode == exitCode, $"exit code {result.ExitCode}: {result.Output}");
        return result.Output;
    }

    public static Task<string> MoveOutAsync(this HoldfastProcess holdfast, RealRedis redis, int exitCode = 0) =>
        holdfast.MoveAsync(exitCode, "out", $"redis://{redis.Address.Authority}");

    public static Task UntilMoveAsync(this HoldfastProcess holdfast, string field, string? text) =>
        Eventually.TrueAsync(async () => TextOf(await holdfast.ReadMoveAsync(), field) == text, $"{field} of the move: {text}");

    public static Task UntilReplyAsync(this Uri store, string reply, params string[] commands) =>
        Eventually.TrueAsync(async () => await store.AskAsync(commands) == reply, $"{reply} to {commands[^1]}");

    public static async Task KillAsync(this HoldfastProcess holdfast)
    {
        holdfast.Signal(HoldfastProcess.SigKill);
        await holdfast.WaitForExitAsync();
    }

    private static string? TextOf(JsonElement move, string field) =>
        move.TryGetProperty(field, out var value) && value.ValueKind != JsonValueKind.Null ? value.ToString() : null;
}
