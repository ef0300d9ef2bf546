using System.Text.RegularExpressions;

namespace Holdfast.Setup;

/// <summary>The machines of a site.</summary>
internal sealed partial record SiteHosts(string[] Stores, string[] WebServers)
{
    /// <summary>The release of Debian on the three machines: 12 or 13. Null for that of the folder, or else of this machine.</summary>
    public int? Debian { get; init; }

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

        if (Debian is not (null or 12 or 13))
        {
            return "--debian must be 12 or 13.";
        }

        // Patroni 3 does not quote 'any' and 'first' in synchronous_standby_names.
        string[] reserved = ["web", "prometheus", "secrets", "apply", SiteSettings.FileName, "localhost", "any", "first"];
        return Stores.Intersect(reserved).FirstOrDefault() is { } taken
            ? $"the name '{taken}' has another use here. Give the machine's full name."
            : null;
    }

    /// <summary>Joins these with what the folder has, and records the result. The members of etcd and its API do not change with their files.</summary>
    /// <exception cref="IOException">The folder belongs to other machines.</exception>
    public SiteHosts Remember(SetupFolder folder, bool isNew)
    {
        // Version 0.6 has only files for Debian 12, and no record of that.
        var debian =
            int.TryParse(folder.Read("secrets/debian"), out var recorded) ? recorded
            : isNew ? Debian ?? FindOwnDebian()
            : 12;
        SiteHosts all = new(Read("secrets/stores") ?? Stores, [.. (Read("secrets/web-servers") ?? []).Union(WebServers)])
        {
            Debian = debian,
        };
        if (!all.Stores.ToHashSet().SetEquals(Stores) || debian != (Debian ?? debian))
        {
            throw new IOException(
                $"it belongs to the machines {string.Join(' ', all.Stores)} with Debian {debian}. Name those, or use another --folder for a new site."
            );
        }

        if (all.FindMistake() is { } mistake)
        {
            throw new IOException($"in its folder secrets: {mistake}");
        }

        folder.Write("secrets/stores", string.Join(' ', all.Stores));
        folder.Write("secrets/web-servers", string.Join(' ', all.WebServers));
        folder.Write("secrets/debian", $"{debian}");
        return all;

        string[]? Read(string file) => folder.Read(file)?.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>The manual has the operator write the files on one of the three machines.</summary>
    private static int FindOwnDebian()
    {
        const string Release = "/etc/debian_version";
        return File.Exists(Release) && File.ReadAllText(Release).Split('.', '/')[0] is ("12" or "bookworm") ? 12 : 13;
    }

    /// <summary>PostgreSQL cuts the name of a standby after 63 bytes.</summary>
    [GeneratedRegex(@"\A(?=.{1,63}\z)[a-z][a-z0-9]*((\.|-+)[a-z0-9]+)*\z")]
    private static partial Regex HostName();
}
