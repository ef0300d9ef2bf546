using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Configuration;

/// <summary>Splits a line into words, by the rules of <c>sdssplitargs</c> in Redis.</summary>
internal static partial class RedisWords
{
    /// <summary>What Redis removes from both ends of a line.</summary>
    public static readonly char[] Blanks = [' ', '\t', '\r', '\n'];

    /// <summary>A vertical tab and a form feed also stand between words, but they do not end a word without quotes.</summary>
    private static readonly char[] s_separators = [.. Blanks, '\v', '\f'];

    /// <summary>Returns the words as text. Bytes that are not UTF-8 become U+FFFD.</summary>
    /// <param name="line">A char is a byte, because an escape can stand for a part of a letter.</param>
    /// <exception cref="FormatException">The quotes are wrong.</exception>
    public static string[] Split(string line)
    {
        line = line.TrimStart(s_separators);
        var words = Word().Matches(line);
        return words.Sum(word => word.Length) == line.Length
            ? [.. words.Select(word => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(Unquote(word))))]
            : throw new FormatException("a quote is not closed, or no space follows it: correct the quotes");
    }

    private static string Unquote(Match word) =>
        word.Groups["bare"].Value
        + Escape().Replace(word.Groups["double"].Value, Unescape)
        + word.Groups["single"].Value.Replace(@"\'", "'", StringComparison.Ordinal);

    private static string Unescape(Match escape) =>
        escape.Value[1..] switch
        {
            ['x', _, _] hex => Encoding.Latin1.GetString(Convert.FromHexString(hex[1..])),
            "n" or "r" or "t" or "b" or "a" => Regex.Unescape(escape.Value),
            var other => other,
        };

    [GeneratedRegex(
        """\G(?!\z)(?<bare>(?>[^ \t\r\n"']*))(?:"(?<double>(?>\\.|[^"\\])*)"|'(?<single>(?>\\'|[^'])*)')?(?:[ \t-\r]+|\z)"""
    )]
    private static partial Regex Word();

    [GeneratedRegex(@"\\x[0-9a-fA-F]{2}|\\.")]
    private static partial Regex Escape();
}
