using Holdfast.Engines.Embedded.Backup;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Files;

/// <summary>A store of version 0.1, whose files have readable ids and values, is encrypted when it is opened.</summary>
public sealed class ConversionTests : IDisposable
{
    // Made by version 0.1: half of the entries are in a table, and half in the log.
    private static readonly string Backup = RepositoryRoot.Combine("tests", "Unit", "Engines", "Embedded", "Files", "backup-of-0.1");

    private readonly DataFolder _folder = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(56));

    private string OldDatabase => Path.Combine(_folder.Data, "db");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_old_backup_can_be_restored()
    {
        await RestoreAsync();
        Assert.NotEmpty(DataFolder.FilesWith("KEYMARKER", _folder.Data));

        await AssertConvertedAsync(_folder.Data);
    }

    [Fact]
    public async Task A_clock_that_is_ahead_during_the_conversion_loses_nothing()
    {
        await RestoreAsync();
        await _folder.Open(new WrongClock(_time) { Ahead = TimeSpan.FromDays(1) }).DisposeAsync();

        await AssertConvertedAsync(_folder.Data);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_kill_at_any_step_loses_nothing()
    {
        await RestoreAsync();
        List<string> killed = [];
        Logger logger = new(() =>
        {
            killed.Add(Path.Combine(_folder.Path, $"killed{killed.Count}"));
            Copy(_folder.Data, killed[^1]);
        });
        await using (EmbeddedSessionStore.Open(_folder.Options, _time, logger))
        {
        }

        Assert.InRange(killed.Count, 12, 20); // 0 % to 100 %, and after the old files were deleted
        foreach (string folder in killed)
        {
            await AssertConvertedAsync(folder);
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_kill_before_the_old_files_are_deleted_leaves_none_of_them()
    {
        await RestoreAsync();
        string old = Path.Combine(_folder.Path, "old");
        Copy(OldDatabase, old);
        await AssertConvertedAsync(_folder.Data);
        Copy(old, OldDatabase);
        File.Delete(Path.Combine(OldDatabase, "CURRENT"));

        await AssertConvertedAsync(_folder.Data);
    }

    [Theory]
    [InlineData("000009.log")]
    [InlineData("000008.sst")]
    [InlineData("CURRENT")]
    public async Task A_damaged_old_store_is_refused_and_kept(string missing)
    {
        await RestoreAsync();
        File.Delete(Path.Combine(OldDatabase, missing));
        Dictionary<string, string> before = _folder.Snapshot();

        StoreOpenException refusal = Assert.Throws<StoreOpenException>(() => _folder.Open(_time));

        Assert.Contains(OldDatabase, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, _folder.Snapshot());
    }

    private Task<List<string>> RestoreAsync() =>
        StoreBackup.RestoreAsync(Backup, _folder.Options, CancellationToken.None);

    private async Task AssertConvertedAsync(string folder)
    {
        await using (EmbeddedSessionStore store = _folder.Open(_time, options => options.Path = folder))
        {
            for (int i = 0; i < 70; i++)
            {
                Assert.Equal(i < 2 ? null : $"VALUEMARKER{i} of part {(i < 30 ? 0 : 1)}", await store.Get($"KEYMARKER{i}"));
                Assert.Equal(i < 2 ? null : i * 100, await store.TtlLeft($"KEYMARKER{i}"));
            }
        }

        Assert.Empty(DataFolder.FilesWith("MARKER", folder));
        Assert.Equal("holdfast embedded store, format 9\n", File.ReadAllText(Path.Combine(folder, "FORMAT")));
    }

    private static void Copy(string from, string to)
    {
        foreach (string file in Directory.GetFiles(from, "*", SearchOption.AllDirectories).Where(file => Path.GetFileName(file) != "LOCK"))
        {
            string copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    private sealed class Logger(Action onLine) : ILogger<EmbeddedSessionStore>
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            onLine();
    }
}
