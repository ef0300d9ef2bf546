using System.Text.RegularExpressions;

namespace Holdfast.Setup;

/// <summary>The machines of a site.</summary>
internal sealed partial record SiteHosts(string[] Stores, string[] WebServers)
{
    /// <summary>The names go into scripts, YAML and paths without quotes. So this admits only what is safe in all of them.</summary>
    public string? FindMistake()
    {
        if (Stores.Length != 3 || Stores.Distinct().Count() != 3)
        {
            return "name three different machines, as in 'holdfast setup store1 store2 store3'.";
        }

        if (Stores.Concat(WebServers).FirstOrDefault(name => !HostName().IsMatch(name)) is { } invalid)
        {
            return $"'{invalid}' is no host name for this set-up. Begin with a letter, and use at most 63 lower-case letters, digits, hyphens and dots.";
        }

        return Stores.Intersect(["web", "prometheus", "secrets", "localhost"]).FirstOrDefault() is { } taken
            ? $"the name '{taken}' has another use here. Give the machine's full name."
            : null;
    }

    /// <summary>PostgreSQL cuts the name of a standby after 63 bytes.</summary>
    [GeneratedRegex(@"\A(?=.{1,63}\z)[a-z][a-z0-9]*((\.|-+)[a-z0-9]+)*\z")]
    private static partial Regex HostName();
}
