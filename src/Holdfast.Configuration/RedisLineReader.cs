using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Configuration;

/// <summary>Splits the arguments of <c>redis-server</c> and their files into lines.</summary>
internal sealed partial class RedisLineReader
{
    private const int MaxFiles = 100;
    private const int MaxFileBytes = 1024 * 1024;

    private int _files;

    /// <param name="input">The text for the argument <c>-</c>.</param>
    public RedisLineReader(string[] arguments, Lazy<string>? input = null)
    {
        arguments = arguments is ["redis-server" or "valkey-server", .. var rest] ? rest : arguments;
        if (arguments is [not ['-', ..] and var file, ..])
        {
            AddFile("argument 1", file);
        }

        var first = arguments is ["-" or not ['-', ..], ..] ? 1 : 0;
        if (arguments is ["-", ..] or [.., "-"])
        {
            Try("standard input", () => AddText("standard input", input?.Value ?? ""));
        }

        AddFlags(arguments is [.., "-"] ? arguments[..^1] : arguments, first);
    }

    public List<RedisLine> Lines { get; } = [];

    /// <summary>Where <c>dir</c> has led, and relative paths begin. Empty for the working folder.</summary>
    public string Folder { get; private set; } = "";

    public List<string> Errors { get; } = [];

    public static string ReadText(Stream stream)
    {
        using var owned = stream;
        var bytes = new byte[MaxFileBytes + 1];
        var length = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        return length <= MaxFileBytes
            ? Encoding.UTF8.GetString(bytes, 0, length).TrimStart('\uFEFF')
            : throw new FormatException("the file is larger than 1 MiB");
    }

    private static string[] Split(string line)
    {
        var words = Word().Matches(line);
        return words.Sum(word => word.Length) == line.Length
            ?
            [
                .. words.Select(word =>
                    word.Groups["bare"].Value
                    + Unescape(word.Groups["double"].Value)
                    + word.Groups["single"].Value.Replace(@"\'", "'", StringComparison.Ordinal)
                ),
            ]
            : throw new FormatException("a quote is not closed, or no space follows it");
    }

    private static string Unescape(string text) =>
        Escape()
            .Replace(text, escape => escape.Value[1..] switch
                {
                    ['x', _, ..] => Encoding.UTF8.GetString(
                        Convert.FromHexString(escape.Value.Replace(@"\x", "", StringComparison.Ordinal))
                    ),
                    "n" or "r" or "t" or "b" or "a" => Regex.Unescape(escape.Value),
                    var other => other,
                });

    [GeneratedRegex("""\G(?!\z)(?<bare>[^ \t"']*)(?:"(?<double>(?>\\.|[^"\\])*)"|'(?<single>(?>\\'|[^'])*)')?(?:[ \t]+|\z)""")]
    private static partial Regex Word();

    [GeneratedRegex(@"(?:\\x[0-9a-fA-F]{2})+|\\.")]
    private static partial Regex Escape();

    /// <summary>Wrong quotes must not lose the password in a line that is ignored, or show it in an error.</summary>
    [GeneratedRegex(@"\s--[a-z]|requirepass[\s=]", RegexOptions.IgnoreCase)]
    private static partial Regex HiddenSetting();

    private void AddFlags(string[] arguments, int next)
    {
        while (next < arguments.Length)
        {
            var (place, flag) = ($"argument {next + 1}", arguments[next++]);

            // A password may look like a flag. Any other flag that an empty variable has left without a value must not swallow the next.
            var isPassword = flag is "--requirepass";
            string[] values =
            [
                .. arguments[next..].TakeWhile((value, index) => (isPassword && index == 0) || value is not ['-', '-', ..]),
            ];
            next += values.Length;
            Try(place, () =>
                Add(
                    place,
                    flag is ['-', '-', _, ..]
                        ? [.. Split(flag[2..]), .. values]
                        : throw new FormatException("expected a flag, such as --port")
                )
            );
        }
    }

    private void AddFile(string place, string path) =>
        Try(place, () =>
            AddText(
                path,
                ++_files <= MaxFiles
                    ? ReadText(File.OpenRead(path))
                    : throw new FormatException($"more than {MaxFiles} files are included")
            )
        );

    private void AddText(string file, string text)
    {
        foreach (var (index, line) in text.Split('\n', StringSplitOptions.TrimEntries).Index())
        {
            if (line is not ("" or ['#', ..]))
            {
                var place = $"{file}:{index + 1}";
                Try(place, () => Add(place, Split(line)));
            }
        }
    }

    private void Add(string place, string[] words)
    {
        RedisLine line = new(place, words[0].ToLowerInvariant(), words[1..]);
        if (line.Name != "requirepass" && HiddenSetting().IsMatch(string.Join(' ', words)))
        {
            throw new FormatException(
                "cannot be split safely: give each flag and each value as an argument of its own, without '='"
            );
        }

        if (line.Name == "dir" && line.Value is not ("." or "./"))
        {
            Folder = Path.Combine(Folder, line.Value);
        }

        if (line.Name != "include")
        {
            Lines.Add(line);
            return;
        }

        var path = Path.GetFullPath(Path.Combine(Folder, line.Value));
        var files = path.AsSpan().ContainsAny('*', '?')
            ? Directory.GetFiles(Path.GetDirectoryName(path)!, Path.GetFileName(path))
            : [path];
        foreach (var file in files.Order(StringComparer.Ordinal))
        {
            AddFile(place, file);
        }
    }

    private void Try(string place, Action read)
    {
        try
        {
            read();
        }
        catch (FormatException mistake)
        {
            Errors.Add($"{place}: {mistake.Message}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // With wrong quotes, the path is a whole command line with its password.
            Errors.Add($"{place}: names a file that is missing, is a folder, or is closed to this user");
        }
    }
}
