using System.Text.RegularExpressions;

namespace Holdfast.Setup;

/// <summary>Fills the files of the folder <c>Templates</c> with the names and secrets of a site.</summary>
internal static partial class SiteFiles
{
    /// <summary>All web servers share one certificate with this name, so a new one needs no new files.</summary>
    private const string ProxyName = "holdfast-proxy";

    private static readonly string[] s_filesOfInstance = ["redis-password", "postgres-password", "listing-key"];

    /// <summary>Returns whether this was the first run in the folder.</summary>
    public static bool Write(SiteHosts hosts, SetupFolder folder, DateTimeOffset now)
    {
        var isNew = !folder.Has("web/proxy.yaml");
        hosts = Remember(hosts, folder);
        SiteSecrets secrets = new(folder, isNew, now);
        var authority = SiteCertificates.Split(secrets.Authority).Certificate;
        var values = s_filesOfInstance
            .Concat(["superuser-password", "replication-password"])
            .ToDictionary(name => name, secrets.PasswordOf);
        values["etcd-members"] = string.Join(',', hosts.Stores.Select(host => $"{host}=https://{host}:2380"));
        foreach (var host in hosts.Stores)
        {
            values["host"] = host;
            values["etcd-peers"] = string.Join(',', hosts.Stores.Except([host]).Select(peer => $"https://{peer}:2379"));
            Fill("store", host, secrets.CertificateOf(host, isMember: true));
            Array.ForEach(s_filesOfInstance, name => folder.Write($"{host}/{name}", values[name]));
        }

        Fill("web", "web", secrets.CertificateOf(ProxyName, isMember: false));
        Fill("prometheus", "prometheus", identity: null);
        return isNew;

        void Fill(string kind, string target, string? identity)
        {
            foreach (var (name, template) in ReadTemplates(kind))
            {
                folder.Write($"{target}/{name}", Placeholder().Replace(template, ValueOf));
            }

            folder.Write($"{target}/ca.pem", authority);
            if (identity is not null)
            {
                var (certificate, key) = SiteCertificates.Split(identity);
                folder.Write($"{target}/cert.pem", certificate);
                folder.Write($"{target}/key.pem", key);
            }
        }

        string ValueOf(Match placeholder) =>
            placeholder.Groups[1].Value.Split(':') switch
            {
                ["stores", var port] => string.Join(',', hosts.Stores.Select(host => $"{host}:{port}")),
                ["web", var port] => string.Join(',', hosts.WebServers.Select(host => $"{host}:{port}")),
                var name => values[name[0]],
            };
    }

    /// <summary>The members of etcd do not change with their files. The web servers stay, unless others are named.</summary>
    private static SiteHosts Remember(SiteHosts hosts, SetupFolder folder)
    {
        var (stores, web) = (
            Read("secrets/stores") ?? hosts.Stores,
            hosts.WebServers is [] ? Read("secrets/web-servers") ?? [] : hosts.WebServers
        );
        if (!stores.ToHashSet().SetEquals(hosts.Stores))
        {
            throw new IOException(
                $"it belongs to the machines {string.Join(' ', stores)}. Name those, or use another --folder for a new site."
            );
        }

        folder.Write("secrets/stores", string.Join(' ', stores));
        folder.Write("secrets/web-servers", string.Join(' ', web));
        return new(stores, web);

        string[]? Read(string file) => folder.Read(file)?.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    private static IEnumerable<(string Name, string Text)> ReadTemplates(string kind)
    {
        var (assembly, prefix) = (typeof(SiteFiles).Assembly, $"setup/{kind}");
        foreach (
            var resource in assembly.GetManifestResourceNames().Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
        )
        {
            using StreamReader reader = new(assembly.GetManifestResourceStream(resource)!);
            yield return (resource[(prefix.Length + 1)..], reader.ReadToEnd());
        }
    }

    [GeneratedRegex(@"\{\{([a-z0-9:-]+)\}\}")]
    private static partial Regex Placeholder();
}
