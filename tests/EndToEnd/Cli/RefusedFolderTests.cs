using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>A data folder that cannot be served as it is: the program names it, changes nothing and ends with exit code 1.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class RefusedFolderTests(FilledFolder filled) : IClassFixture<FilledFolder>, IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();

    private string Data => _folder.Combine("holdfast-data");

    private string Database => Path.Combine(Data, "sessions");

    private string Log => JournalFiles.Newest(Data);

    public async ValueTask InitializeAsync() => await filled.CopyToAsync(_folder);

    public ValueTask DisposeAsync()
    {
        _folder.Dispose();
        return default;
    }

    [Fact]
    public async Task Another_process_holds_it_and_is_not_disturbed()
    {
        await using var first = HoldfastProcess.Start(_folder.Path, ["serve"], FilledFolder.Settings);
        var (main, _) = await first.ServingAsync();

        var (exitCode, _, error) = await HoldfastProcess.RunAsync(_folder.Path, ["serve"], FilledFolder.Settings);

        AssertRefused(exitCode, error, Data, "another process");
        await FilledFolder.AssertAllThereAsync(main);
        Assert.Equal(0, await first.TerminateAsync());
    }

    [Fact]
    public Task A_folder_of_somebody_else() => RefusesAsync(
        () =>
        {
            Directory.Delete(Data, recursive: true);
            Directory.CreateDirectory(Data);
            File.WriteAllText(Path.Combine(Data, "thesis.txt"), "the only copy");
        },
        Data,
        "not a Holdfast store");

    [Fact]
    public Task A_newer_format() => RefusesAsync(
        () => File.WriteAllText(Path.Combine(Data, "FORMAT"), "holdfast embedded store, format 10\n"), Path.Combine(Data, "FORMAT"), "format 10");

    [Fact]
    public Task A_flipped_byte_in_the_log() => RefusesAsync(
        () =>
        {
            var log = Log;
            var bytes = File.ReadAllBytes(log);
            bytes[JournalFiles.SectorsOf(bytes)[^1] + 20] ^= 0x10;
            File.WriteAllBytes(log, bytes);
        },
        Log,
        "damaged or incomplete");

    [Fact]
    public Task A_missing_log() => RefusesAsync(() => File.Delete(Log), Log, "damaged or incomplete");

    [Fact]
    public Task A_missing_CURRENT() => RefusesAsync(() => File.Delete(Path.Combine(Database, "CURRENT")), Database, "CURRENT is missing");

    private async Task RefusesAsync(Action damage, string path, string reason)
    {
        damage();
        var before = Contents();

        var (exitCode, output, error) = await HoldfastProcess.RunAsync(_folder.Path, ["serve"], FilledFolder.Settings);

        AssertRefused(exitCode, error, path, reason);
        Assert.DoesNotContain("\"addresses\"", output, StringComparison.Ordinal);
        Assert.Equal(before, Contents());
    }

    private static void AssertRefused(int exitCode, string error, string path, string reason)
    {
        Assert.True(exitCode == 1, $"exit code {exitCode}: {error}");
        Assert.Contains(path, error, StringComparison.Ordinal);
        Assert.Contains(reason, error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", error, StringComparison.Ordinal);
    }

    /// <summary>Everything that holds data, by name. The reserve is 128 MiB of nothing, and RocksDB may write its log of events.</summary>
    private Dictionary<string, string> Contents() => Directory.EnumerateFiles(Data, "*", SearchOption.AllDirectories)
        .Where(file => !Path.GetFileName(file).StartsWith("LOG", StringComparison.Ordinal) && Path.GetFileName(file) is not ("LOCK" or "RESERVE"))
        .ToDictionary(file => file, file => Convert.ToHexString(File.ReadAllBytes(file)));
}
