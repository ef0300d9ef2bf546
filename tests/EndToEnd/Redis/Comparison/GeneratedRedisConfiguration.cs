using System.Text;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>Random files, standard input and flags for <c>redis-server</c>. In the text of a file, a char is a byte.</summary>
internal sealed class GeneratedRedisConfiguration : IDisposable
{
    /// <summary>Each password has this word, so that a test can search the messages for it.</summary>
    public const string Secret = "hunter";

    private const string ByteOrderMark = "\xEF\xBB\xBF";

    private static readonly string[] s_includedFiles =
    [
        "conf.d/10-a.conf",
        "conf.d/9-b.conf",
        "conf.d/B.conf",
        "conf.d/a.conf",
        "conf.d/_c.conf",
        "conf.d/\u00E4.conf",
        "conf.d/x y.conf",
        "conf.d/[x].conf",
        "conf.d/.hidden.conf",
        "conf.d/UPPER.CONF",
        "conf.d/plain",
        "conf.d/sub/a.conf",
        "conf.d-2/a.conf",
        "odd[1]/a.conf",
        "deep/a.conf",
        "a.conf",
    ];

    private static readonly string[] s_patterns = """
        conf.d/[0-9]*.conf conf.d/*.conf conf.d/* conf.d/*.* conf.d/?.conf conf.d/??.conf conf.d/[!0-9]*.conf conf.d/[^a]* conf.d/[a-z].conf
        conf.d/[[:upper:]]* conf.d/[aB].conf conf.d/.*.conf conf.d/\[x\].conf conf.d/[x].conf conf.d/[ conf.d/{a,B}*.conf conf.d/**/a.conf
        conf.d/*.none conf.d/*/ conf*/a.conf */a.conf */*/*.conf none/*.conf odd*/*.conf conf.d//a* ./conf.d/../a.c* link/../a.conf
        link/../*.conf a.conf *.conf conf.d/a.conf conf.d/B.conf conf.d none.conf
        """.ReplaceLineEndings(" ").Split(' ');

    /// <summary>Parts of a password that are valid in any quotes, and without.</summary>
    private static readonly string[] s_pieces =
    [
        .. """a Z 7 # $x ~ @ : , = % \\ \n \r \t \a \b \q \x41 \x00 \xZ \x4 \xc3\xa4 \xe4 \xc2\xa0""".Split(' '),
        "\v",
        "\f",
        "\u001F",
        "\u00C3\u00A4", // ä
        "\u00C2\u00A0", // no-break space
        "\u00C2\u0085", // next line
        "\u00E2\u0080\u00A8", // line separator
        "\\xc3\u00A4", // ä, half as an escape
        ByteOrderMark,
    ];

    private static readonly string[] s_riskyPieces = ["\"", "'", "\\\"", "\\'", "\\", " ", "\t", "\r", "\0", "\u00E4", " # note"];

    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, string> _files = [];
    private readonly Random _random;

    public GeneratedRedisConfiguration(int seed)
    {
        _random = new(seed);
        foreach (var name in s_includedFiles)
        {
            _files[name] = Text(
                lines: _random.Next(3),
                includePercent: 3,
                last: Chance(70) ? $"requirepass {Secret}{_files.Count}" : null
            );
        }

        _files["redis.main"] = $"dir {Folder}\nmaxclients 100\n" + Text(lines: _random.Next(1, 5), includePercent: 45);
        var readsInput = Chance(15);
        _files["input"] = readsInput ? Text(lines: 2, includePercent: 20) : "";

        // The last flags keep Redis off the network. Should a flag before them take --save for its value, Redis does not start.
        Arguments =
        [
            _folder.Combine(Chance(10) ? Pick("redis.m*", "[r]edis.main", "redis.main ") : "redis.main"),
            .. Enumerable.Range(0, Chance(35) ? _random.Next(1, 3) : 0).SelectMany(_ => Flag()),
            .. (string[])["--save", "", "--bind", "127.0.0.1", "--port", "0", "--unixsocket", Socket],
            .. readsInput ? (string[])["-"] : [],
        ];
        Directory.CreateDirectory(_folder.Combine("deep/inner"));
        Directory.CreateSymbolicLink(_folder.Combine("link"), "deep/inner");
        Write(() => "");
    }

    public string Folder => _folder.Path;

    public string Socket => _folder.Combine("redis.sock");

    public string InputFile => _folder.Combine("input");

    public string[] Arguments { get; }

    /// <summary>Redis refuses such files. Holdfast must read them as Redis reads those without the mark.</summary>
    public void AddByteOrderMarks() => Write(() => Chance(10) ? ByteOrderMark : "");

    public void Dispose() => _folder.Dispose();

    public override string ToString() =>
        string.Join(
            '\n',
            _files.Select(file => $"{file.Key}: {Show(file.Value)}").Prepend(string.Join(' ', Arguments.Select(Show)))
        );

    private static string Show(string text) =>
        $"«{string.Concat(text.Take(400).Select(letter => letter is >= ' ' and <= '~' ? $"{letter}" : $"<{(int)letter:X2}>"))}»";

    private void Write(Func<string> start)
    {
        foreach (var (name, text) in _files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_folder.Combine(name))!);
            File.WriteAllText(_folder.Combine(name), start() + text, Encoding.Latin1);
        }
    }

    private string Text(int lines, int includePercent, string? last = null)
    {
        var end =
            Chance(20) ? "\r\n"
            : Chance(1) ? "\r"
            : "\n";
        var all = Enumerable
            .Range(0, lines)
            .Select(_ => Chance(includePercent) ? Include() : Line())
            .Append(last)
            .OfType<string>();
        return string.Join(end, all.Select(line => Space("") + line + Space(""))) + (Chance(6) ? "" : end);
    }

    private string Include() => $"{Name("include")}{Space(" ")}{(Chance(25) ? $"{Folder}/" : "")}{Pick(s_patterns)}";

    private string Line() =>
        _random.Next(100) switch
        {
            < 35 => $"{Name("requirepass")}{Space(" ")}{Password()}",
            < 40 => $"requirepass {Pick("\"\"", "''")}",
            < 55 => $"{Name(Pick("timeout", "maxclients", "databases"))}{Space(" ")}{Quote($"{_random.Next(700, 800)}")}",
            < 60 => $"unixsocketperm {Pick("700", "0770", "0", "000")}",
            < 66 => $"dir {Pick(Folder, ".", $"{Folder}/conf.d", $"{Folder}/odd[1]", $"{Folder}/link", $"{Folder}/link/..")}",
            < 70 =>
                $"user {Pick("default", "default", "DEFAULT")} {Pick("on nopass", "on nopass", $"on >{Secret}", "off")} ~* &* +@all",
            < 78 => Pick("appendonly no", "save \"\"", "hz 10", "masterauth \"\\xff\"", "masterauth \u00E4"),
            < 80 => $"#{new string('-', _random.Next(1015, 1030))} requirepass {Secret}",
            < 82 => Pick("requirepass", $"requirepas {Secret}", $"requirepass={Secret}", "include", "# \0"),
            _ => Pick("", "# it's a \"comment", $"#requirepass {Secret}", "# caf\u00E9"),
        };

    private string Password()
    {
        var pieces = Enumerable.Range(0, _random.Next(4)).Select(_ => Pick(Chance(10) ? s_riskyPieces : s_pieces)).ToList();
        pieces.Insert(_random.Next(pieces.Count + 1), Secret + (Chance(4) ? new string('x', _random.Next(1000, 1030)) : ""));
        return (Chance(10) ? "bare" : "") + Quote(string.Concat(pieces));
    }

    private string[] Flag() =>
        _random.Next(10) switch
        {
            < 4 =>
            [
                Name("--requirepass"),
                Pick("", "--") + Secret + Pick("", "\r", "\n", " b", "\"", "\\x41", "\u00E4", "\u00A0"),
            ],
            4 => ["--requirepass", Pick("", "-", "~", "null")],
            5 => [$"--requirepass {Quote(Secret)}{Pick("", "\n", "\r", "\f", "\ntimeout 700")}"],
            6 => ["--include", Pick(s_patterns)],
            7 => [Pick("--masterauth", "--save"), Pick($"--requirepass {Secret}", "--timeout 701")],
            8 => [Pick("--timeout 702", "--hz 10\ntimeout 703", "-- ")],
            _ => ["--timeout", "704"],
        };

    private string Quote(string text) => Pick(text, $"\"{text}\"", $"'{text}'");

    private string Name(string name) => Chance(15) ? name.ToUpperInvariant() : name;

    private string Space(string usual) =>
        Chance(90) ? usual
        : Chance(80) ? Pick(" ", "\t", " \t ")
        : Pick(" \v", "\f", " \f ");

    private bool Chance(int percent) => _random.Next(100) < percent;

    private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];
}
