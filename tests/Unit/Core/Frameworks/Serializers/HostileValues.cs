using System.IO.Compression;
using System.Text;

namespace Holdfast.Tests.Frameworks.Serializers;

/// <summary>Makes values that try to cost a reader much more than their size. Each character of a text stands for one byte.</summary>
internal static class HostileValues
{
    private const string Marshal = "\u0004\u0008";
    private const string Pickle = "\u0080\u0004";
    private const string Java = "\u00AC\u00ED\0\u0005";
    private const string GobMap = "\u0003\u0002\0";

    /// <summary>Each shape gets a count. Its size is proportional to that count.</summary>
    public static Dictionary<string, Func<int, string>> Shapes { get; } =
        new()
        {
            ["Marshal: links to a long symbol"] = count => LinksToOneSymbol(count, count),
            ["Marshal: objects that link to a long symbol"] = count =>
                $"{Marshal}[{Ruby(count + 1)}:{Ruby(count)}{Repeat("@", count - 1)}a{Repeat("o;\0\u0006;\00", count)}",
            ["Marshal: a huge number"] = count => $"{Marshal}{{\u0006:\u0009userl-{Ruby(count)}{Repeat("\u00FF\u00FF", count)}",
            ["Marshal: tiny items"] = count => $"{Marshal}[{Ruby(count)}{Repeat("T", count)}",
            ["Marshal: nesting"] = count => Marshal + Repeat("[\u0006", count),
            ["Marshal: a circle"] = count => $"{Marshal}{{{Ruby(count + 1)}:\u0009user@\0{Repeat(";\0@\0", count)}",
            ["Rails: compressed zeros"] = count => "\u0001" + Compress(new string('\0', 64 * count)),
            ["Rails: compressed tiny items"] = count =>
                "\u0001" + Compress($"{Marshal}[{Ruby(16 * count)}{Repeat("[\u0006T", 16 * count)}"),
            ["Rails: compressed links"] = count => "\u0001" + Compress(LinksToOneSymbol(count, count)),
            ["pickle: a memo whose indexes collide"] = count =>
                $"{Pickle}}}{Join(count, index => "r" + Little(index * 36_353))}.",
            ["pickle: a far index of the memo"] = count => $"{Pickle}}}r{Little(count * 1_000)}.",
            ["pickle: one state for many objects"] = count =>
                $"{Pickle}}}\u0094({Repeat("\u008C\u0002idN", count)}u}}({Repeat("\u008C\u0004user}h\0b", count)}u.",
            ["pickle: a long key from the memo"] = count =>
                $"{Pickle}X{Little(count)}{Repeat("k", count)}\u0094}}({Repeat("h\0h\0", count)}u.",
            ["pickle: a chain of tuples"] = count => $"{Pickle}N{Repeat("\u0085", count)}.",
            ["pickle: marks"] = count => $"{Pickle}{Repeat("(", count)}{Repeat("t", count)}.",
            ["pickle: long numbers"] = count => $"{Pickle}{Repeat("\u008A\u0010" + Repeat("\u007F", 16), count)}.",
            ["Java: a class that is its own parent"] = count => $"{Java}s{JavaClass(Math.Min(count, 60_000))}{JavaHandle(0)}",
            ["Java: objects of a class with many fields"] = count =>
                JavaArray(count + 1, $"s{JavaClass(200)}p{Repeat("\0", 200)}" + Repeat($"s{JavaHandle(2)}", count)),
            ["Java: objects of a class with many parents"] = count =>
                JavaArray(count + 1, $"s{Repeat(JavaClass(0), 90)}p" + Repeat($"s{JavaHandle(2)}", count)),
            ["Java: links to a long string"] = count =>
                JavaArray(count + 1, $"|\0\0\0\0{Big(count)}{Repeat("a", count)}" + Repeat(JavaHandle(2), count)),
            ["PHP: strings within strings"] = count =>
                Enumerable.Range(0, 90).Aggregate(Repeat("x", count), (inner, _) => $"a:1:{{i:0;{PhpString(inner)}}}"),
            ["PHP: strings that only look serialized"] = count => Repeat($"|{PhpString("a:1:{}")}", count),
            ["PHP: strings that fail deep inside"] = count =>
                Repeat($"|{PhpString(Repeat("a:1:{i:0;", 95) + "}")}", 1 + (count / 100)),
            ["PHP: a circle"] = count => $"user|a:{count}:{{{Repeat("s:4:\"user\";R:1;", count)}}}",
            ["PHP: many logins that are one list"] = count =>
                $"a|a:{count}:{{{Repeat("i:0;R:1;", count)}}}{Repeat("_security_|R:1;", count)}",
            ["JSON: tiny items"] = count => $"[{Repeat("0,", count)}0]",
            ["JSON: tiny lists"] = count => $"[{Repeat("[[[[0]]]],", count)}0]",
            ["JSON: nesting"] = count => Repeat("[", count),
            ["JSON: escapes"] = count => $"{{\"user\":\"{Repeat("\\n", count)}\"}}",
            ["JSON: one name again and again"] = count => $"{{{Repeat("\"user\":{},", count)}\"a\":0}}",
            ["JSON: in a string of PHP"] = count => PhpString($"[{Repeat("0,", count)}"),
            ["MessagePack: tiny items"] = count => $"\u0081\0\u00DD{Big(count)}{Repeat("\u00FF", count)}",
            ["MessagePack: tiny lists"] = count => $"\u0081\0\u00DD{Big(count)}{Repeat("\u0091\u0091\u0091\u0091\0", count)}",
            ["MessagePack: a count that lies"] = count => $"\u00DF\u00FF\u00FF\u00FF\u00FF{Repeat("\u00C0", count)}",
            ["gob: empty members"] = count => $"{GobMap}\u00FC{Big(count)}{Repeat("\0\0", count)}",
            ["gob: types without end"] = count => Repeat("\u0009\u00F8" + Repeat("\u00FF", 8), count),
            ["ISession: numbers"] = count =>
                $"\u0002{Big(count)[1..]}{Repeat("i", 16)}{Repeat("\0\0\0\0\0\u0004\u007F\u00FF\u00FF\u00FF", count)}",
        };

    /// <summary>A Marshal object whose variables all have the same long name.</summary>
    public static string LinksToOneSymbol(int variables, int symbolBytes) =>
        $"{Marshal}o:\u0006X{Ruby(variables)}:{Ruby(symbolBytes)}@{Repeat("a", symbolBytes - 1)}0{Repeat(";\u0006i\0", variables - 1)}";

    public static string Compress(string plain)
    {
        using MemoryStream packed = new();
        using (ZLibStream packer = new(packed, CompressionLevel.Optimal))
        {
            packer.Write(Bytes(plain));
        }

        return Encoding.Latin1.GetString(packed.ToArray());
    }

    public static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    public static string Repeat(string text, int count) => new StringBuilder().Insert(0, text, count).ToString();

    private static string Join(int count, Func<int, string> part) => string.Concat(Enumerable.Range(0, count).Select(part));

    private static string Little(int number) => string.Concat(Big(number).Reverse());

    private static string Big(int number) => Join(4, index => $"{(char)(byte)(number >> (24 - (8 * index)))}");

    private static string Ruby(int number) => "\u0004" + Little(number);

    private static string PhpString(string text) => $"s:{text.Length}:\"{text}\";";

    private static string JavaHandle(int index) => "q" + Big(0x7E0000 + index);

    /// <summary>The description of a class with fields of one byte. Its parent must follow.</summary>
    private static string JavaClass(int fields, string name = "") =>
        $"r{Big(name.Length)[2..]}{name}{Repeat("\0", 8)}\u0002{Big(fields)[2..]}{Repeat("B\0\0", fields)}x";

    /// <summary>The array and its class take the handles 0 and 1.</summary>
    private static string JavaArray(int count, string items) => $"{Java}u{JavaClass(0, "[L")}p{Big(count)}{items}";
}
