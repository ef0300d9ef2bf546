using System.Text.RegularExpressions;

namespace Holdfast.Setup;

/// <summary>The operator's addresses of the manual and of Grafana, which replace the samples in the alert rules.</summary>
internal sealed partial record AlertLinks(string Manual, string Grafana)
{
    public const string FileName = "prometheus/links.txt";

    private static readonly AlertLinks s_samples = new("https://holdfast.example/docs", "https://grafana.example");

    /// <exception cref="IOException">A line is wrong.</exception>
    public static AlertLinks Parse(string text)
    {
        var links = s_samples;
        foreach (var (index, line) in text.Split('\n').Index())
        {
            links = line.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries) switch
            {
                [] or [['#', ..], ..] => links,
                ["manual", var url] when PlainUrl().IsMatch(url) => links with { Manual = url.TrimEnd('/') },
                ["grafana", var url] when PlainUrl().IsMatch(url) => links with { Grafana = url.TrimEnd('/') },
                _ => throw new IOException(
                    $"{FileName}, line {index + 1}: expected 'manual' or 'grafana', and then an address such as https://wiki.example/holdfast."
                ),
            };
        }

        return links;
    }

    public string ApplyTo(string rules) =>
        rules
            .Replace(s_samples.Manual, Manual, StringComparison.Ordinal)
            .Replace(s_samples.Grafana, Grafana, StringComparison.Ordinal);

    /// <summary>The rules append a path, and both YAML and Prometheus's templates must take the address as plain text.</summary>
    [GeneratedRegex(@"\Ahttps?://[\w.~:/%@+=-]+\z")]
    private static partial Regex PlainUrl();
}
