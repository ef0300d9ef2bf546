using Holdfast.Options;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Holdfast.Configuration;

internal enum TextKind
{
    /// <summary>Text without quotes.</summary>
    Plain,
    Quoted,
    List,
    Section,
    Variable,
}

/// <summary>One key of a configuration file, or one environment variable.</summary>
/// <param name="Path">The key with its sections, such as <c>limits.max_ttl</c>.</param>
/// <param name="Line">Where the key is, counted from 1.</param>
/// <param name="Kind">How the value is written.</param>
/// <param name="Text">The value without quotes.</param>
/// <param name="Items">A list's values; null when one of them is no text.</param>
internal sealed record SettingEntry(string Path, int Line, TextKind Kind, string Text = "", IReadOnlyList<string>? Items = null)
{
    /// <summary>The key has no value.</summary>
    public bool IsEmpty => Kind == TextKind.Plain && Text is "" or "~" or "null" or "Null" or "NULL";

    /// <summary>Whether the value has an anchor that an alias uses.</summary>
    public bool IsAliased { get; init; }

    /// <summary>Whether a carriage return at the end belongs to the value, as it does in <c>requirepass</c> of Redis.</summary>
    public bool IsExact { get; init; }
}

/// <summary>
/// Turns a YAML file into a flat list of settings. Reads the parser's events, so that every error has its line. Limits the depth
/// and the expansion of aliases, and refuses tags.
/// </summary>
/// <remarks>
/// .NET's configuration library loses the lines and ignores unknown names. YamlDotNet's object reader stops at the first mistake.
/// </remarks>
internal sealed class YamlSettingsFile(string text, Action<int, string> report)
{
    private const int MaxBytes = 256 * 1024;

    /// <summary>The deepest setting is in the third section.</summary>
    private const int MaxDepth = 8;

    /// <summary>How many values all aliases together may stand for.</summary>
    private const int MaxAliasedValues = 10_000;

    /// <summary>How much text all aliases together may stand for. The settings copy it, for example to join a list of hosts.</summary>
    private const int MaxAliasedLetters = 1_000_000;

    private readonly Parser _parser = new(new YamlScanner(text));
    private readonly Dictionary<AnchorName, YamlValue> _anchors = [];
    private int _aliasedValues;
    private int _aliasedLetters;

    /// <summary>Returns the file's entries in their order, each section before its keys. Reports each error with its line.</summary>
    public static IReadOnlyList<SettingEntry> Read(Stream stream, Action<int, string> report) =>
        ReadText(stream, report) is { } text ? new YamlSettingsFile(text, report).ReadDocument() : [];

    private static string? ReadText(Stream stream, Action<int, string> report)
    {
        if (TextFile.Read(stream, MaxBytes) is not { } file)
        {
            report(1, $"the file is larger than {MaxBytes / 1024} KiB: this cannot be a configuration");
            return null;
        }

        if (!file.IsValid)
        {
            report(file.LastLine, TextFile.Problem);
            return null;
        }

        var text = file.Text;
        var control = Array.FindIndex(text.ToCharArray(), letter => letter is (< ' ' and not ('\t' or '\n' or '\r')) or '\x7f');
        if (control >= 0)
        {
            report(1 + text.AsSpan(0, control).Count('\n'), $"control character U+{(int)text[control]:X4}: a configuration is plain text");
            return null;
        }

        var ofRedis = RedisDirectives.Explain(text);
        ofRedis.ForEach(error => report(error.Line, error.Message));
        return ofRedis.Count == 0 ? text : null;
    }

    private List<SettingEntry> ReadDocument()
    {
        List<SettingEntry> entries = [];
        try
        {
            var hasDocument = false;
            while (_parser.MoveNext())
            {
                if (_parser.Current is not DocumentStart start)
                {
                    continue;
                }

                if (hasDocument)
                {
                    report(LineOf(start), "a second document ('---') begins here: a configuration is one document");
                    break;
                }

                hasDocument = true;
                var first = Next();
                var root = ReadValue(first, 0);
                entries.AddRange(root.Flatten());
                if (root.ToEntry("", 1) is { Kind: not TextKind.Section, IsEmpty: false })
                {
                    report(LineOf(first), "expected settings as 'key: value'");
                }
            }

            return entries;
        }
        catch (MaximumRecursionLevelReachedException tooDeep)
        {
            report((int)tooDeep.Start.Line, tooDeep.Message);
        }
        catch (YamlException malformed)
        {
            ReportMalformed((int)malformed.Start.Line, (int)malformed.End.Line, malformed.Message);
        }
        catch (Exception failure) when (failure is InvalidOperationException or ArgumentException)
        {
            // The parser throws these for some texts that are not YAML.
            var line = _parser.Current is { } last ? LineOf(last) : 1;
            ReportMalformed(line, line, "it cannot be understood from here on");
        }

        return [];
    }

    private YamlValue ReadValue(ParsingEvent current, int depth)
    {
        CheckDepth(current, depth);
        if (current is AnchorAlias alias)
        {
            return ReadAlias(alias, depth);
        }

        if (current is NodeEvent { Tag.IsEmpty: false })
        {
            report(LineOf(current), "tags ('!type') are not supported: every setting has its type already");
        }

        var value = current switch
        {
            Scalar scalar => new YamlValue(scalar.Style is ScalarStyle.Plain ? TextKind.Plain : TextKind.Quoted, scalar.Value),
            MappingStart => ReadSection(depth),
            SequenceStart => ReadList(depth),
            _ => throw new SyntaxErrorException(current.Start, current.End, "a value is missing"),
        };

        // An anchor is known only after its value, so no value can contain itself.
        if (current is NodeEvent { Anchor: { IsEmpty: false } anchor })
        {
            _anchors[anchor] = value;
        }

        return value;
    }

    private YamlValue ReadAlias(AnchorAlias alias, int depth)
    {
        if (!_anchors.TryGetValue(alias.Value, out var value))
        {
            report(LineOf(alias),
                "this alias ('*name') has no anchor ('&name') before it: add one, or put text that starts with '*' in quotes");
            return new YamlValue(TextKind.Plain);
        }

        foreach (var (inner, level) in value.Expand())
        {
            CheckDepth(alias, depth + level);
            _aliasedLetters += inner.Text.Length;
            if (++_aliasedValues > MaxAliasedValues || _aliasedLetters > MaxAliasedLetters)
            {
                throw new MaximumRecursionLevelReachedException(
                    alias.Start, alias.End,
                    $"the aliases stand for more than {MaxAliasedValues} values or {MaxAliasedLetters} characters: this cannot be a configuration");
            }
        }

        value.IsAliased = true;
        return value;
    }

    private YamlValue ReadList(int depth)
    {
        YamlValue list = new(TextKind.List);
        for (var item = Next(); item is not SequenceEnd; item = Next())
        {
            list.Items.Add(ReadValue(item, depth + 1));
        }

        return list;
    }

    private YamlValue ReadSection(int depth)
    {
        YamlValue section = new(TextKind.Section);
        Dictionary<string, int> lines = new(StringComparer.Ordinal);
        List<YamlValue.Key> merged = [];
        for (var current = Next(); current is not MappingEnd; current = Next())
        {
            var (key, line) = (ReadValue(current, depth + 1), LineOf(current));
            var name = SettingFormat.Abbreviate(key.Text); // no setting's name is longer
            var value = ReadValue(Next(), depth + 1);
            if (key.Kind is not (TextKind.Plain or TextKind.Quoted))
            {
                report(line, "a key must be a plain word");
            }
            else if (name.Contains(YamlSyntaxError.NoBreakSpace, StringComparison.Ordinal))
            {
                report(line, YamlSyntaxError.HasNoBreakSpace);
            }
            else if (!lines.TryAdd(name, line))
            {
                report(line, $"'{name}' is given twice in one section, first on line {lines[name]}: keep one of them");
            }
            else if (name == "<<" && key.Kind == TextKind.Plain)
            {
                merged.AddRange(KeysToMerge(value, line));
            }
            else
            {
                section.Keys.Add(new YamlValue.Key(name, line, value));
            }
        }

        // The section's own keys have priority, and then those of the first section that is merged.
        section.Keys.InsertRange(0, merged.Where(key => lines.TryAdd(key.Name, key.Line)));
        return section;
    }

    private IEnumerable<YamlValue.Key> KeysToMerge(YamlValue value, int line)
    {
        var sections = value.Kind == TextKind.List ? value.Items : [value];
        if (sections.Any(section => section.Kind != TextKind.Section))
        {
            report(line, "a merge key ('<<') needs a section of keys, or a list of such sections");
        }

        return sections.SelectMany(section => section.Keys);
    }

    private static void CheckDepth(ParsingEvent current, int depth)
    {
        if (depth > MaxDepth)
        {
            throw new MaximumRecursionLevelReachedException(current.Start, current.End, $"nested deeper than {MaxDepth} levels: no setting is there");
        }
    }

    private ParsingEvent Next() =>
        _parser.MoveNext() && _parser.Current is { } current ? current : throw new SyntaxErrorException("the file ends too early");

    private static int LineOf(ParsingEvent current) => (int)Math.Max(1, current.Start.Line);

    private void ReportMalformed(int started, int failed, string message)
    {
        var error = YamlSyntaxError.Explain(text, started, failed, message);
        report(error.Line, error.Message);
    }
}
