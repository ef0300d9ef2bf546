namespace Holdfast.Configuration;

/// <summary>The output of <c>config show</c>: YAML that means the same when it is loaded again, apart from the masked secrets.</summary>
internal static class ShownConfiguration
{
    /// <summary>Each line has a comment with the value's source.</summary>
    public static IEnumerable<(string Setting, string Comment)> Show(this LoadedConfiguration configuration)
    {
        HashSet<string> opened = new(StringComparer.Ordinal);
        foreach (var setting in Settings.All.Where(setting => IsInUse(setting, configuration)))
        {
            foreach (var section in setting.Sections.Where(opened.Add))
            {
                yield return ($"{MarginOf(section)}{section[(section.LastIndexOf('.') + 1)..]}:", "");
            }

            yield return LineOf(setting, configuration);
        }
    }

    private static (string Setting, string Comment) LineOf(Setting setting, LoadedConfiguration configuration)
    {
        var (margin, source) = (MarginOf(setting.Path), configuration.SourceOf(setting.Path));
        if (setting.Show(configuration.Options) is not { } value)
        {
            return ($"{margin}{setting.Key}:", "  # not set");
        }

        var line = $"{setting.Key}: {(setting.IsSecret ? $"\"{SettingFormat.Mask}\"" : value)}";
        return WhyOnlyComment(setting, source, configuration.Options) is { } reason
            ? ($"{margin}# {line}", $"  # {reason}")
            : ($"{margin}{line}", $"  # {source.Place}");
    }

    /// <summary>Returns null unless the setting's line would change the meaning of a file.</summary>
    private static string? WhyOnlyComment(Setting setting, SettingSource source, HoldfastOptions options)
    {
        if (options.Secrets.ContainsKey(setting.Path))
        {
            return $"from {setting.Key}_file";
        }

        if (setting.Secret is { } secret && secret.Show(options) is not null && !options.Secrets.ContainsKey(secret.Path))
        {
            return $"{source.Place}; replaced by {secret.Key}";
        }

        return !source.IsExplicit && ConfigurationRules.DescribeUnset(setting.Path, options) is { } effect
            ? $"{source.Place}; {effect}"
            : null;
    }

    private static bool IsInUse(Setting setting, LoadedConfiguration configuration) =>
        setting.Sections.FirstOrDefault() switch
        {
            "cassandra" => configuration.Options.Cassandra is not null,
            "proxy" => configuration.Options.Proxy.IsSet,
            "postgres" => configuration.Sources.Keys.Any(path => path.StartsWith("postgres.", StringComparison.Ordinal)),
            _ => true,
        };

    private static string MarginOf(string path) => new(' ', 2 * path.Count(letter => letter == '.'));
}
