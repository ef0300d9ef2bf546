using System.Text.RegularExpressions;
using Xunit;
using static Holdfast.Testing.Users.UserCalls;

namespace Holdfast.Testing.Users;

/// <summary>
/// A random history of three clients, who use the same few sessions at once. Whenever they pause, the index must list exactly those sessions
/// in which a <c>GET</c> finds the user. The server needs <c>sessions.user_attribute: user</c>.
/// </summary>
/// <param name="connect">Gets the number of the client.</param>
internal sealed partial class UserHistory(int seed, Func<int, Task<RedisSocket>> connect)
{
    private const int Clients = 3;
    private const int KeysInUse = 6;
    private const string Express = "sess:";

    /// <summary>PHP gives the next login the id of the last one.</summary>
    private const string Php = "PHPREDIS_SESSION:";

    private static readonly int[] s_ttls = [600, 3600, 86_400, 14 * 86_400, 40 * 86_400];

    private readonly Random _random = new(seed);
    private readonly string[] _users = [$"ada{seed}", $"bob{seed}", $"eve{seed}"];
    private readonly List<string> _keys = [];
    private readonly Dictionary<string, string?> _lastUsers = [];
    private readonly List<string> _log = [];
    private RedisSocket[] _clients = [];

    /// <summary>Null if the clock is the real one.</summary>
    public Action<TimeSpan>? Pass { get; init; }

    /// <summary>Ends a server, and starts it again.</summary>
    public Func<Task>? Restart { get; init; }

    /// <summary>False for a store whose commits have one key, and no conditions.</summary>
    public bool IsAtomic { get; init; } = true;

    /// <summary>Returns how many live sessions the checks have found in the index.</summary>
    public async Task<int> RunAsync(int rounds)
    {
        var found = 0;
        await ConnectAsync();
        foreach (var prefix in (string[])[Express, Php])
        {
            await SendAsync(
                _clients[0],
                [
                    ["SET", AddKey(prefix), ValueOf(_keys[^1], _users[0]), "EX", "600"],
                ]
            );
        }

        for (var round = 1; round <= rounds; round++)
        {
            var pages = Array.ConvertAll(_clients, _ => ChoosePage());
            await Task.WhenAll(_clients.Zip(pages, SendAsync));
            switch (_random.Next(20))
            {
                case < 4:
                    found += await CheckAsync();
                    break;
                case 4:
                    await LogOutEverywhereAsync();
                    break;
                case < 8 when Pass is not null:
                    var time = TimeSpan.FromSeconds(_random.Next(s_ttls[_random.Next(s_ttls.Length - 1)]));
                    _log.Add($"{time} passes");
                    Pass(time);
                    break;
            }

            if (round % 50 == 25 && Restart is not null)
            {
                _log.Add("restart");
                await DisconnectAsync();
                await Restart();
                await ConnectAsync();
            }
        }

        found += await CheckAsync();
        await DisconnectAsync();
        return found;
    }

    private static string PrefixOf(string key) => key.StartsWith(Php, StringComparison.Ordinal) ? Php : Express;

    /// <summary>The refusals of a command whose key another client has deleted.</summary>
    [GeneratedRegex("^-ERR (no such key|the write was held up|.* has logged out)")]
    private static partial Regex LostRace();

    [GeneratedRegex("""(?:"user":|user\|s:\d+:)"(\w+)""")]
    private static partial Regex UserInValue();

    private async Task ConnectAsync() => _clients = await Task.WhenAll(Enumerable.Range(0, Clients).Select(connect));

    private Task DisconnectAsync() => Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));

    private T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    private string AddKey(string prefix)
    {
        var id = KeyOf($"{seed} {_keys.Count}", prefix: "");
        _keys.Add(prefix + (prefix == Php ? string.Concat(id.Select(letter => "0123456789abcdef"[letter % 16])) : id));
        return _keys[^1];
    }

    private string ValueOf(string key, string? user)
    {
        _lastUsers[key] = user;
        return (PrefixOf(key), user) switch
        {
            (Php, null) => $"page|i:{_random.Next(3)};",
            (Php, _) => $"user|s:{user.Length}:\"{user}\";page|i:{_random.Next(3)};",
            (_, null) => Guest,
            _ => SessionOf(user, _random.Next(3)),
        };
    }

    private string[][] ChoosePage()
    {
        var (key, ttl) = (Pick(_keys[^Math.Min(KeysInUse, _keys.Count)..]), $"{Pick(s_ttls)}");
        var (same, other) = (_lastUsers.GetValueOrDefault(key), Pick([.. _users, null]));
        return _random.Next(IsAtomic ? 24 : 13) switch
        {
            0 or 1 =>
            [
                ["SET", key = AddKey(PrefixOf(key)), ValueOf(key, Pick(_users)), "EX", ttl],
            ],
            2 or 3 =>
            [
                ["GET", key],
                ["SET", key, ValueOf(key, same), "EX", ttl],
            ],
            4 =>
            [
                ["SET", key, ValueOf(key, same), "EX", ttl],
            ],
            5 or 6 =>
            [
                ["GET", key],
                ["SET", key, ValueOf(key, other), "EX", ttl],
            ],
            7 =>
            [
                ["GET", key],
            ],
            8 =>
            [
                ["GET", key],
                ["DEL", key],
            ],
            9 =>
            [
                ["SESSIONS", "END", Pick(_users), "EXCEPT", key],
            ],
            10 =>
            [
                ["SESSIONS", "END", Pick(_users), "HANDLE", HandleOf(key), "PREFIX", PrefixOf(key)],
            ],
            11 =>
            [
                ["SESSIONS", "LABEL", key, "Firefox"],
            ],
            12 =>
            [
                ["GET", key],
                ["EXPIRE", key, ttl],
            ],
            13 =>
            [
                ["EXPIRE", key, ttl],
            ],
            14 =>
            [
                ["PERSIST", key],
            ],
            15 =>
            [
                ["GETEX", key, "EX", ttl],
            ],
            16 =>
            [
                ["SET", key, ValueOf(key, other), Pick(["NX", "XX", "KEEPTTL"])],
            ],
            17 =>
            [
                ["RENAME", key, AddKey(PrefixOf(key))],
            ],
            18 =>
            [
                ["RENAME", key, Pick(_keys.FindAll(one => PrefixOf(one) == PrefixOf(key)))],
            ],
            19 =>
            [
                ["MULTI"],
                ["DEL", key],
                ["SET", key = AddKey(PrefixOf(key)), ValueOf(key, other)],
                ["EXPIRE", key, ttl],
                ["EXEC"],
            ],
            20 =>
            [
                ["EVAL", "redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])", "1", key, ValueOf(key, other), ttl],
            ],
            21 =>
            [
                ["MSET", key, ValueOf(key, same), key = AddKey(PrefixOf(key)), ValueOf(key, same)],
            ],
            22 =>
            [
                ["MULTI"],
                ["SESSIONS", "END", Pick(_users), "PREFIX", PrefixOf(key)],
                ["SET", key = AddKey(PrefixOf(key)), ValueOf(key, other)],
                ["EXEC"],
            ],
            _ =>
            [
                ["GETSET", key, ValueOf(key, other)],
            ],
        };
    }

    private async Task SendAsync(RedisSocket client, string[][] commands)
    {
        foreach (var command in commands)
        {
            var reply = await client.AskAsync(command);
            lock (_log)
            {
                _log.Add($"{Array.IndexOf(_clients, client)}: {string.Join(' ', command)} => {reply.ReplaceLineEndings(" ")}");
            }

            if (reply[0] == '-' && !LostRace().IsMatch(reply))
            {
                Assert.Fail(Explain("a command has failed"));
            }
        }
    }

    private async Task<Dictionary<string, string>> ReadUsersAsync()
    {
        Dictionary<string, string> users = [];
        foreach (var key in _keys)
        {
            var value = await _clients[0].AskAsync("GET", key);
            if (UserInValue().Match(value) is { Success: true } found)
            {
                users[key] = found.Groups[1].Value;
            }
        }

        return users;
    }

    /// <summary>It lists first, because a read lets a session enter the index.</summary>
    private async Task<int> CheckAsync()
    {
        Dictionary<(string User, string Prefix), List<Device>> lists = [];
        foreach (var (user, prefix) in _users.SelectMany(user => new[] { (user, Express), (user, Php) }))
        {
            lists[(user, prefix)] = await Pick(_clients).ListAsync(user, "PREFIX", prefix);
        }

        var live = await ReadUsersAsync();
        foreach (var ((user, prefix), devices) in lists)
        {
            var keys = live.Where(one => one.Value == user && PrefixOf(one.Key) == prefix).Select(one => one.Key).ToList();
            var missing = keys.Find(key => !devices.Exists(device => device.Handle == HandleOf(key)));
            Assert.True(missing is null, Explain($"the index lacks {missing} of {user}"));
            Assert.True(
                keys.Count == devices.Count,
                Explain($"{user} has {keys.Count} sessions under {prefix}, and {devices.Count} in the index")
            );
        }

        return live.Count;
    }

    private async Task LogOutEverywhereAsync()
    {
        var (user, prefix, before) = (Pick(_users), Pick([Express, Php]), await ReadUsersAsync());
        var ended = before.Where(one => one.Value == user && PrefixOf(one.Key) == prefix).ToList();

        var slowPages = _clients.Zip(ended, (client, session) => (Client: client, session.Key)).ToList();
        await Task.WhenAll(
            slowPages.Select(page =>
                SendAsync(
                    page.Client,
                    [
                        ["GET", page.Key],
                    ]
                )
            )
        );

        // Without atomic commits, a proxy repeats a slow command, and the repeat counts fewer. The first client may use a proxy.
        await SendAsync(
            Pick(IsAtomic ? _clients : _clients[1..]),
            [
                ["SESSIONS", "END", user, "PREFIX", prefix],
            ]
        );

        Assert.True(
            _log[^1].EndsWith($":{ended.Count} ", StringComparison.Ordinal),
            Explain($"{ended.Count} sessions were live")
        );
        foreach (var (client, key) in slowPages)
        {
            await SendAsync(
                client,
                [
                    ["SET", key, ValueOf(key, user), "EX", "600"],
                ]
            );
        }

        Assert.True(
            before.Except(ended).SequenceEqual(await ReadUsersAsync()),
            Explain($"exactly the sessions of {user} must be gone")
        );
    }

    private string Explain(string fault)
    {
        lock (_log)
        {
            return $"Seed {seed}: {fault}. {TestRun.Replay}.\n{string.Join('\n', _log.TakeLast(300))}";
        }
    }
}
