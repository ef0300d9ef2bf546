using Holdfast.Engines.Embedded.Backup;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests;

/// <summary>What stored ids, other kinds and other databases mean for the disk.</summary>
public sealed class KeyListingTests : IDisposable
{
    private static readonly byte[] s_secret = [.. Enumerable.Range(0, 32).Select(number => (byte)number)];

    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Only_the_secret_lists_the_keys_that_were_written_with_it()
    {
        await using (var store = _folder.Open())
        {
            await store.Commit(Put(Key("before"), "v"), Put(Key("rewritten"), "v"));
        }

        await using (var store = _folder.Open(change: options => options.ListingSecret = s_secret))
        {
            await store.Commit(Put(Key("MARKER"), "v"), Put(Key("rewritten"), "w"));
            var (names, unlisted) = await store.List(0);
            Assert.Equal(["MARKER", "rewritten"], names);
            Assert.Equal((1, 3), (unlisted, await store.Count(0)));
        }

        Assert.Empty(DataFolder.FilesWith("MARKER", _folder.Data));
        await using var other = _folder.Open(change: options => options.ListingSecret = new byte[32]);
        Assert.Equal(3, (await other.List(0)).Unlisted);
        Assert.Equal("v", await other.Text(Key("MARKER")));
    }

    [Theory]
    [InlineData("{0}\n", "{0}")]
    [InlineData("{0}", "{0}\r\n")]
    [InlineData("{0}\n{0}\n", "\uFEFF{0}\r\n{0}\r\n")]
    [InlineData("{0}\r\n{0}\r\n", "{0}\n{0}")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_key_file_with_other_line_ends_lists_the_same_keys(string written, string later)
    {
        await using (var store = _folder.Open(change: options => options.ListingSecret = BytesOf(written)))
        {
            await store.Commit(Put(Key("first"), "v"));
        }

        await using var reopened = _folder.Open(change: options => options.ListingSecret = BytesOf(later));
        await reopened.Commit(Put(Key("second"), "v"));

        Assert.Equal(["first", "second"], (await reopened.List(0)).Item1);

        static byte[] BytesOf(string file) =>
            System.Text.Encoding.UTF8.GetBytes(file.Replace("{0}", new string('k', 32), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0, EntryKind.Hash, false)]
    [InlineData(1, EntryKind.Bytes, false)]
    [InlineData(0, EntryKind.Bytes, true)]
    [InlineData(0, EntryKind.SortedSet, false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_backup_restores_each_kind_of_entry(int database, EntryKind kind, bool lists)
    {
        using DataFolder restored = new();
        var backup = Path.Combine(restored.Path, "backup");
        await using var store = _folder.Open(change: options => options.ListingSecret = lists ? s_secret : default);
        await store.Commit(Put(Key("b", database), "v", kind: kind));

        await store.BackupAsync(backup, _ => { }, CancellationToken.None);
        await StoreBackup.RestoreAsync(backup, restored.Options, CancellationToken.None);

        await using var copy = restored.Open();
        Assert.Equal("v", await copy.Text(Key("b", database)));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_flush_holds_after_a_restart_and_gives_the_files_back()
    {
        await using (var store = _folder.Open())
        {
            await store.Commit([.. Enumerable.Range(0, 1_000).Select(number => Put(Key($"k{number}"), new string('x', 10_000)))]);
            await store.CompactAllAsync();
            await store.Commit(Flush(0));
        }

        await using var reopened = _folder.Open();
        await reopened.CompactAllAsync();
        Assert.Equal((0, null), (await reopened.Count(0), await reopened.Text(Key("k1"))));
        Assert.InRange(new DirectoryInfo(_folder.Database).GetFiles("*.sst").Sum(file => file.Length), 0, 100_000);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_count_is_exact_up_to_a_hundred_thousand_and_close_above()
    {
        await using var store = _folder.Open();
        await store.Commit([.. Enumerable.Range(0, KeyCount.ExactUpTo).Select(number => Put(Key($"a{number}", 2), "v"))]);
        var exact = await store.Capabilities.Listing!.CountAsync(2, CancellationToken.None);
        Assert.Equal((KeyCount.ExactUpTo, false), (exact.Keys, exact.IsEstimate));

        await store.Commit([.. Enumerable.Range(0, 2 * KeyCount.ExactUpTo).Select(number => Put(Key($"b{number}", 2), "v"))]);

        Assert.InRange(await store.Count(2), 294_000, 306_000);
        var estimate = await store.Capabilities.Listing!.CountAsync(2, CancellationToken.None);
        Assert.True(estimate.IsEstimate);
        Assert.InRange(estimate.Bytes / (double)exact.Bytes, 2.9, 3.1);
    }
}
