using System.Text;
using Holdfast.Configuration;
using Holdfast.Frameworks;

namespace Holdfast.Setup;

/// <summary>Joins the operator's <c>settings.yaml</c> with the shipped settings. So each machine has one file with all that holds.</summary>
internal static class SiteSettings
{
    public const string FileName = "settings.yaml";

    private const string Frameworks = "sessions.frameworks";

    /// <summary>The proxies, Prometheus and the scripts rely on the other shipped settings.</summary>
    private static readonly string[] s_adjustable = ["service_name", "base_uri", "limits.max_connections_per_client"];

    /// <summary>The operator's lines come first, so an error has the line of their file.</summary>
    /// <param name="shipped">Has one setting on each line, with its whole path.</param>
    /// <exception cref="IOException">A setting is wrong.</exception>
    public static string Join(string own, string shipped)
    {
        var overridden = YamlSettingsFile
            .Read(Open(own), report: (_, _) => { })
            .Where(entry => !entry.IsEmpty)
            .Select(entry => entry.Path)
            .ToHashSet();
        var lines = shipped.Split('\n');
        if (lines.Select(PathOf).Intersect(overridden).Except(s_adjustable).FirstOrDefault() is { } reserved)
        {
            throw new IOException(
                $"{FileName}: {reserved}: the set-up sets this itself, and its other files rely on that. Remove it."
            );
        }

        var kept = lines.Where(line => !overridden.Contains(PathOf(line)));
        var joined = $"{WithoutEndMarker(own.TrimEnd())}\n{string.Join('\n', kept)}";
        var errors = ConfigurationLoader
            .Load(FileName, () => Open(joined), new Dictionary<string, string>(), needsSecrets: false)
            .Errors;
        return errors.Count == 0 ? joined : throw new IOException(string.Join('\n', errors));
    }

    /// <summary>Returns the frameworks that the operator's file names, even if it has mistakes elsewhere.</summary>
    public static IReadOnlyList<NamedFramework> FrameworksIn(string own)
    {
        var entry = YamlSettingsFile.Read(Open(own), report: (_, _) => { }).LastOrDefault(one => one.Path == Frameworks);
        return entry is not null && SettingFormat.FrameworkList().Read(entry, out var named) is null ? named! : [];
    }

    /// <summary>Returns the operator's file with a line for the frameworks, so that each setting has one home.</summary>
    /// <exception cref="IOException">The file names other frameworks.</exception>
    public static string AddFrameworks(string own, IReadOnlyList<NamedFramework> frameworks)
    {
        var format = SettingFormat.FrameworkList().Format;
        return format(FrameworksIn(own)) switch
        {
            null => $"{WithoutEndMarker(own.TrimEnd()).TrimEnd()}\n{Frameworks}: {format(frameworks)}\n",
            var present when present == format(frameworks) => own,
            var present => throw new IOException(
                $"{FileName} has '{Frameworks}: {present}'. Change that line, and leave out --framework."
            ),
        };
    }

    private static string PathOf(string line) => line.Split(':')[0];

    private static string WithoutEndMarker(string yaml) => yaml.EndsWith("\n...", StringComparison.Ordinal) ? yaml[..^3] : yaml;

    private static MemoryStream Open(string text) => new(Encoding.UTF8.GetBytes(text));
}
