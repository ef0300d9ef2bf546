using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Logging;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;
using static Holdfast.Testing.JournalFiles;

namespace Holdfast.Engines.Embedded.Tests.Journaling;

/// <summary>A power cut leaves each sector of an unfinished write old or new, in any combination.</summary>
public sealed class TornJournalTests : IDisposable
{
    private static readonly string s_value = new('x', 600);

    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_commit_that_lacks_any_of_its_sectors_is_dropped_whole_and_logged(bool isFileUsedAgain)
    {
        await using var store = _folder.Open();
        for (var lap = 0; lap < (isFileUsedAgain ? 2 : 0); lap++)
        {
            await store.Set("earlier", new string('e', 50_000));
            await store.MergeAsync();
        }

        await store.Commit(Put(Key("first"), "kept"), Put(Key("logged out"), "value"));
        await store.Delete("logged out");
        var before = File.ReadAllBytes(_folder.NewestLog());
        await store.Commit(Put(Key("a"), s_value), Put(Key("b"), s_value), new Change(ChangeKind.Delete, Key("first")));
        var last = SectorsOf(File.ReadAllBytes(_folder.NewestLog())).Except(SectorsOf(before)).ToList();
        Assert.Equal(3, last.Count);

        for (var missing = 1; missing < 0b111; missing++)
        {
            using var crashed = CopyWithOldSectors(before, last.Where((_, index) => (missing >> index & 1) == 1));
            LoggedLines lines = new();
            var log = crashed.NewestLog();
            await using (var started = EmbeddedSessionStore.Open(crashed.Options, TimeProvider.System, lines))
            {
                await started.Set("next", "written");
            }

            Assert.Contains(
                log,
                Assert.Single(lines.At(LogLevel.Warning), line => line.Contains("power cut", StringComparison.Ordinal))
            );
            await using var again = crashed.Open();
            Assert.Equal(["kept", null, null, null, "written"], await ReadAsync(again, "first", "logged out", "a", "b", "next"));
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_file_that_ends_within_its_last_commit_loses_that_one_alone()
    {
        await using (var store = _folder.Open())
        {
            await store.Set("first", "kept");
            await store.Set("last", s_value);
        }

        Unseal(_folder.Data);
        var whole = File.ReadAllBytes(_folder.NewestLog());
        foreach (var cut in (int[])[1, Sector, Sector + 5, 2 * Sector])
        {
            using var crashed = _folder.Copy();
            File.WriteAllBytes(crashed.NewestLog(), whole[..(SectorsOf(whole)[^1] + Sector - cut)]);

            await using var started = crashed.Open();
            Assert.Equal(["kept", null], await ReadAsync(started, "first", "last"));
        }
    }

    [Fact]
    public async Task Without_a_sync_for_each_commit_those_after_a_lost_one_are_dropped_too()
    {
        await using var store = _folder.Open(change: options =>
            (options.Durability, options.RelaxedSyncInterval) = (Durability.Relaxed, TimeSpan.FromDays(1))
        );
        await store.Set("first", "kept");
        await store.Set("second", "lost");
        await store.Set("third", "on the disk, but after the lost one");
        var sectors = SectorsOf(File.ReadAllBytes(_folder.NewestLog()));

        using var crashed = CopyWithOldSectors(new byte[sectors[^1]], [sectors[1]]);

        await using var started = crashed.Open();
        Assert.Equal(["kept", null, null], await ReadAsync(started, "first", "second", "third"));
    }

    private static Task<string?[]> ReadAsync(EmbeddedSessionStore store, params string[] keys) =>
        Task.WhenAll(keys.Select(key => store.Get(key)));

    private DataFolder CopyWithOldSectors(byte[] before, IEnumerable<int> sectors)
    {
        var crashed = _folder.Copy();
        using var log = File.OpenHandle(crashed.NewestLog(), FileMode.Open, FileAccess.Write);
        foreach (var at in sectors)
        {
            RandomAccess.Write(log, before.AsSpan(at, Sector), at);
        }

        return crashed;
    }
}
