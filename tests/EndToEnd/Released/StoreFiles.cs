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
                ["restore", source],
                ("HOLDFAST__STORAGE__EMBEDDED__PATH", data)
            );
            Assert.True(restore.ExitCode == 0, restore.Error);
            return;
        }

        foreach (string file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(data, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }
}
