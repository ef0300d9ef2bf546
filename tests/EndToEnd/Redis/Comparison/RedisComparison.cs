using Holdfast.Storage;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>Sends one random sequence of commands to Holdfast and to Redis, and compares every reply and the final state.</summary>
/// <remarks>It empties both servers. Holdfast must be able to list its keys, and must give no life to a write without one.</remarks>
/// <param name="only">The commands to send, all to database 0; null for all. Holdfast then need neither flush nor list.</param>
internal sealed class RedisComparison(Uri holdfast, Uri redis, int seed, IReadOnlySet<string>? only = null)
{
    private const int Batches = 100;

    private static readonly string[][] s_readsOfKey =
    [
        ["TYPE"],
        ["PEXPIRETIME"],
        ["GET"],
        ["HGETALL"],
        ["SMEMBERS"],
        ["LRANGE", "0", "-1"],
        ["ZRANGE", "0", "-1", "WITHSCORES"],
    ];

    private readonly Random _random = new(seed);
    private readonly List<string> _history = [];
    private readonly TwinConnection[] _clients = new TwinConnection[2];
    private TimeSpan _lag;
    private string? _difference;

    /// <summary>True if Holdfast has tiny pages.</summary>
    public bool HasPages { get; init; }

    /// <summary>The commands to which Redis has given another reply than an error.</summary>
    public HashSet<string> Succeeded { get; } = [];

    /// <summary>Returns the first difference with the commands before it, or null.</summary>
    public async Task<string?> FindDifferenceAsync()
    {
        _clients[0] = await TwinConnection.OpenAsync(holdfast, redis);
        _clients[1] = await TwinConnection.OpenAsync(holdfast, redis);
        try
        {
            await SendAsync(
                0,
                [
                    only is null ? ["FLUSHALL"] : ["DEL", .. CommandGenerator.Keys],
                    ["SCRIPT", "FLUSH"],
                    ["HELLO", _random.Next(2) == 0 ? "2" : "3"],
                ]
            );
            CommandGenerator generator = new(_random, HasPages);
            for (var batch = 0; batch < Batches && _difference is null; batch++)
            {
                var client = _random.Next(2);
                await SendAsync(client, DrawBatch(generator, _clients[client]));
            }

            await CompareStateAsync();
            return _difference;
        }
        finally
        {
            await _clients[0].DisposeAsync();
            await _clients[1].DisposeAsync();
        }
    }

    private static string NameOf(string[] command) => command[0].ToUpperInvariant();

    private static string Show(string bytes) =>
        string.Concat(
            bytes
                .Replace("\r\n", "¶", StringComparison.Ordinal)
                .Take(200)
                .Select(letter => letter is (>= ' ' and <= '~') or '¶' ? $"{letter}" : $"\\x{(int)letter:x2}")
        );

    /// <summary>The commands of a batch are sent at once, as a pipeline.</summary>
    private List<string[]> DrawBatch(CommandGenerator generator, TwinConnection client)
    {
        List<string[]> batch = [];
        var mayBeQueuing = client.IsQueuing;
        for (var left = _random.Next(1, 6); left > 0; left--)
        {
            var commands = generator.Next();
            var name = NameOf(commands[0]);
            if (only?.Contains(name) is false)
            {
                continue;
            }

            mayBeQueuing |= name == "MULTI";

            // Redis would change the protocol in the middle of the reply to EXEC.
            if (name != "HELLO" || !mayBeQueuing)
            {
                batch.AddRange(commands);
            }

            if (name == "QUIT")
            {
                break;
            }
        }

        return batch;
    }

    private async Task CompareStateAsync()
    {
        await SendAsync(
            0,
            [
                ["RESET"],
            ]
        );
        for (var database = 0; database < (only is null ? Databases.Count : 1); database++)
        {
            List<string[]> reads =
            [
                ["SELECT", $"{database}"],
                ["DBSIZE"],
                ["KEYS", "*"],
            ];
            if (only is not null || await SendAsync(0, reads) is [_, not ":0\r\n", _])
            {
                await SendAsync(
                    0,
                    [.. from key in CommandGenerator.Keys from read in s_readsOfKey select (string[])[read[0], key, .. read[1..]]]
                );
            }
        }
    }

    /// <summary>Returns the replies of Redis.</summary>
    private async Task<List<string>> SendAsync(int number, List<string[]> commands)
    {
        var client = _clients[number];
        var bytes = string.Concat(commands.Select(RedisSocket.Encode));
        var started = TimeProvider.System.GetUtcNow();
        await client.Ours.SendAsync(bytes);
        await client.Theirs.SendAsync(bytes);
        List<(string Ours, string Theirs)> replies = [];
        while (replies.Count < commands.Count)
        {
            replies.Add((await client.Ours.ReadReplyAsync(), await client.Theirs.ReadReplyAsync()));
        }

        _lag = new[] { _lag, TimeProvider.System.GetUtcNow() - started }.Max();
        foreach (var (command, (ours, theirs)) in commands.Zip(replies))
        {
            Compare(number, command, ours, theirs);
        }

        if (commands.Count > 0 && NameOf(commands[^1]) == "QUIT")
        {
            await client.DisposeAsync();
            _clients[number] = await TwinConnection.OpenAsync(holdfast, redis);
        }

        return replies.ConvertAll(reply => reply.Theirs);
    }

    /// <summary>Of a transaction, it names the first command that differs.</summary>
    private string Describe(string name, WireReply ours, WireReply theirs, List<string> queued)
    {
        if (name == "EXEC" && ours.Head == theirs.Head)
        {
            (name, ours, theirs) = queued
                .Zip(ours.Items, theirs.Items)
                .First(one => !ReplyRules.AreSame(one.First, one.Second, one.Third, [], _lag, HasPages));
        }

        return $"Holdfast answers {name} with {Show(ours.ToString())} and not {Show(theirs.ToString())}";
    }

    private void Compare(int number, string[] command, string ours, string theirs)
    {
        var name = NameOf(command);
        var client = _clients[number];
        _history.Add($"  client {number}: {string.Join(' ', command.Select(word => $"\"{Show(word)}\""))} -> {Show(theirs)}");
        var (ourReply, theirReply) = (WireReply.Parse(ours), WireReply.Parse(theirs));
        if (_difference is null && !ReplyRules.AreSame(name, ourReply, theirReply, client.Queued, _lag, HasPages))
        {
            _difference = $"{string.Join('\n', _history.TakeLast(25))}\n  {Describe(name, ourReply, theirReply, client.Queued)}";
        }

        client.Note(name, theirs);
        if (theirs[0] != '-' && theirs != "+QUEUED\r\n")
        {
            Succeeded.Add(name);
        }
    }
}
