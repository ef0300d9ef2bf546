using Holdfast.Configuration;

namespace Holdfast.Move.Checks;

/// <summary>A setting that <c>move check</c> adds to a configuration.</summary>
/// <param name="Value">As YAML.</param>
internal sealed record ProposedSetting(string Value, string Comment)
{
    /// <summary>Returns a configuration file with the given settings and the proposed ones. A secret is only named, in a comment.</summary>
    /// <param name="proposed">By path.</param>
    public static IEnumerable<string> AddTo(LoadedConfiguration given, IReadOnlyDictionary<string, ProposedSetting> proposed)
    {
        foreach (var setting in Settings.All)
        {
            if (proposed.TryGetValue(setting.Path, out var one))
            {
                yield return $"{setting.Path}: {one.Value}  # {one.Comment}";
            }
            else if (given.SourceOf(setting.Path).IsExplicit && setting.Show(given.Options) is { } value)
            {
                yield return setting.IsSecret ? $"# {setting.Path}: add it as you have it" : $"{setting.Path}: {value}";
            }
        }
    }
}
