using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>What real programs and public bug reports need, each as a short <see cref="Exchange"/>.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ExchangeTests
{
    public static TheoryData<string> Names { get; } =
    [.. Directory.GetFiles(Exchange.Folder, "*.json").Select(path => Path.GetFileNameWithoutExtension(path)).Order()];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_program_gets_the_replies_that_Redis_gives(string name)
    {
        FakeTimeProvider time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
        await using var server = await EmbeddedServer.StartAsync(time: time);
        await using var first = await server.ConnectAsync();
        await using var second = await server.ConnectAsync();
        await using var third = await server.ConnectAsync();
        RedisSocket[] connections = [first, second, third];

        foreach (var (index, step) in Exchange.ReadSteps(name, time.GetUtcNow()).Index())
        {
            var reply = await PerformAsync(connections[(int)step["conn"]!], step);

            Assert.True(Exchange.Holds(reply, step["expect"]), $"Step {index + 1} got {reply?.ToJsonString() ?? "null"}.");
        }
    }

    private static async Task<JsonNode?> PerformAsync(RedisSocket client, JsonNode step)
    {
        if (step["raw"] is { } raw)
        {
            await client.SendAsync(Exchange.TextOf(raw));
            return Parse(await client.ReadReplyAsync());
        }

        if (step["send"] is null)
        {
            return Parse(await client.ReadReplyAsync());
        }

        string[] command = [.. step["send"]!.AsArray().Select(Exchange.TextOf)];
        return step["scan"] is null ? Parse(await client.AskAsync(command)) : await ScanAsync(client, command);
    }

    private static async Task<JsonNode> ScanAsync(RedisSocket client, string[] command)
    {
        SortedSet<string> keys = new(StringComparer.Ordinal);
        do
        {
            var page = Assert.IsType<JsonArray>(Parse(await client.AskAsync(command)));
            keys.UnionWith(page[1]!.AsArray().Select(Exchange.TextOf));
            command[1] = Exchange.TextOf(page[0]);
        } while (command[1] != "0");

        return new JsonArray([.. keys.Select(key => JsonValue.Create(key))]);
    }

    private static JsonNode? Parse(ReadOnlySpan<char> reply) => Exchange.ParseReply(ref reply);
}
