using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Setup;

/// <summary>The checksums of all versions of the settings and passwords that a folder has ever had.</summary>
/// <remarks>
/// The script <c>install</c> replaces only those. So it takes back neither a change by hand, nor one from a newer copy of the folder.
/// </remarks>
internal static class WrittenVersions
{
    private const string Record = "secrets/written";

    private static readonly string[] s_ofStores = ["holdfast.yaml", "patroni.yml", "etcd", "redis-password", "move-password"];

    /// <summary>Adds the files that the folder has now, and returns all checksums as lines.</summary>
    public static string Note(SetupFolder folder, IEnumerable<string> stores)
    {
        string[] files =
        [
            .. stores.SelectMany(host => s_ofStores.Select(name => $"{host}/{name}")),
            "web/proxy.yaml",
            "prometheus/prometheus.yml",
            "prometheus/alertmanager.yml",
        ];
        var sums = files
            .Select(folder.ReadWhole)
            .OfType<string>()
            .Select(text => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text))));
        var lines = string.Join('\n', (folder.Read(Record) ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries).Union(sums));
        folder.Write(Record, lines);
        return lines;
    }
}
