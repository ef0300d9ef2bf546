using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests;

/// <summary>A temporary folder for one store, and ways to open it.</summary>
internal sealed class DataFolder : IDisposable
{
    public DataFolder(string? under = null) => Path = under ?? Directory.CreateTempSubdirectory("holdfast-test-").FullName;

    public string Path { get; }

    /// <summary>The store's own folder, within.</summary>
    public string Data => System.IO.Path.Combine(Path, "data");

    public string Database => System.IO.Path.Combine(Data, "sessions");

    public EmbeddedStoreOptions Options => new() { Path = Data, MinFreeBytes = 0 };

    public EmbeddedSessionStore Open(TimeProvider? time = null, Action<EmbeddedStoreOptions>? change = null)
    {
        EmbeddedStoreOptions options = Options;
        change?.Invoke(options);
        return EmbeddedSessionStore.Open(
            options, time ?? TimeProvider.System, NullLogger<EmbeddedSessionStore>.Instance);
    }

    /// <summary>The file of the journal that takes the writes.</summary>
    public string NewestLog() => JournalFiles.Newest(Data);

    /// <summary>A copy of the files of an open store, as a kill would leave them. No merge may run meanwhile.</summary>
    public DataFolder Copy() => CopyOf(Data);

    public static DataFolder CopyOf(string data)
    {
        DataFolder copy = new();
        foreach (string file in Directory.GetFiles(data, "*", SearchOption.AllDirectories))
        {
            string target = System.IO.Path.Combine(copy.Data, System.IO.Path.GetRelativePath(data, file));
            Directory.CreateDirectory(System.IO.Path.GetDirectoryName(target)!);
            if (System.IO.Path.GetFileName(file) is not ("LOCK" or "RESERVE" or "CLOCK.tmp"))
            {
                File.Copy(file, target);
            }
        }

        return copy;
    }

    /// <summary>Asserts that the store does not open, that the message has a path and a reason, and that no file changes.</summary>
    public void AssertRefused(string path, string reason = "damaged or incomplete")
    {
        Dictionary<string, string> before = Snapshot();

        StoreOpenException refusal = Assert.Throws<StoreOpenException>(() => Open());

        Assert.Contains(path, refusal.Message, StringComparison.Ordinal);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, Snapshot());
    }

    /// <summary>Names and contents of everything that holds data: to show that nothing was changed.</summary>
    public Dictionary<string, string> Snapshot() => Directory
        .EnumerateFiles(Data, "*", SearchOption.AllDirectories)
        .Where(file => !System.IO.Path.GetFileName(file).StartsWith("LOG", StringComparison.Ordinal)
            && System.IO.Path.GetFileName(file) is not ("LOCK" or "RESERVE"))
        .ToDictionary(file => file, file => Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(File.ReadAllBytes(file))));

    /// <summary>The files of a closed store or a backup that contain a text.</summary>
    public static string[] FilesWith(string text, string folder) =>
    [
        .. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Where(file => System.IO.Path.GetFileName(file) != "RESERVE")
            .Where(file => File.ReadAllBytes(file).AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0),
    ];

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
