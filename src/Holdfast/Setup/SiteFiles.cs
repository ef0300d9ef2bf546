using Holdfast.Frameworks;

namespace Holdfast.Setup;

/// <summary>Writes the folder of each machine from the templates, and from the names, settings and secrets of a site.</summary>
internal static class SiteFiles
{
    /// <summary>All web servers share one certificate with this name, so a new one needs no new files.</summary>
    private const string ProxyName = "holdfast-proxy";

    private const string Receivers = "prometheus/alertmanager.yml";

    private static readonly string[] s_filesOfInstance =
    [
        "redis-password",
        "postgres-password",
        "move-password",
        "listing-key",
        "storage-key",
    ];

    /// <summary>Returns whether this was the first run in the folder.</summary>
    /// <param name="frameworks">Those of <c>--framework</c>; null without it.</param>
    public static bool Write(
        SiteHosts hosts,
        SetupFolder folder,
        DateTimeOffset now,
        IReadOnlyList<NamedFramework>? frameworks = null
    )
    {
        var isNew = !folder.Has("web/proxy.yaml");
        hosts = hosts.Remember(folder, isNew);
        SiteSecrets secrets = new(folder, isNew, now);
        var authority = SiteCertificates.Split(secrets.Authority).Certificate;
        var values = ValuesOf(hosts, secrets);
        var own = KeepOwn(SiteSettings.FileName, "site/settings.yaml");
        var withFrameworks = frameworks is null ? own : SiteSettings.AddFrameworks(own, frameworks);
        var settings = SiteSettings.Join(withFrameworks, SiteTemplates.Fill("store/holdfast.yaml", values));
        var links = AlertLinks.Parse(KeepOwn(AlertLinks.FileName, "site/links.txt"));
        if (withFrameworks != own)
        {
            folder.Write(SiteSettings.FileName, withFrameworks);
        }

        KeepOwn(Receivers, "site/alertmanager.yml");

        WrittenVersions.Note(folder, hosts.Stores); // version 0.6 has kept no record
        foreach (var host in hosts.Stores)
        {
            values["host"] = host;
            var peers = hosts.Stores.Except([host]).ToList();
            values["peers"] = string.Join(' ', peers);
            values["etcd-peers"] = string.Join(',', peers.Select(peer => $"https://{peer}:2379"));
            Fill("store", host);
            folder.Write($"{host}/holdfast.yaml", settings);
            WriteIdentity($"{host}/", secrets.CertificateOf($"machines/{host}", host, isMember: true));
            WriteIdentity($"{host}/instance-", secrets.CertificateOf($"instances/{host}", host, isMember: false));
            Array.ForEach(s_filesOfInstance, name => folder.Write($"{host}/{name}", values.GetValueOrDefault(name, "")));
            folder.Write($"{host}/move-ca.pem", secrets.MoveAuthority ?? "");
        }

        WriteIdentity("web/", secrets.CertificateOf(ProxyName, ProxyName, isMember: false));
        Fill("web", "web");
        Fill("prometheus", "prometheus", links.ApplyTo);
        folder.Write("apply", SiteTemplates.Fill("site/apply", values));
        var written = WrittenVersions.Note(folder, hosts.Stores);
        foreach (var target in hosts.Stores.Concat(["web", "prometheus"]))
        {
            folder.Write($"{target}/ca.pem", authority);
            folder.Write($"{target}/common.sh", SiteTemplates.Read("site/common.sh"));
            folder.Write($"{target}/written", written);
        }

        return isNew;

        string KeepOwn(string name, string template)
        {
            if (!folder.Has(name))
            {
                folder.Write(name, SiteTemplates.Read(template));
            }

            return folder.ReadWhole(name)!;
        }

        void Fill(string kind, string target, Func<string, string>? edit = null)
        {
            foreach (var name in SiteTemplates.List(kind).Except(["holdfast.yaml"]))
            {
                var text = SiteTemplates.Fill($"{kind}/{name}", values);
                folder.Write($"{target}/{name}", edit is null ? text : edit(text));
            }
        }

        void WriteIdentity(string start, string pem)
        {
            var (certificate, key) = SiteCertificates.Split(pem);
            folder.Write($"{start}cert.pem", certificate);
            folder.Write($"{start}key.pem", key);
        }
    }

    private static Dictionary<string, string> ValuesOf(SiteHosts hosts, SiteSecrets secrets)
    {
        string[] generated = ["postgres-password", "listing-key", "superuser-password", "replication-password"];
        var values = generated.ToDictionary(name => name, secrets.PasswordOf);
        values["storage-key"] = secrets.StorageSecrets();
        values["redis-password"] = secrets.TidyPasswordsOfClients();
        if (secrets.MovePassword is { } movePassword)
        {
            values["move-password"] = movePassword;
        }

        if (secrets.MoveAuthority is { } moveAuthority)
        {
            values["move-ca"] = moveAuthority;
        }

        values["stores"] = string.Join(' ', hosts.Stores);
        values["web"] = string.Join(' ', hosts.WebServers);
        values["etcd-members"] = string.Join(',', hosts.Stores.Select(host => $"{host}=https://{host}:2380"));
        values["debian"] = values[$"debian-{hosts.Debian}"] = $"{hosts.Debian}";
        values["dcs"] = SiteTemplates.Fill("store/patroni-dcs.yml", values).TrimEnd().ReplaceLineEndings("\n    ");
        return values;
    }
}
