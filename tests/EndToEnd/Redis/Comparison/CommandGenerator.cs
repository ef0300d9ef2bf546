using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>Draws commands from all rows of the table. A char is a byte. No reply to them depends on how fast they are sent.</summary>
/// <param name="hasPages">True for collections with dozens of items, which give tiny pages several levels.</param>
internal sealed class CommandGenerator(Random random, bool hasPages = false)
{
    /// <summary>Ends that are given as a date lie after this second, in 2223. Those that are given as a span lie before it.</summary>
    public const long FirstDate = 8_000_000_000;

    /// <summary>
    /// The key of a sorted set whose scores are all 0, because a range of members is undefined in any other. Only its own shapes draw it.
    /// </summary>
    private const string Unscored = "unscored";

    private const string Largest = "9223372036854775807";
    private const string Smallest = "-9223372036854775808";

    /// <summary>None of these is a short life, a large offset, or a large number of members to draw.</summary>
    private static readonly string[] s_oddities =
    [
        "",
        "x",
        "0",
        "-1",
        "1.5",
        " 1",
        "1 ",
        "+1",
        "01",
        "-0",
        Largest,
        Smallest,
        "9223372036854775808",
    ];

    private static readonly Dictionary<string, string[]> s_keys = new()
    {
        ["string"] = ["s", "\0\xff\r\n"],
        ["hash"] = ["h", ""],
        ["set"] = ["set:*", "\xc3\xa4"],
        ["list"] = ["l", "\x01l\0"],
        ["zset"] = ["z", "z\xfe"],
    };

    private static readonly string[] s_scripts =
    [
        "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end; return 0",
        "redis.call('APPEND', KEYS[1], ARGV[1]); return redis.call('INCR', KEYS[1])",
        "redis.setresp(3); return {redis.pcall('HGET', KEYS[1], ARGV[1]), redis.pcall('LRANGE', KEYS[1], 0, -1)}",
        "return {redis.pcall('ZINCRBY', KEYS[1], 0.1, ARGV[1]), redis.pcall('ZRANGE', KEYS[1], 0, -1, 'WITHSCORES')}",
        "redis.setresp(3); return {redis.pcall('ZPOPMAX', KEYS[1], 2), redis.pcall('ZADD', KEYS[1], 'INCR', 1 / 3, ARGV[1])}",
        "return {redis.call('TYPE', KEYS[1]), redis.call('EXISTS', KEYS[1]) == 1, #ARGV / 2, ARGV[1], nil, 1}",
    ];

    private static readonly string[] s_usualScores = ["0", "1", "1", "2", "2.5", "-3", "0.1", "1798284294123456", "inf", "-inf"];

    private static readonly string[] s_rareScores =
    [
        .. "-0 1e17 1e18 4.7e18 1e308 5e-324 1e-5 2.98023223876953125e-8 0x1p4 .5 5. +Infinity 1e999 1e-999 nan".Split(' '),
    ];

    private static readonly Dictionary<string, string[]> s_words = new()
    {
        ["script"] = s_scripts,
        ["digest"] = [.. s_scripts.Select(Digest)],
        ["value"] = ["v", "", "0", "7", "-3", "10.5", "1e3", "007", "\0\xfe\r\n", Largest, Smallest, new string('x', 300)],
        ["member"] = ["a", "a", "b", "A", "", "1", "2", "-1", "\xff\0"],
        ["integer"] = ["1", "-1", "0", "5", "-12", "4294967296", Largest, Smallest],
        ["float"] =
        [
            "0.1",
            "-2.5",
            "3",
            "1e-5",
            "1.5E10",
            ".5",
            "5.",
            "0x1p4",
            "1e4932",
            "1e5000",
            "1e-4940",
            "1e-5000",
            "inf",
            "-inf",
            "nan",
        ],
        ["score"] = [.. s_usualScores, .. s_usualScores, .. s_usualScores, .. s_rareScores],
        ["usualscore"] = s_usualScores,
        ["bound"] = [.. s_usualScores, "-inf", "-inf", "+inf", "+inf", "(0", "(1", "(2.5", "(inf", "(-inf", "(", "1e999", "nan"],
        ["lex"] = ["-", "-", "+", "+", "[a", "(a", "[b", "(b", "[", "(", "[1", "(\xff", "[\xff\0", "a", "+\0", "-a"],
        ["index"] = ["0", "0", "1", "2", "5", "-1", "-1", "-2", "-4", "100", "-100", "4294967296", "-4294967297"],
        ["rank"] = ["1", "2", "-1", "-2", "0", "x", Largest], // the smallest overflows in Redis 7.0, and is an error here
        ["numkeys"] = ["1", "2", "2", "3", "0", "x"], // COMMAND GETKEYS of Redis 7.0 also takes 01 and 1.5, unlike the command
        ["offset"] = ["0", "1", "3", "20", "-1", "536870912"],
        ["count"] = ["0", "1", "2", "3", "20", "-1", "-3"],
        ["cursor"] = ["0", "0", "0", "0", "0", "00", "", "+0", "-0", " 0", "x", "18446744073709551616"],
        ["database"] = ["0", "0", "0", "0", "1", "15", "16", "4294967296"],
        ["type"] = ["string", "HASH", "set", "list", "zset", "none"],
    };

    /// <summary>These come more often, so that there are entries and transactions for the others to meet.</summary>
    private static readonly string[] s_frequent =
    [
        "SET",
        "HSET",
        "SADD",
        "SADD",
        "RPUSH",
        "ZADD",
        "ZADD",
        "WATCH",
        "MULTI",
        "EXEC",
        "EXEC",
    ];

    /// <summary>Commands with many items. They let trees grow and shrink by whole levels.</summary>
    private static readonly (string Start, string Item)[] s_bulks =
    [
        ("HSET hash", "member value"),
        ("SADD set", "member"),
        ("LPUSH|RPUSH list", "member"),
        ("ZADD zset", "usualscore member"),
        ($"ZADD {Unscored}", "0 member"),
        ("HDEL,hash|SREM,set|ZREM,zset", "member member"),
    ];

    private readonly HashSet<int> _usedDays = [];
    private string _lastKey = "";

    public static string[] Keys { get; } = [.. s_keys.Values.SelectMany(keys => keys), Unscored];

    /// <summary>One command, with those that its shape adds.</summary>
    public List<string[]> Next()
    {
        if (hasPages && random.Next(8) == 0)
        {
            var (start, item) = Pick(s_bulks);
            return
            [
                [.. Expand(start + string.Concat(Enumerable.Repeat($" {item}", random.Next(1, 60)))).Select(Draw)],
            ];
        }

        var name = random.Next(4) == 0 ? Pick(s_frequent) : Pick(CommandShapes.Compared);
        var commands = $"{name} {CommandShapes.ByName[name]}".Split("; ").Select(Expand).ToList();
        if (random.Next(8) == 0 && name != "CLUSTER") // Holdfast has one error for all its subcommands, also for wrong ones
        {
            Damage(commands[0]);
        }

        var drawn = commands.ConvertAll(words => words.Select(Draw).ToArray());
        if (name == "SELECT" && drawn[0] is not [_, "0" or "1" or "15"])
        {
            drawn.Add(["SELECT", "0"]); // after a refusal, Redis keeps its database, and Holdfast has none
        }

        return drawn;
    }

    [SuppressMessage("Security", "CA5350", Justification = "Redis names scripts by it.")]
    private static string Digest(string script) => Convert.ToHexStringLower(SHA1.HashData(Encoding.Latin1.GetBytes(script)));

    private List<string> Expand(string shape)
    {
        List<string> words = [];
        foreach (var part in shape.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var times = part[^1] switch
            {
                '?' => random.Next(2),
                '*' => random.Next(4),
                _ => 1,
            };
            for (; times > 0; times--)
            {
                words.AddRange(Pick(part.TrimEnd('?', '*').Split('|')).Split(','));
            }
        }

        return words;
    }

    /// <summary>No word moves, so no value becomes a life. No key is added, so one page of SCAN has all.</summary>
    /// <remarks>Scripts stay whole, because the errors of the two Lua compilers have other texts.</remarks>
    private void Damage(List<string> words)
    {
        var place = random.Next(words.Count + 2);
        if (place == words.Count)
        {
            words.Add("oddity");
        }
        else if (place > words.Count && words.Count > 1)
        {
            words.RemoveAt(words.Count - 1);
        }
        else if (
            place > 0
            && place < words.Count
            && !s_keys.ContainsKey(words[place])
            && words[place] is not ("key" or Unscored or "cursor" or "script" or "rank" or "numkeys")
        )
        {
            words[place] = "oddity";
        }
    }

    private string Draw(string word)
    {
        if (word == "key" || s_keys.ContainsKey(word))
        {
            return _lastKey = Pick(word == "key" || random.Next(12) == 0 ? Keys[..^1] : s_keys[word]);
        }

        return word switch
        {
            Unscored => Unscored,
            "member" when hasPages && random.Next(4) > 0 => $"{Pick(["", "a", "b"])}{random.Next(20)}",
            "index" when hasPages && random.Next(2) == 0 => $"{random.Next(-50, 50)}",
            "same" => _lastKey,
            "oddity" => Pick(s_oddities),
            "pattern" => WithoutHighRange(
                string.Concat(Enumerable.Range(0, random.Next(6)).Select(_ => Pick([.. "****??[]^-\\ahls\xff"])))
            ),
            "seconds" => OrOddity(UnusedDay() * 86_400),
            "millis" => OrOddity(UnusedDay() * 86_400_000),
            "unixseconds" => OrOddity(random.Next(10) == 0 ? 1 : FirstDate + random.Next(3)),
            "unixmillis" => OrOddity(random.Next(10) == 0 ? 1 : (FirstDate * 1000) + Pick([0, 1, 499, 500, 1000])),
            _ when s_words.TryGetValue(word, out var words) => Pick(words),
            _ => random.Next(10) == 0 ? word.ToLowerInvariant() : word,
        };
    }

    private string OrOddity(long time) => random.Next(10) == 0 ? Pick(s_oddities) : $"{time}";

    /// <summary>Which of two equal spans ends later would depend on the moment of each command.</summary>
    private long UnusedDay()
    {
        var day = random.Next(1, 30_000);
        return _usedDays.Add(day) ? day : UnusedDay();
    }

    private T Pick<T>(IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];

    /// <summary>Redis compares the ends of a range as C's char, which has a sign on x86 and none on ARM.</summary>
    private static string WithoutHighRange(string pattern) =>
        pattern.Replace("\u00ff-", "\u00ff?", StringComparison.Ordinal).Replace("-\u00ff", "?\u00ff", StringComparison.Ordinal);
}
