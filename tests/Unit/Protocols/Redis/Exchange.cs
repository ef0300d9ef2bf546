using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Holdfast.Tests.Redis;

/// <summary>Reads the files in the folder Exchanges: what a program sends, with the replies of Redis 7.0.15. A char is a byte.</summary>
/// <remarks>
/// A step has <c>send</c> with a command or <c>raw</c> with bytes, the number of its connection, and <c>expect</c>. With <c>scan</c>, a SCAN is
/// repeated to its end. A step that sends nothing expects a message. <c>{id}</c> stands for a session's id, and <c>{now_ms+N}</c> for a time.
/// </remarks>
internal static partial class Exchange
{
    public static string Folder { get; } = RepositoryRoot.Combine("tests", "Unit", "Protocols", "Redis", "Exchanges");

    public static IEnumerable<JsonNode> ReadSteps(string name, DateTimeOffset now)
    {
        var text = File.ReadAllText(Path.Combine(Folder, $"{name}.json")).Replace("{id}", "5f3a9c", StringComparison.Ordinal);
        text = Time().Replace(text, time => $"{now.ToUnixTimeMilliseconds() + NumberIn(time.Groups[1].Value)}");
        return JsonNode.Parse(text)!["steps"]!.AsArray()!;
    }

    /// <summary>A string, or <c>{"repeat": "x", "times": 3}</c>.</summary>
    public static string TextOf(JsonNode? text) =>
        text is JsonObject ? string.Concat(Enumerable.Repeat((string)text["repeat"]!, (int)text["times"]!)) : (string)text!;

    /// <summary>Turns a reply of version 2 of the protocol, or a null of version 3, into the form that the files have.</summary>
    public static JsonNode? ParseReply(ref ReadOnlySpan<char> bytes)
    {
        var end = bytes.IndexOf('\r');
        var (kind, line) = (bytes[0], bytes[1..end].ToString());
        bytes = bytes[(end + 2)..];
        switch (kind)
        {
            case '$' or '*' when line == "-1":
                return null;
            case '$':
                var text = bytes[..(int)NumberIn(line)].ToString();
                bytes = bytes[(text.Length + 2)..];
                return text;
            case '*':
                JsonArray items = [];
                while (items.Count < NumberIn(line))
                {
                    items.Add(ParseReply(ref bytes));
                }

                return items;
            case '_':
                return null;
            case ':':
                return NumberIn(line);
            case '-':
                return new JsonObject { ["error"] = line };
            default:
                return line;
        }
    }

    public static bool Holds(JsonNode? reply, JsonNode? expected)
    {
        if ((reply, expected) is (JsonArray found, JsonArray wanted))
        {
            return found.Count == wanted.Count && found.Zip(wanted, Holds).All(holds => holds);
        }

        if (expected is not JsonObject rule)
        {
            return JsonNode.DeepEquals(reply, expected);
        }

        var (kind, value) = rule.First();
        return (kind, reply) switch
        {
            ("any", not JsonObject) => true, // but no error
            ("repeat", JsonValue) => (string)reply! == TextOf(rule),
            ("error", JsonObject) => TextOf(reply["error"]).StartsWith(TextOf(value), StringComparison.Ordinal),
            ("contains", JsonValue) => TextOf(reply).Contains(TextOf(value), StringComparison.Ordinal),
            ("between", JsonValue) => (long)reply >= (long)value![0]! && (long)reply <= (long)value[1]!,
            ("pairs", JsonArray items) => JsonNode.DeepEquals(
                value,
                new JsonObject(items.Chunk(2).Select(pair => KeyValuePair.Create(TextOf(pair[0]), pair[1]?.DeepClone())))
            ),
            _ => false,
        };
    }

    private static long NumberIn(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\{now_ms\+(\d+)\}")]
    private static partial Regex Time();
}
