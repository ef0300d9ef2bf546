using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Move;

/// <summary>What the tests of moves do with a running Holdfast.</summary>
internal static class Moves
{
    public const string Ok = "+OK\r\n";
    public const string Null = "$-1\r\n";

    public static string Bulk(string text) => $"${text.Length}\r\n{text}\r\n";

    /// <summary>The variables of a Holdfast that serves Redis clients.</summary>
    /// <param name="from">Null for one that does not move.</param>
    public static (string, string)[] Settings(Uri? from, int redisPort = 0) =>
        [
            ("HOLDFAST__REDIS__LISTEN_PORT", $"{redisPort}"),
            .. from is null
                ? Array.Empty<(string, string)>()
                : [("HOLDFAST__MOVE__FROM", $"redis://{from.Authority}"), HoldfastProcess.LongMoveTimeout],
        ];

    public static Task<HoldfastProcess> StartOnPostgresAsync(string url, (string, string)[] settings) =>
        HoldfastProcess.StartOnPostgresAsync(url, [.. settings, HoldfastProcess.LongPostgresTimeout]);

    public static Task<HoldfastProcess> StartEmbeddedAsync(TemporaryFolder folder, Uri? from, params (string, string)[] more) =>
        HoldfastProcess.StartAsync(folder.Combine("data"), environment: [.. Settings(from), .. more]);

    /// <param name="url">Any URL of an old store.</param>
    public static Task<HoldfastProcess> StartEmbeddedAsync(TemporaryFolder folder, string url, params (string, string)[] more) =>
        StartEmbeddedAsync(folder, from: null, [("HOLDFAST__MOVE__FROM", url), HoldfastProcess.LongMoveTimeout, .. more]);

    /// <summary>Runs <c>move check</c>. The output has both streams.</summary>
    public static async Task<(int ExitCode, string Output)> CheckAsync(string url, params (string, string)[] settings)
    {
        using TemporaryFolder folder = new();
        var (exitCode, output, error) = await Testing.HoldfastProcess.RunAsync(
            folder.Path,
            ["move", "check", url],
            [HoldfastProcess.LongMoveTimeout, .. settings]
        );
        Assert.Empty(Directory.GetFileSystemEntries(folder.Path));
        return (exitCode, output + error);
    }

    public static Task UntilProblemAsync(this HoldfastProcess holdfast, string text) =>
        Eventually.TrueAsync(
            async () =>
                (await holdfast.ReadMoveAsync()).TryGetProperty("problem", out var problem)
                && problem.ToString().Contains(text, StringComparison.Ordinal),
            text
        );

    /// <summary>Runs a command of <c>holdfast</c> against it. The output has both streams.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(this HoldfastProcess holdfast, params string[] arguments)
    {
        var folder = Path.GetDirectoryName(holdfast.Configuration)!;
        var (exitCode, output, error) = await Testing.HoldfastProcess.RunAsync(
            folder,
            [.. arguments, "--config", holdfast.Configuration]
        );
        return (exitCode, output + error);
    }

    /// <summary>Finishes the move, and returns what the command has printed.</summary>
    public static async Task<string> FinishAsync(this HoldfastProcess holdfast)
    {
        var (exitCode, output) = await holdfast.RunAsync("move", "finish", "--wait", "1h");
        Assert.True(exitCode == 0, output);
        return output;
    }

    /// <summary>Sets the fence while the old store forbids SCAN, and returns its key.</summary>
    public static async Task<string> StallAfterChangeOverAsync(this HoldfastProcess holdfast, RealRedis old)
    {
        // The name of the key shows in the commands with which the instance looks for it.
        await old.Address.AskAsync("CONFIG SET slowlog-log-slower-than 0", "ACL SETUSER default -scan");
        await old.UntilAsync("holdfast:moved:", "SLOWLOG", "GET", "100");
        var fence = Regex.Match(await old.Address.AskAsync("SLOWLOG GET 100"), "holdfast:moved:[0-9a-f]{16}").Value;
        await old.Address.AskAsync($"SET {fence} set");
        await holdfast.UntilProblemAsync("forbids SCAN");
        return fence;
    }

    public static async Task<JsonElement> ReadMoveAsync(this HoldfastProcess holdfast)
    {
        using HttpClient http = new();
        return await http.GetFromJsonAsync<JsonElement>(new Uri(holdfast.Admin, "admin/move"));
    }

    /// <summary>Sends commands, whose words have spaces between them, on one connection. Returns the last reply.</summary>
    public static async Task<string> AskAsync(this Uri store, params string[] commands)
    {
        await using var client = await RedisSocket.ConnectAsync(store);
        var reply = "";
        foreach (var command in commands)
        {
            Assert.False(reply.StartsWith('-'), reply);
            reply = await client.AskAsync(command.Split(' '));
        }

        return reply;
    }

    public static async Task<long> AskNumberAsync(this Uri store, params string[] commands) =>
        long.Parse((await store.AskAsync(commands))[1..^2], System.Globalization.CultureInfo.InvariantCulture);
}
