using System.Globalization;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Acceptance.Expiry;

/// <summary>
/// One random life of a key, beside a plain model of Redis, which is one number. The client of the model writes back the TTLs that the model
/// has answered, and the client of Holdfast those of Holdfast. After each step, the stored expiry must lie between the model's and one slack later.
/// </summary>
/// <param name="instances">A restart replaces them.</param>
internal sealed class ExpiryModel(int seed, FakeTimeProvider time, IReadOnlyList<InProcessInstance> instances, HttpClient http)
{
    private const int Steps = 60;
    private const string Script = "EVAL return(redis.call(unpack(ARGV))) 1 {key} ";

    private static readonly int[] s_usualTtls = [30, 600, 1_440, 1_800, 7_200, 86_400];

    private static readonly string[] s_relativeWrites =
    [
        "EXPIRE {key} {s}",
        "EXPIRE {key} {s}",
        "EXPIRE {key} {s} XX",
        "EXPIRE {key} {s} GT",
        "EXPIRE {key} {s} LT",
        "GETEX {key} EX {s}",
        "SETEX {key} {s} {same}",
        "SETEX {key} {s} {same}",
        "SETEX {key} {s} {new}",
        "SET {key} {same} XX EX {s}",
        "SET {key} {new} EX {s}",
        "MULTI; EXPIRE {key} {s}; EXEC",
        "MULTI; SET {key} {new}; EXPIRE {key} {s}; EXEC",
        "SET {key} {new}; EXPIRE {key} {s}",
        "SETEX {key} {s} {new}; EXPIRE {key} {s}",
        "PERSIST {key}; EXPIRE {key} {s}",
        Script + "EXPIRE {key} {s}",
        Script + "SETEX {key} {s} {same}",
        "HTTP GET {s}",
        "HTTP POST {s} {same}",
        "HTTP POST {s} {new}",
    ];

    private static readonly string[] s_millisecondWrites =
    [
        "PEXPIRE {key} {ms}",
        "PEXPIRE {key} {ms} GT",
        "GETEX {key} PX {ms}",
        "PSETEX {key} {ms} {same}",
        "SET {key} {new} PX {ms}",
    ];

    private static readonly string[] s_absoluteWrites =
    [
        "PEXPIREAT {key} {ms}",
        "GETEX {key} PXAT {ms}",
        "SET {key} {same} PXAT {ms}",
    ];

    private readonly Random _random = new(seed);
    private readonly List<string> _log = [];
    private readonly List<Reading> _readings = [];
    private string _key = $"key-{seed}";
    private string _value = "0";
    private int _ttlSeconds;
    private long _slackMs;
    private long _redisMs;
    private long _storedMs;

    /// <summary>The longest slack, besides the tenth of the TTL.</summary>
    public long MaxSlackMs { get; init; } = long.MaxValue;

    /// <summary>How much a reported TTL may exceed the slack.</summary>
    public long ToleranceMs { get; init; }

    public required Func<Task> RestartAsync { get; init; }

    /// <summary>The share of the steps that are restarts.</summary>
    public required double Restarts { get; init; }

    /// <summary>Whether the client may write back a TTL that it has read before a restart.</summary>
    public bool KeepsReadings { get; init; }

    /// <summary>Whether the client has written back a TTL that included slack. A test needs enough of such lives.</summary>
    public bool HasWrittenBackSlack { get; private set; }

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    private InProcessInstance Any => instances[_random.Next(instances.Count)];

    public async Task RunAsync()
    {
        ChooseTtl();
        await WriteAsync("SETEX {key} {s} {new}", UsualTtl());
        for (var step = 0; step < Steps; step++)
        {
            // The first steps are those of a usual session, so that most lives get slack.
            await (step < 3 ? RenewAsync("EXPIRE {key} {s}") : StepAsync());
            var entry = (await instances[0].Store.ReadAsync(EntryCalls.Key(_key), CancellationToken.None)).Entry;
            using var stored = entry?.Value;
            _storedMs = stored?.Entry.EndsAtMs ?? 0;
            _log.Add($"  stored {_storedMs - NowMs} ms, Redis {_redisMs - NowMs} ms, slack {entry?.Slack}");
            Assert.True(
                _redisMs <= _storedMs && _storedMs <= _redisMs + _slackMs + ToleranceMs,
                $"seed {seed}, slack {_slackMs} ms; {TestRun.Replay}\n{string.Join('\n', _log)}"
            );
        }
    }

    private async Task StepAsync()
    {
        if (_random.NextDouble() < Restarts)
        {
            _log.Add("restart");
            await RestartAsync();
            _readings.RemoveAll(_ => !KeepsReadings);
            return;
        }

        switch (_random.Next(100))
        {
            case < 25:
                Wait();
                break;
            case < 45:
                await RenewAsync(_random.Next(4) == 0 ? Pick(s_millisecondWrites) : Pick(s_relativeWrites));
                break;
            case < 55:
                await ReadAsync();
                break;
            case < 80:
                await ReadAsync();
                await WriteBackAsync(_readings[^1]);
                break;
            case < 92 when _readings.Count > 0:
                await WriteBackAsync(_random.Next(2) == 0 ? _readings[^1] : Pick(_readings));
                break;
            case < 96:
                await SendAsync(Pick(["SET {key} {new} KEEPTTL", "SET {key} {same} KEEPTTL", "APPEND {key} "]), 0);
                break;
            case < 99:
                await SendAsync("RENAME {key} {key}+", 0);
                _key += "+";
                break;
            default:
                ChooseTtl();
                break;
        }
    }

    private void ChooseTtl()
    {
        _ttlSeconds = Pick(s_usualTtls);
        _slackMs = Math.Max(_slackMs, Math.Min(MaxSlackMs, _ttlSeconds * 100L));
    }

    private Reading UsualTtl() => new(_ttlSeconds * 1000L, _ttlSeconds * 1000L, IsAbsolute: false);

    private Task RenewAsync(string command) => WriteAsync(command, UsualTtl());

    /// <summary>The hardest moment is that at which the stored key has its usual TTL left, because a write-back then looks like a renewal.</summary>
    private void Wait()
    {
        var untilUsualMs = _storedMs - NowMs - (_ttlSeconds * 1000L);
        var waitMs = _random.Next(5) switch
        {
            0 => _random.Next(1_500),
            1 => 1_000,
            2 => _random.NextInt64(2 * _slackMs),
            3 => untilUsualMs,
            _ => untilUsualMs + _random.Next(-1_500, 1_500),
        };
        waitMs = Math.Clamp(waitMs, 0, (_redisMs - NowMs) / 4);
        _log.Add($"wait {waitMs} ms");
        time.Advance(TimeSpan.FromMilliseconds(waitMs));
    }

    private async Task ReadAsync()
    {
        var left = _redisMs - NowMs;
        _readings.Add(
            _random.Next(8) switch
            {
                0 => new(await AskAsync("PTTL {key}"), left, IsAbsolute: false),
                1 => new(await AskAsync("PTTL {key}") / 1000 * 1000, left / 1000 * 1000, IsAbsolute: false),
                2 => new(await AskAsync("PEXPIRETIME {key}"), _redisMs, IsAbsolute: true),
                3 => new(await AskAsync("EXPIRETIME {key}") * 1000, Round(_redisMs), IsAbsolute: true),
                4 => new(await AskAsync("HTTP GET") * 1000, (left + 999) / 1000 * 1000, IsAbsolute: false),
                5 => new(await AskAsync(Script + "TTL {key}") * 1000, Round(left), IsAbsolute: false),
                _ => new(await AskAsync("TTL {key}") * 1000, Round(left), IsAbsolute: false),
            }
        );

        static long Round(long ms) => (ms + 500) / 1000 * 1000;

        async Task<long> AskAsync(string command) => long.Parse(await SendAsync(command, 0), CultureInfo.InvariantCulture);
    }

    private async Task WriteBackAsync(Reading reading)
    {
        if (reading.RedisMs - (reading.IsAbsolute ? NowMs : 0) < 5_000)
        {
            return; // the key would soon be gone, and with it the comparison
        }

        HasWrittenBackSlack |= reading.HoldfastMs > reading.RedisMs;
        var isWhole = reading.HoldfastMs % 1000 == 0 && reading.RedisMs % 1000 == 0;
        await WriteAsync(
            Pick(
                reading.IsAbsolute ? s_absoluteWrites
                : isWhole ? s_relativeWrites
                : s_millisecondWrites
            ),
            reading
        );
    }

    private async Task WriteAsync(string commands, Reading ttl)
    {
        await SendAsync(commands, ttl.HoldfastMs);
        var askedMs = ttl.RedisMs + (ttl.IsAbsolute ? 0 : NowMs);
        _redisMs = commands[^2..] switch
        {
            "GT" => Math.Max(_redisMs, askedMs),
            "LT" => Math.Min(_redisMs, askedMs),
            _ => askedMs,
        };
    }

    /// <summary>Returns the last reply, without its type.</summary>
    private async Task<string> SendAsync(string commands, long ms)
    {
        _value = commands.Contains("{new}", StringComparison.Ordinal) ? $"{_log.Count}" : _value;
        var (instance, reply) = (Any, "");
        foreach (var command in commands.Split("; "))
        {
            var text = command
                .Replace("{key}", _key, StringComparison.Ordinal)
                .Replace("{s}", $"{ms / 1000}", StringComparison.Ordinal)
                .Replace("{ms}", $"{ms}", StringComparison.Ordinal)
                .Replace("{same}", _value, StringComparison.Ordinal)
                .Replace("{new}", _value, StringComparison.Ordinal);
            var words = text.Split(' ');
            reply = words[0] == "HTTP" ? await SendHttpAsync(instance, words) : await instance.Redis.AskAsync(words);
            _log.Add($"{instances.Index().First(pair => pair.Item == instance).Index}: {text} -> {reply.Trim()}");
            Assert.False(reply.StartsWith('-'), reply);
        }

        return reply.Trim().TrimStart(':');
    }

    /// <summary>The response to a read does not wait for its renewal. The next request on the same connection does.</summary>
    private async Task<string> SendHttpAsync(InProcessInstance instance, string[] words)
    {
        const string Header = "Holdfast-TTL";
        Uri address = new(instance.Sessions, Uri.EscapeDataString(_key));
        using HttpRequestMessage request = new(new HttpMethod(words[1]), address);
        request.Content = words is [_, _, _, var body] ? new StringContent(body) : null;
        if (words.Length > 2)
        {
            request.Headers.Add(Header, words[2]);
        }

        using var response = (await http.SendAsync(request)).EnsureSuccessStatusCode();
        using var next = await http.GetAsync(new Uri(instance.Sessions, "absent"));
        return response.Headers.TryGetValues(Header, out var values) ? values.Single() : "";
    }

    private T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    /// <summary>The same question, as Holdfast and the model have answered it.</summary>
    private sealed record Reading(long HoldfastMs, long RedisMs, bool IsAbsolute);
}
