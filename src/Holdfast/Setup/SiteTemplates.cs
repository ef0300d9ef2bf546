using System.Text.RegularExpressions;

namespace Holdfast.Setup;

/// <summary>The files of the folder <c>Templates</c>.</summary>
/// <remarks>
/// <c>{{NAME}}</c> stands for a value, and <c>{{NAME:PORT}}</c> for each host of a value with that port. A line that begins with
/// <c>{{if NAME}}</c> stays only if there is such a value.
/// </remarks>
internal static partial class SiteTemplates
{
    private const string Prefix = "setup/";

    /// <summary>The names of the files in a folder, and in those below it.</summary>
    public static IEnumerable<string> List(string folder) =>
        from name in Resources.Keys
        where name.StartsWith($"{folder}/", StringComparison.Ordinal)
        select name[(folder.Length + 1)..];

    public static string Read(string name)
    {
        using StreamReader reader = new(typeof(SiteTemplates).Assembly.GetManifestResourceStream(Resources[name])!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    public static string Fill(string name, IReadOnlyDictionary<string, string> values)
    {
        var chosen = ConditionalLine()
            .Replace(Read(name), line => values.ContainsKey(line.Groups["name"].Value) ? line.Groups["text"].Value : "");
        return Placeholder()
            .Replace(chosen, placeholder =>
            {
                var (value, port) = (values[placeholder.Groups["name"].Value], placeholder.Groups["port"]);
                return port.Success
                    ? string.Join(',', value.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(host => host + port.Value))
                    : value;
            });
    }

    /// <summary>By their paths with slashes. A build on Windows has backslashes in the names.</summary>
    private static Dictionary<string, string> Resources { get; } =
        typeof(SiteTemplates)
            .Assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal))
            .ToDictionary(name => name[Prefix.Length..].Replace('\\', '/'));

    [GeneratedRegex(@"^\{\{if (?<name>[a-z0-9-]+)\}\}(?<text>.*\n)", RegexOptions.Multiline)]
    private static partial Regex ConditionalLine();

    [GeneratedRegex(@"\{\{(?<name>[a-z-]+)(?<port>:[0-9]+)?\}\}")]
    private static partial Regex Placeholder();
}
