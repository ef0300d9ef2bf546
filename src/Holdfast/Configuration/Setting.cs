namespace Holdfast.Configuration;

/// <summary>One setting.</summary>
/// <param name="Path">The key with its sections, such as <c>limits.max_ttl</c>.</param>
/// <param name="Description">The valid values.</param>
/// <param name="Summary">The effect of the setting, in one line.</param>
/// <param name="Apply">Sets the option to an entry's value. Returns null, or an error message if the value is invalid.</param>
/// <param name="Show">The option's value as YAML; null when it is not set.</param>
internal sealed record Setting(
    string Path,
    string Description,
    string Summary,
    Func<SettingEntry, HoldfastOptions, string?> Apply,
    Func<HoldfastOptions, string?> Show
)
{
    /// <summary>Shown as asterisks.</summary>
    public bool IsSecret { get; init; }

    public bool IsKaskKey { get; init; }

    /// <summary>Whether the value names a file or a folder.</summary>
    public bool IsPath { get; init; }

    /// <summary>The setting whose value is in the file that this one names.</summary>
    public Setting? Secret { get; init; }

    /// <summary>The path of another setting, if this one is only a second name for it.</summary>
    public string? SameAs { get; init; }

    /// <summary>The same for all settings that set one option, such as a secret and its file.</summary>
    public string Identity => SameAs ?? Secret?.Path ?? Path;

    public string Key => Path[(Path.LastIndexOf('.') + 1)..];

    /// <summary>The environment variable that overrides the file: <c>HOLDFAST__LIMITS__MAX_TTL</c>.</summary>
    public string Variable => $"HOLDFAST__{Path.Replace(".", "__", StringComparison.Ordinal).ToUpperInvariant()}";

    /// <summary>The paths of the sections around the key, outermost first.</summary>
    public IEnumerable<string> Sections =>
        Enumerable.Range(0, Path.Length).Where(index => Path[index] == '.').Select(index => Path[..index]);
}
