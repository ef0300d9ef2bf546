using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Configuration;

/// <summary>
/// Turns the arguments of <c>redis-server</c> and their files into lines. What it cannot read as Redis does is an error. No message repeats a
/// value, because with wrong quotes even a path can contain the password.
/// </summary>
internal sealed partial class RedisLineReader
{
    // These bound the memory for all files together.
    private const int MaxFiles = 100;
    private const int MaxBytes = 4 * 1024 * 1024;
    private const int MaxLines = 50_000;
    private const int MaxLineBytes = 64 * 1024;

    private const string StandardInput = "standard input";

    private readonly List<(RedisLine Include, string Folder)> _includes = [];
    private int _bytes;
    private bool _hasGivenUp;

    /// <param name="input">The text for the argument <c>-</c>, from <see cref="RedisFile"/>.</param>
    public RedisLineReader(string[] arguments, Lazy<string>? input = null)
    {
        arguments = arguments is ["redis-server" or "valkey-server", .. var rest] ? rest : arguments;
        List<Source> sources = [];
        if (arguments is [not ['-', ..] and var file, ..])
        {
            Try("argument 1", () => sources = ReadMainFile(file));
        }

        if (arguments is ["-", ..] or [.., "-"])
        {
            Try(StandardInput, () => sources.Add(new(StandardInput, input?.Value ?? "")));
            if (sources is [.., (StandardInput, "")])
            {
                Warnings.Add($"{StandardInput}: is empty, so no setting comes from it: check the command that should fill it");
            }
        }

        AddSources(sources);
        AddFlags(arguments is [.., "-"] ? arguments[..^1] : arguments, next: arguments is ["-" or not ['-', ..], ..] ? 1 : 0);
    }

    public List<RedisLine> Lines { get; } = [];

    /// <summary>The paths of the files that were read.</summary>
    public List<string> Files { get; } = [];

    /// <summary>Where <c>dir</c> has led, and relative paths begin. Empty for the working folder.</summary>
    public string Folder { get; private set; } = "";

    public List<string> Errors { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <summary>Returns the files with a password that a wildcard has skipped, because their names begin with a dot.</summary>
    public IEnumerable<(RedisLine Include, string File)> FindSkippedPasswords() =>
        _includes.SelectMany(one => FindSkippedPasswords(one.Folder, one.Include.Value).Select(file => (one.Include, file)));

    /// <summary>A reader of its own takes each file, so that no mistake in it stops the start.</summary>
    private static List<string> FindSkippedPasswords(string folder, string pattern)
    {
        List<string> found = [];
        foreach (var file in RedisPaths.FindSkippedFiles(folder, pattern))
        {
            RedisLineReader skipped = new([]) { Folder = folder };
            skipped.Try(file, () => skipped.AddSources([new(file, RedisFile.Read(file))]));
            if (skipped.Lines.FindLast(line => line.Name == "requirepass") is { } password && !password.Is(""))
            {
                found.Add(file);
            }
        }

        return found;
    }

    /// <summary>Wrong quotes must not lose the password in a line that is ignored, or show it in an error.</summary>
    [GeneratedRegex(@"\s--[a-z]|requirepass[\s=]", RegexOptions.IgnoreCase)]
    private static partial Regex HiddenSetting();

    private static bool IsFlag(string argument) => argument is ['-', '-', ..];

    /// <summary>An argument can have a value too, as in <c>"--port 6380"</c>.</summary>
    private static string[] SplitFlag(string flag)
    {
        if (flag.TrimEnd(RedisWords.Blanks).Contains('\n', StringComparison.Ordinal))
        {
            throw new FormatException("has a line break: give each flag as an argument of its own");
        }

        return IsFlag(flag) && RedisWords.Split(Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(flag[2..]))) is [_, ..] words
            ? words
            : throw new FormatException("expected a flag, such as --port");
    }

    /// <summary>Returns no words for a comment or an empty line.</summary>
    private static string[] SplitLine(string line) =>
        line.Trim(RedisWords.Blanks) switch
        {
            var text when text.Contains('\r', StringComparison.Ordinal) => throw new FormatException(
                "has a carriage return, which ends no line for Redis: save the file with line feeds"
            ),
            ['#', ..] => [],
            { Length: > MaxLineBytes } => throw new FormatException($"is longer than {MaxLineBytes / 1024} KiB: shorten it"),
            var text => RedisWords.Split(text),
        };

    /// <summary>Whether two lines mean the same if the line feed between them is missing.</summary>
    private static bool CanBeJoined(string first, string second) =>
        (first.Trim(RedisWords.Blanks), second.Trim(RedisWords.Blanks)) is ("", _) or (_, "") or (['#', ..], ['#', ..]);

    /// <summary>The lines that another file can replace. Those of <c>rename-command</c> and <c>user</c> add up instead.</summary>
    private static List<RedisLine> LastOfEachName(IEnumerable<RedisLine> lines) =>
        [.. lines.Where(line => line.Name is not ("rename-command" or "user")).Reverse().DistinctBy(line => line.Name)];

    private void AddFlags(string[] arguments, int next)
    {
        while (next < arguments.Length)
        {
            var (place, flag) = ($"argument {next + 1}", arguments[next++]);

            // Redis takes the argument behind a flag for its value, even if that looks like a flag. Holdfast does so for a password. Any other
            // flag that an empty variable has left without a value must not swallow the next.
            var isPassword = flag.TrimEnd().Equals("--requirepass", StringComparison.OrdinalIgnoreCase);
            string[] values = [.. arguments[next..].TakeWhile((value, index) => (isPassword && index == 0) || !IsFlag(value))];
            next += values.Length;

            // If the next flag has values of its own, Redis refuses the line for too many values. Only bind takes any number.
            var isNextAlone = next + 1 == arguments.Length || (next + 1 < arguments.Length && IsFlag(arguments[next + 1]));
            Try(place, () =>
            {
                string[] words = [.. SplitFlag(flag), .. values];
                var bareName = words is [var name] ? name.ToLowerInvariant() : null;
                if (
                    bareName is not (null or "save" or "sentinel")
                    && (isNextAlone || (bareName == "bind" && next < arguments.Length))
                )
                {
                    throw new FormatException(
                        "has no value, so Redis would take the next flag for one: give it a value, or remove it"
                    );
                }

                Add(place, words);
            });
        }
    }

    /// <summary>Redis takes a pattern here too.</summary>
    private List<Source> ReadMainFile(string name) =>
        ReadFiles(name.Trim(RedisWords.Blanks)) is [_, ..] sources
            ? sources
            : throw new FormatException("this pattern matches no file: name the redis.conf");

    /// <summary>As Redis does, it reads all files of a pattern before their first line applies.</summary>
    private List<Source> ReadFiles(string name) => [.. RedisPaths.FindFiles(Folder, name).Select(ReadFile)];

    private Source ReadFile(string path)
    {
        Files.Add(path);
        var text = Files.Count <= MaxFiles ? RedisFile.Read(path) : throw GiveUp($"{MaxFiles} files");
        _bytes += text.Length;
        return _bytes <= MaxBytes ? new(path, text) : throw GiveUp($"{MaxBytes / 1024 / 1024} MiB of files");
    }

    /// <summary>Ends the reading of all files, so that this error is the last one.</summary>
    private FormatException GiveUp(string limit)
    {
        _hasGivenUp = true;
        return new($"look for a file that includes itself: more than {limit} are included");
    }

    /// <summary>Redis joins the files of one pattern, and then standard input, without a line feed between them.</summary>
    private void AddSources(List<Source> sources)
    {
        var (unfinished, unfinishedFile) = ("", "");
        List<(string File, List<RedisLine> Lines)> added = [];
        foreach (var (file, text) in sources)
        {
            var lines = text.Split('\n');
            if (!CanBeJoined(unfinished, lines[0]))
            {
                Errors.Add(
                    $"{unfinishedFile}: does not end with a line feed, so Redis joins its last line to the first of {file}: add a line feed"
                );
            }

            if (lines.Length > 1 || unfinished.Trim(RedisWords.Blanks) == "")
            {
                (unfinished, unfinishedFile) = (lines[^1], file);
            }

            var first = Lines.Count;
            AddLines(file, lines);
            added.Add((file, LastOfEachName(Lines[first..])));
        }

        WarnOfOrder([.. added.Where(source => source.File != StandardInput)]);
    }

    private void AddLines(string file, string[] lines)
    {
        // Redis drops the rest of such a line with its line feed, so that the next line can end up in a comment.
        if (Array.FindIndex(lines, line => line.Contains('\0', StringComparison.Ordinal)) is >= 0 and var damaged)
        {
            Errors.Add($"{file}:{damaged + 1}: has a NUL byte, as a file in UTF-16 does: save the file as UTF-8 without it");
            return;
        }

        foreach (var (index, line) in lines.Index().TakeWhile(_ => !_hasGivenUp))
        {
            var place = $"{file}:{index + 1}";
            Try(place, () => Add(place, SplitLine(line)));
        }
    }

    private void WarnOfOrder(List<(string File, List<RedisLine> Lines)> files) =>
        Warnings.AddRange(
            from later in files.Index()
            from earlier in files.Take(later.Index)
            where !RedisPaths.HaveFixedOrder(earlier.File, later.Item.File)
            let replacing = later.Item.Lines.Join(earlier.Lines, line => line.Name, line => line.Name, (line, old) => (line, old))
            from pair in replacing.Where(pair => !pair.line.Values.SequenceEqual(pair.old.Values)).Take(1)
            select $"{pair.line.Place}: replaces {pair.old.Place}, but Redis 7.0 may read these files in the other order, by its locale: "
                + "keep one of the lines, or begin the names with numbers"
        );

    private void Add(string place, string[] words)
    {
        if (words is [])
        {
            return;
        }

        RedisLine line = new(place, words[0].ToLowerInvariant(), words[1..]);
        if (line.Name != "requirepass" && HiddenSetting().IsMatch(string.Join(' ', words)))
        {
            throw new FormatException(
                "cannot be split safely: give each flag and each value as an argument of its own, without '='"
            );
        }

        if (line.Name == "dir" && line.Value is not ("." or "./"))
        {
            Folder = RedisPaths.Combine(Folder, line.Value);
        }

        if (line.Name != "include")
        {
            Lines.Add(line);
            return;
        }

        var sources = ReadFiles(line.Value);
        _includes.Add((line, Folder));
        if (sources.Count > 0)
        {
            AddSources(sources);
        }
        else
        {
            Warnings.Add(
                $"{line}: this pattern matches no file, so no setting and no password comes from it: correct it, or remove it"
            );
        }
    }

    private void Try(string place, Action read)
    {
        if (_hasGivenUp)
        {
            return;
        }

        try
        {
            if (Lines.Count + Errors.Count + Warnings.Count > MaxLines)
            {
                throw GiveUp($"{MaxLines} settings");
            }

            read();
        }
        catch (FormatException mistake)
        {
            Errors.Add($"{place}: {mistake.Message}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            Errors.Add(
                $"{place}: names a file that is missing, or is closed to this user: correct the path, or let this user read the file"
            );
        }
    }

    /// <param name="Text">A char is a byte.</param>
    private sealed record Source(string File, string Text);
}
