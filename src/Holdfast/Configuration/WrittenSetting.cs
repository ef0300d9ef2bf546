namespace Holdfast.Configuration;

/// <summary>A known setting or section that somebody wrote, with or without a value.</summary>
internal sealed record WrittenSetting(SettingEntry Entry, SettingSource Source)
{
    /// <summary>Whether it has no value of its own.</summary>
    public bool IsBlank => Entry.IsEmpty || Entry.Kind == TextKind.Section;

    /// <summary>Whether this is the section or a part of it.</summary>
    public bool IsWithin(string section) =>
        Entry.Path == section || Entry.Path.StartsWith($"{section}.", StringComparison.Ordinal);
}
