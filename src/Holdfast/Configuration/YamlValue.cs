namespace Holdfast.Configuration;

/// <summary>A value of a YAML file. An alias is the same object as the value of its anchor.</summary>
/// <param name="kind">How the value is written.</param>
/// <param name="text">A scalar without its quotes.</param>
internal sealed class YamlValue(TextKind kind, string text = "")
{
    public TextKind Kind => kind;

    public string Text => text;

    /// <summary>Of a list.</summary>
    public List<YamlValue> Items { get; } = [];

    /// <summary>Of a section, with those that were merged into it.</summary>
    public List<Key> Keys { get; } = [];

    /// <summary>Whether an alias refers to this value.</summary>
    public bool IsAliased { get; set; }

    /// <summary>
    /// This value and all within it, once for each place where they are used, with their levels below this value.
    /// </summary>
    public IEnumerable<(YamlValue Value, int Level)> Expand(int level = 0) =>
        Items.Concat(Keys.Select(key => key.Value)).SelectMany(inner => inner.Expand(level + 1)).Prepend((this, level));

    public SettingEntry ToEntry(string path, int line)
    {
        var isTextList =
            kind == TextKind.List
            && Items.All(item => item.Kind is TextKind.Plain or TextKind.Quoted && !item.ToEntry("", line).IsEmpty);
        return new SettingEntry(path, line, kind, text, isTextList ? [.. Items.Select(item => item.Text)] : null)
        {
            IsAliased = IsAliased,
        };
    }

    /// <summary>The keys of a section in their order, each section before its own keys.</summary>
    public IEnumerable<SettingEntry> Flatten(string path = "")
    {
        foreach (var key in Keys)
        {
            var inner = path.Length == 0 ? key.Name : $"{path}.{key.Name}";
            yield return key.Value.ToEntry(inner, key.Line);
            foreach (var entry in key.Value.Flatten(inner))
            {
                yield return entry;
            }
        }
    }

    internal sealed record Key(string Name, int Line, YamlValue Value);
}
