using Xunit;

namespace Holdfast.Acceptance.Redis.Comparison;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ScriptComparisonTests
{
    [Fact]
    public async Task Scripts_answer_as_on_Redis_in_both_versions_of_the_protocol()
    {
        using var redis = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await using var holdfast = await HoldfastProcess.StartAsync(
            folder.Combine("data"),
            durability: "relaxed",
            environment: [("HOLDFAST__REDIS__LISTEN_PORT", "0"), HoldfastProcess.LongDeadline]
        );
        await using var ours = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await using var theirs = await RedisSocket.ConnectAsync(redis.Address);

        foreach (var version in (string[])["2", "3"])
        {
            await ours.AskAsync("HELLO", version);
            await theirs.AskAsync("HELLO", version);
            foreach (var script in ComparedScripts.All)
            {
                Assert.Equal($"{script}\n{await RunAsync(theirs, script)}", $"{script}\n{await RunAsync(ours, script)}");
            }
        }
    }

    /// <summary>Returns the reply, and what the script left in the first key.</summary>
    private static async Task<string> RunAsync(RedisSocket client, string script)
    {
        await client.AskAsync("DEL", "a", "b", "c", "d");
        return await client.AskAsync("EVAL", script, "2", "a", "b", "7", "\0\u00e9\u0080") + await client.AskAsync("GET", "a");
    }
}
