using System.Text;
using Holdfast.Protocols.Resp.Protocol;
using Xunit;

namespace Holdfast.Tests.Resp;

/// <summary>The parser of commands with arrays and lines of random bytes, whole and damaged. A char is a byte.</summary>
public sealed class RespFuzzTests
{
    private const int MaxArgumentBytes = 20;
    private const string Special = "*$-0123456789\r\n\t\v\f \"'\\xn\0";

    private readonly Random _random = new(TestRun.Seed);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Arrays_and_lines_give_their_words_back_wherever_they_are_split()
    {
        for (var round = 0; round < TestRun.Count(300, whenLong: 1_000, whenSoak: 20_000); round++)
        {
            var commands = Enumerable.Range(0, 3).Select(_ => DrawWords(MaxArgumentBytes)).ToList();
            commands.RemoveAll(words => words[0] is ['m' or 'M', _]); // the reader refuses Memcached's commands, such as mn
            var bytes = string.Concat(commands.Select(Encode));
            for (var split = 0; split < bytes.Length; split++)
            {
                Assert.Equal(commands.Select(RedisSocket.Encode), Read(bytes, [split, bytes.Length]));
            }
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Damaged_commands_are_read_alike_at_once_and_byte_by_byte()
    {
        HashSet<string> seen = [];
        for (var round = 0; round < TestRun.Count(10_000, whenLong: 50_000, whenSoak: 1_000_000); round++)
        {
            var bytes = Damage(string.Concat(Enumerable.Range(0, 3).Select(_ => Encode(DrawWords(MaxArgumentBytes + 2)))));

            var atOnce = Read(bytes, [bytes.Length]);

            Assert.Equal(atOnce, Read(bytes, Enumerable.Range(1, bytes.Length)));
            seen.UnionWith(atOnce.Where(result => result[0] != '*'));
        }

        Assert.Superset(new HashSet<string> { "TooLarge", "Empty", "invalid bulk length", "unbalanced quotes in request" }, seen);
    }

    [Fact]
    public void A_line_is_refused_as_soon_as_it_is_too_long()
    {
        string word = new('x', InlineCommand.MaxBytes - 1);

        Assert.Equal([RedisSocket.Encode(word)], Read($"{word}\n", [word.Length, word.Length + 1]));
        Assert.Equal(["too big inline request"], Read($"{word}x", [word.Length + 1]));
    }

    /// <summary>Returns each command as an array, and each other result by its name or its problem.</summary>
    /// <param name="arrivals">How many of the bytes have arrived at each read.</param>
    private static List<string> Read(string bytes, IEnumerable<int> arrivals)
    {
        RespReader reader = new(MaxArgumentBytes);
        var all = Encoding.Latin1.GetBytes(bytes);
        List<string> results = [];
        var start = 0;
        foreach (var end in arrivals)
        {
            ReadOnlyMemory<byte> input = all.AsMemory(start..end);
            while (reader.Read(ref input, out var arguments) is var result and not RespResult.Incomplete)
            {
                if (result == RespResult.Malformed)
                {
                    return [.. results, reader.Problem];
                }

                results.Add(result == RespResult.Command ? Show(arguments) : $"{result}");
                Assert.True(results.Count <= bytes.Length, $"The reader does not move on. {TestRun.Replay}.");
            }

            start = end - input.Length;
        }

        return results;
    }

    private static string Show(Arguments arguments) =>
        RedisSocket.Encode([.. arguments.From(0).Select(word => Encoding.Latin1.GetString(word.Span))]);

    private static string Escape(char letter) =>
        letter switch
        {
            '"' or '\\' => $"\\{letter}",
            '\n' => "\\n",
            '\t' => "\\t",
            < ' ' or > '~' => $"\\x{(int)letter:x2}",
            _ => $"{letter}",
        };

    private string[] DrawWords(int longest) =>
        [.. Enumerable.Range(0, _random.Next(1, 5)).Select(_ => DrawText(_random.Next(2) == 0 ? 2 : longest))];

    private string DrawText(int longest) =>
        string.Concat(Enumerable.Range(0, _random.Next(longest + 1)).Select(_ => DrawLetter()));

    private char DrawLetter() => _random.Next(3) == 0 ? (char)_random.Next(256) : Special[_random.Next(Special.Length)];

    private string Encode(string[] words) =>
        _random.Next(3) switch
        {
            0 => RedisSocket.Encode(words),
            1 => $"{string.Join(' ', words.Select(Quote))}\r\n",
            _ => $" {string.Join(" \t", words.Select(Quote))}\n",
        };

    private string Quote(string word)
    {
        if (word.Length > 0 && word.All(char.IsAsciiLetterOrDigit))
        {
            return word;
        }

        return word.AsSpan().ContainsAny("\n\\\0") || _random.Next(2) == 0
            ? $"\"{string.Concat(word.Select(Escape))}\""
            : $"'{word.Replace("'", "\\'", StringComparison.Ordinal)}'";
    }

    /// <summary>Replaces a few short runs of bytes by others of another length.</summary>
    private string Damage(string bytes)
    {
        for (var left = _random.Next(1, 4); left > 0; left--)
        {
            var start = _random.Next(bytes.Length + 1);
            bytes = bytes[..start] + DrawText(2) + bytes[Math.Min(bytes.Length, start + _random.Next(3))..];
        }

        return bytes;
    }
}
