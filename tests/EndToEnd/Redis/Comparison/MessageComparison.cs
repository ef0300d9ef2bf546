using Xunit;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>Sends random commands about messages to Holdfast and to Redis, and compares all that each connection then receives.</summary>
/// <param name="holdfast">Connections go to these addresses in turn.</param>
internal sealed class MessageComparison(Uri[] holdfast, Uri redis, int seed)
{
    private const string Barrier = "end-of-step";

    private static readonly string[] s_channels =
    [
        "a",
        "b",
        "news.1",
        "news.2",
        "",
        "*",
        "__keyevent@0__:del",
        "__keyspace@0__:k",
    ];
    private static readonly string[] s_patterns = ["*", "news.*", "?", "[ab]", "news.[^1]", "", "\\*", "__key*"];

    /// <summary>Each begins and ends without the key k. They make no other events of the class g, which Holdfast would not send.</summary>
    private static readonly string[] s_deletes =
    [
        "SET k v; DEL k missing k",
        "SET k v; GETDEL k",
        "SET k v; EXPIRE k 0",
        "SET k v; GETEX k PXAT 1",
        "HSET k f v; HDEL k f",
        "SADD k m; SPOP k",
        "RPUSH k i; LTRIM k 1 0",
        "SET k v; SINTERSTORE k missing",
        "SET k v; FLUSHDB",
        "MULTI; SET k v; UNLINK k; SET k w; DEL k; EXEC",
    ];

    private readonly Random _random = new(seed);
    private readonly List<string> _history = [];

    /// <summary>Whether a delete replies before its event is sent. The next step then waits for that event.</summary>
    public bool SendsEventsAfterReplies { get; init; }

    /// <summary>The first connection only publishes: Redis 7.0 puts a message to its own sender into the middle of a reply.</summary>
    public async Task RunAsync(int steps)
    {
        var twins = await Task.WhenAll(
            Enumerable.Range(0, 4).Select(index => TwinConnection.OpenAsync(holdfast[index % holdfast.Length], redis))
        );
        try
        {
            await CompareAsync(twins, 0, "CONFIG SET notify-keyspace-events KEg");
            for (var step = 0; step < steps; step++)
            {
                var actor = _random.Next(twins.Length + 2) is var drawn && drawn < twins.Length ? drawn : 0;
                var commands = actor == 0 ? DrawForPublisher() : DrawForSubscriber();
                await CompareAsync(twins, actor, commands);
                if (SendsEventsAfterReplies && s_deletes.Contains(commands))
                {
                    await WaitForEventsAsync(twins);
                }
            }

            for (var actor = 1; actor < twins.Length; actor++)
            {
                await CompareAsync(twins, actor, "UNSUBSCRIBE; PUNSUBSCRIBE; SUNSUBSCRIBE; PING");
            }
        }
        finally
        {
            await Task.WhenAll(twins.Select(twin => twin.DisposeAsync().AsTask()));
        }
    }

    /// <summary>Redis orders patterns and channels by its hash tables. So names and counts are compared apart, each in sorted order.</summary>
    private static string Normalize(List<string> replies, string commands)
    {
        // The reply to HELLO names the server.
        var parsed = replies.ConvertAll(reply =>
            WireReply.Parse(reply.Contains("proto", StringComparison.Ordinal) ? "+hello\r\n" : reply)
        );
        var isUnordered =
            commands.Contains("CHANNELS", StringComparison.Ordinal)
            || commands.Split("; ").Any(command => command.EndsWith("UNSUBSCRIBE", StringComparison.Ordinal));
        return isUnordered
            ? string.Concat(
                parsed
                    .Select(reply => reply.Head)
                    .Concat(parsed.SelectMany(reply => reply.Items).Select(item => $"{item}").Order(StringComparer.Ordinal))
            )
            : string.Concat(
                parsed
                    .Where(reply => !IsByPattern(reply))
                    .Concat(parsed.Where(IsByPattern).OrderBy(reply => $"{reply.Items[1]}", StringComparer.Ordinal))
            );

        static bool IsByPattern(WireReply reply) => reply.Items is [{ Head: "$8\r\npmessage\r\n" }, ..];
    }

    /// <summary>If a channel has a subscriber, PUBLISH waits until the instance has sent its earlier events.</summary>
    private async Task WaitForEventsAsync(TwinConnection[] twins)
    {
        await using var listener = await TwinConnection.OpenAsync(holdfast[0], redis);
        await CompareAsync([listener], 0, "SUBSCRIBE sent");
        await CompareAsync([.. twins, listener], 0, "PUBLISH sent 1");
        await CompareAsync([listener], 0, "UNSUBSCRIBE");
    }

    private async Task CompareAsync(TwinConnection[] twins, int actor, string commands)
    {
        _history.Add($"{actor}: {commands}");
        var bytes = string.Concat(commands.Split("; ").Select(command => RedisSocket.Encode(command.Split(' '))));
        await twins[actor].Ours.SendAsync(bytes);
        await twins[actor].Theirs.SendAsync(bytes);
        foreach (var index in Enumerable.Range(0, twins.Length).OrderBy(index => index != actor))
        {
            // Redis shows how much must come. What Holdfast sends beyond that shows in a later step.
            List<string> expected = [];
            await twins[index].Theirs.SendAsync(RedisSocket.Encode("PING", Barrier));
            while (await twins[index].Theirs.ReadReplyAsync() is var reply && !reply.Contains(Barrier, StringComparison.Ordinal))
            {
                expected.Add(reply);
            }

            List<string> actual = [];
            while (actual.Count < expected.Count)
            {
                actual.Add(await twins[index].Ours.ReadReplyAsync());
            }

            var (theirs, ours) = (Normalize(expected, commands), Normalize(actual, commands));
            Assert.True(
                theirs == ours,
                $"Seed {seed}, connection {index}:\n{string.Join('\n', _history.TakeLast(15))}\nRedis: {theirs}\nHoldfast: {ours}"
            );
        }
    }

    private string DrawForPublisher() =>
        _random.Next(12) switch
        {
            0 or 1 => $"PUBLISH {Draw(s_channels)} {_random.Next()}",
            2 => $"PUBLISH {Draw(s_channels)} 1; PUBLISH {Draw(s_channels)} ; SPUBLISH {Draw(s_channels)} 3; PUBLISH a",
            3 =>
                $"MULTI; PUBLISH {Draw(s_channels)} 1; PUBSUB NUMPAT; SPUBLISH {Draw(s_channels)} 2; {Draw(["EXEC", "DISCARD"])}",
            4 =>
                $"{Draw(["EVAL", "EVAL_RO"])} return(redis.pcall(unpack(ARGV))) 0 {Draw(["PUBLISH a 1", "SPUBLISH b 2", "PUBSUB NUMSUB a", "SUBSCRIBE a"])}",
            5 => $"PUBSUB {Draw(["NUMSUB", "SHARDNUMSUB"])}{DrawSome(s_channels, least: 0)}",
            6 => $"PUBSUB {Draw(["CHANNELS", "SHARDCHANNELS"])}{DrawSome(s_patterns, least: 0)}",
            7 => Draw(["PUBSUB NUMPAT", "PUBSUB NUMPAT x", "PUBSUB", "PUBSUB NOTHING", "CONFIG GET notify-keyspace-events"]),
            8 => Draw([
                "CONFIG SET notify-keyspace-events gQ",
                "CONFIG SET notify-keyspace-events EgK",
                "CONFIG SET notify-keyspace-events g x",
            ]),
            _ => Draw(s_deletes),
        };

    private string DrawForSubscriber() =>
        _random.Next(12) switch
        {
            0 or 1 or 2 => $"{Draw(["", "S"])}SUBSCRIBE{DrawSome(s_channels, least: 1)}",
            3 or 4 => $"PSUBSCRIBE{DrawSome(s_patterns, least: 1)}",
            5 => $"{Draw(["", "S"])}UNSUBSCRIBE{DrawSome(s_channels, least: 0)}",
            6 => $"PUNSUBSCRIBE{DrawSome(s_patterns, least: 0)}",
            7 => $"SUBSCRIBE {Draw(s_channels)}; UNSUBSCRIBE {Draw(s_channels)}; SUBSCRIBE; GET k; PSUBSCRIBE {Draw(s_patterns)}",
            8 => $"MULTI; SUBSCRIBE {Draw(s_channels)}; PING; UNSUBSCRIBE {Draw(s_channels)}; EXEC",
            9 => Draw(["PING", "PING a", "PING a b", "GET k", "GET", "CLIENT GETNAME", "ECHO a", "SELECT 0", "PUBSUB NUMPAT"]),
            10 => "RESET",
            _ => "RESET; HELLO 3",
        };

    private string Draw(string[] choices) => choices[_random.Next(choices.Length)];

    private string DrawSome(string[] choices, int least) =>
        string.Concat(Enumerable.Range(0, _random.Next(least, 3)).Select(_ => $" {Draw(choices)}"));
}
