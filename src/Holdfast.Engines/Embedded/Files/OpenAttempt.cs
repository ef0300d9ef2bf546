using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>
/// The files of a closed database, before an attempt to open it. Opening writes the logs to new table files. If the disk fills up
/// meanwhile, RocksDB leaves those files behind, and they take the space that the next attempt needs.
/// </summary>
internal sealed class OpenAttempt(string database)
{
    private readonly string[] _tables = Directory.GetFiles(database, "*.sst");
    private readonly string _manifest = DescribeManifest(database);

    /// <summary>Deletes the table files of the failed attempt. Keeps them if the manifest has changed: it may name them.</summary>
    public void RemoveLeftovers()
    {
        if (DescribeManifest(database) != _manifest)
        {
            return;
        }

        foreach (string table in Directory.GetFiles(database, "*.sst").Except(_tables))
        {
            File.Delete(table);
        }

        AtomicFile.SyncFolder(database); // some file systems reuse space only after that
        Platform.Current.CommitFreedSpace(database);
    }

    private static string DescribeManifest(string database)
    {
        string current = File.ReadAllText(Path.Combine(database, "CURRENT")).TrimEnd('\n');
        FileInfo? manifest = new DirectoryInfo(database).GetFiles("MANIFEST-*").FirstOrDefault(file => file.Name == current);
        return $"{current} {manifest?.Length}";
    }
}
