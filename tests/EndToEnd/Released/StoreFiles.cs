using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>The files in <c>Stores/</c>. No test may open them in place.</summary>
internal static class StoreFiles
{
    public static string PathOf(params string[] names) =>
        RepositoryRoot.Combine(["tests", "EndToEnd", "Released", "Stores", .. names]);

    /// <summary>Copies a data folder, or restores a backup.</summary>
    /// <param name="data">The new data folder. Its parent must exist.</param>
    public static async Task InstallAsync(string store, string data)
    {
        string source = PathOf(store);
        if (File.Exists(Path.Combine(source, "BACKUP")))
        {
            var restore = await Testing.HoldfastProcess.RunAsync(
                Path.GetDirectoryName(data)!,
                ["restore", source, "--keep-sessions"],
                ("HOLDFAST__STORAGE__EMBEDDED__PATH", data)
            );
            Assert.True(restore.ExitCode == 0, restore.Error);
            return;
        }

        Copy(store, data);
    }

    /// <summary>Loads the output of <c>pg_dump</c> in a folder into an empty database.</summary>
    public static async Task LoadDumpAsync(string folder, string url)
    {
        string dump = PathOf(folder, "dump.sql");
        string psql = Path.Combine(RealPostgres.Programs, "psql");
        (bool isLoaded, string printed) = await ForeignProgram.RunAsync(".", psql, "-v", "ON_ERROR_STOP=1", "-f", dump, url);
        Assert.True(isLoaded, printed);
    }

    public static void Copy(string folder, string target)
    {
        string source = PathOf(folder);
        foreach (string file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(target, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }
}
