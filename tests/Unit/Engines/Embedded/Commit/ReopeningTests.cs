using System.Runtime.InteropServices;
using Holdfast.Engines.Embedded.Tests.Files;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Logging;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests.Commit;

/// <summary>The disk fails under an open store, and works again later.</summary>
public sealed class ReopeningTests : IDisposable
{
    /// <summary>It takes each write and loses it. A sync fails.</summary>
    private const string LosingDisk = "/dev/null";
    private const string FullDisk = "/dev/full";

    private readonly DataFolder _folder = new();
    private readonly LoggedLines _lines = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(ChangeKind.Put)]
    [InlineData(ChangeKind.Delete)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_write_whose_sync_fails_is_never_shown_and_stays_in_doubt_until_it_is_void(ChangeKind kind)
    {
        await using (var store = Open(Durability.Sync))
        {
            await store.Commit(Put(Key("k"), "acknowledged"));
            var obstacle = BlockRecovery();
            ReplaceDisk(LosingDisk);

            var failed = await store.CommitAsync(new[] { Put(Key("k"), "failed") with { Kind = kind } }, default);

            await UntilLoggedAsync(LogLevel.Warning, "could not be reopened");
            Assert.Equal("acknowledged", await ReadAsync(store, "k"));
            Assert.NotNull((await failed.Resolve!(default)).Resolve);
            Assert.Equal(StoreStatus.Unavailable, (await store.Delete("k")).Status);
            Assert.False((await store.CheckHealthAsync(default)).IsHealthy);

            obstacle.Delete();
            await UntilWritableAsync(store);
            var resolved = await failed.Resolve(default);
            Assert.Equal((StoreStatus.Unavailable, null), (resolved.Status, resolved.Resolve));
        }

        await using var reopened = _folder.Open();
        Assert.Equal("acknowledged", await reopened.Get("k"));
    }

    [Fact]
    public async Task Relaxed_writes_that_the_disk_has_lost_are_written_again_though_nobody_writes()
    {
        await using (var store = Open(Durability.Relaxed))
        {
            await store.Set("logged out", "value");
            await store.MergeAsync();
            ReplaceDisk(LosingDisk);

            var written = await store.Commit(Put(Key("k"), "acknowledged"), new Change(ChangeKind.Delete, Key("logged out")));

            Assert.Equal(StoreStatus.Ok, written);
            await UntilLoggedAsync(LogLevel.Information, "was reopened");
            Assert.Contains("cannot be put on disk", Assert.Single(_lines.At(LogLevel.Error))); // no second sync was tried
        }

        await using var reopened = _folder.Open();
        Assert.Equal(("acknowledged", null), (await reopened.Get("k"), await reopened.Get("logged out")));
    }

    [Fact]
    public async Task No_write_succeeds_after_a_failed_sync_in_the_background_until_the_database_is_open_again()
    {
        await using var store = Open(Durability.Relaxed);
        var obstacle = BlockRecovery();
        ReplaceDisk(LosingDisk);
        await store.Set("k", "acknowledged");
        await Eventually.TrueAsync(async () => !(await store.CheckHealthAsync(default)).IsHealthy, "a failed sync");

        Assert.Equal(StoreStatus.Unavailable, (await store.Delete("k")).Status);
        Assert.Equal("acknowledged", await ReadAsync(store, "k"));

        obstacle.Delete();
        await UntilWritableAsync(store);
        Assert.Equal("acknowledged", await store.Get("k"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_file_of_the_journal_that_cannot_be_read_any_more_is_replaced()
    {
        await using (var store = Open(Durability.Sync))
        {
            await store.Set("k", "acknowledged");
            var log = ReplaceDisk(LosingDisk);
            File.Delete(log);
            File.CreateSymbolicLink(log, "/proc/self/mem"); // a read of its first byte fails with EIO
            await store.Set("other", "failed");

            await UntilWritableAsync(store);
        }

        await using var reopened = _folder.Open();
        Assert.Equal("acknowledged", await reopened.Get("k"));
    }

    [Fact]
    public async Task A_logout_that_finds_no_space_in_the_journal_gets_it_from_the_reserve()
    {
        await using var store = Open(Durability.Sync);
        await store.Set("k", "value");
        ReplaceDisk(FullDisk);

        Assert.Equal(StoreStatus.Ok, (await store.Delete("k")).Status);
        Assert.Null(await store.Get("k"));
    }

    [Fact]
    public async Task A_manifest_that_RocksDB_would_silently_cut_short_is_refused_and_nobody_is_told_not_found()
    {
        await using var store = Open(Durability.Sync);
        await store.Set("k", "merged");
        await store.MergeAsync();
        var manifest = Directory.GetFiles(_folder.Database, "MANIFEST-*").Single();
        var at = EarlierStore.RecordsOf(File.ReadAllBytes(manifest))[^1] + 5; // its length: RocksDB takes the record for a torn end
        Flip();
        ReplaceDisk(LosingDisk);
        await store.Set("other", "failed");

        await UntilLoggedAsync(LogLevel.Critical, manifest);
        Assert.Equal(StoreStatus.Unavailable, (await store.ReadAsync(Key("k"), default)).Status);

        Flip();
        await UntilWritableAsync(store);
        Assert.Equal("merged", await store.Get("k"));

        void Flip()
        {
            using var file = File.OpenHandle(manifest, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            var one = new byte[1];
            RandomAccess.Read(file, one, at);
            RandomAccess.Write(file, [(byte)(one[0] ^ 4)], at);
        }
    }

    [Fact]
    public async Task A_manifest_that_has_lost_a_merge_is_refused()
    {
        await using var store = Open(Durability.Sync);
        var manifest = Directory.GetFiles(_folder.Database, "MANIFEST-*").Single();
        var before = File.ReadAllBytes(manifest);
        await store.Set("k", "merged");
        await store.MergeAsync();
        File.WriteAllBytes(manifest, before);
        ReplaceDisk(LosingDisk);

        await store.Set("other", "failed");

        await UntilLoggedAsync(LogLevel.Critical, "have lost part");
    }

    private static Task UntilWritableAsync(EmbeddedSessionStore store) =>
        Eventually.TrueAsync(async () => (await store.Set("again", "v")).Status == StoreStatus.Ok, "a write after the recovery");

    /// <summary>On a slow machine, reopening takes longer than a read waits.</summary>
    private static async Task<string?> ReadAsync(EmbeddedSessionStore store, string key)
    {
        EntryResult read = default;
        await Eventually.TrueAsync(
            async () => (read = await store.ReadAsync(Key(key), default)).Status != StoreStatus.Unavailable,
            "a read that is answered"
        );
        using var value = read.Entry?.Value;
        return value is null ? null : System.Text.Encoding.UTF8.GetString(value.ToMemory().Span);
    }

    [DllImport("libc", EntryPoint = "dup2")]
    private static extern int Redirect(int to, int descriptor);

    private EmbeddedSessionStore Open(Durability durability)
    {
        var options = _folder.Options;
        options.Durability = durability;
        return EmbeddedSessionStore.Open(options, TimeProvider.System, _lines);
    }

    /// <summary>Sends what the store writes to its open file to a device. Returns the path of that file.</summary>
    private string ReplaceDisk(string device)
    {
        var log = _folder.NewestLog();
        var descriptor = new DirectoryInfo("/proc/self/fd").EnumerateFileSystemInfos().Single(link => link.LinkTarget == log);
        using var other = File.OpenHandle(device, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        var number = int.Parse(descriptor.Name, System.Globalization.CultureInfo.InvariantCulture);
        Assert.Equal(number, Redirect((int)other.DangerousGetHandle(), number));
        return log;
    }

    /// <summary>Returns a folder that stands where the next file of the journal is made.</summary>
    private DirectoryInfo BlockRecovery() => Directory.CreateDirectory(JournalFiles.Older(_folder.Data) + ".tmp");

    private Task UntilLoggedAsync(LogLevel level, string part) =>
        Eventually.TrueAsync(() => _lines.At(level).Any(line => line.Contains(part, StringComparison.Ordinal)), $"'{part}'");
}
