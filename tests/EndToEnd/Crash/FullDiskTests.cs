using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Engines.Embedded;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>A disk of 40 MB that really fills up, and has room again.</summary>
public sealed partial class FullDiskTests : IDisposable
{
    private const int Together = 50; // requests at a time

    private static readonly StoreStatus[] OkOrFull = [StoreStatus.Ok, StoreStatus.OutOfSpace];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-full-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Below_min_free_bytes_values_are_refused_and_reads_and_deletes_go_on()
    {
        using LoopMount disk = Disk();
        await using EmbeddedSessionStore store = Open(disk, minFreeBytes: 16 * 1024 * 1024);
        List<string> stored = await FillAsync(store);

        Assert.NotEmpty(stored);
        Assert.Equal(Value(stored[0]), await GetAsync(store, stored[0]));
        Assert.Equal(StoreStatus.Ok, (await DeleteAsync(store, stored[0])).Status);
        Assert.Null(await GetAsync(store, stored[0]));
        disk.Fill("rest"); // a compaction may have freed some space
        await Eventually.TrueAsync(async () => !(await store.CheckHealthAsync(CancellationToken.None)).IsHealthy, "a store that is not ready");
    }

    [Fact]
    public async Task A_full_disk_loses_nothing_acknowledged_and_the_store_mends_itself_when_there_is_room()
    {
        using LoopMount disk = Disk();
        string ballast = Path.Combine(disk.Folder, "ballast");
        List<string> stored;
        await using (EmbeddedSessionStore store = Open(disk, minFreeBytes: 0))
        {
            await File.WriteAllBytesAsync(ballast, new byte[16 * 1024 * 1024]);
            stored = await FillAsync(store);
            Assert.NotEmpty(stored);
            await AllThereAsync(store, stored);

            File.Delete(ballast);
            await WaitUntilWritableAsync(store);
            await AllThereAsync(store, stored);
            Assert.True((await store.CheckHealthAsync(CancellationToken.None)).IsHealthy);
            Assert.Equal(StoreStatus.Ok, (await DeleteAsync(store, stored[0])).Status);
        }

        await using EmbeddedSessionStore reopened = Open(disk, minFreeBytes: 0);
        await AllThereAsync(reopened, stored.Skip(1));
        Assert.Null(await GetAsync(reopened, stored[0]));
        Assert.Equal("mended", await GetAsync(reopened, "mended"));
    }

    [Theory]
    [InlineData(40, 0)]
    [InlineData(200, 64)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task On_a_disk_without_a_free_byte_thousands_of_deletes_succeed_also_after_a_restart(int diskMebibytes, int minFreeMebibytes)
    {
        const int Deleted = 2_000;
        using LoopMount disk = Disk(diskMebibytes);
        await File.WriteAllBytesAsync(Path.Combine(disk.Folder, "ballast"), new byte[diskMebibytes * 1024 * 1024 / 4]);
        List<string> stored = [];
        await using (EmbeddedSessionStore store = Open(disk, minFreeMebibytes * 1024 * 1024))
        {
            stored.AddRange(Keys(0, 2 * Deleted + 10));
            await AllStoredAsync(store, stored, key => key);
            stored.AddRange(await FillAsync(store, from: stored.Count));
            disk.Fill("rest");
            await AllDeletedAsync(store, stored.Take(Deleted));
        }

        disk.Fill("more");
        await using (EmbeddedSessionStore reopened = Open(disk, minFreeMebibytes * 1024 * 1024))
        {
            await AllDeletedAsync(reopened, stored.Skip(Deleted).Take(Deleted));
            Assert.Null(await GetAsync(reopened, stored[0]));
            await AllThereAsync(reopened, stored.Skip(2 * Deleted + 10));

            // The start may have removed files, and the journal has pages left. Only min_free_bytes keeps values out of that space.
            List<string> fitted = await FillAsync(reopened, from: stored.Count + Together);
            Assert.True(minFreeMebibytes == 0 || fitted.Count == 0, $"{fitted.Count} values were stored below min_free_bytes");
            await AllThereAsync(reopened, fitted);

            FreeAll(disk);
            await WaitUntilWritableAsync(reopened);
        }
    }

    /// <summary>Each commit takes a page of the journal, so these deletes fill both of its files several times.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Single_deletes_go_on_while_another_program_takes_all_space_that_becomes_free()
    {
        using LoopMount disk = Disk(mebibytes: 1_100);
        List<string> keys = [.. Keys(0, TestRun.Count(5_000, whenLong: 20_000))];
        await using (EmbeddedSessionStore store = Open(disk, minFreeBytes: 16 * 1024 * 1024))
        {
            await AllStoredAsync(store, keys, key => key);
            File.OpenHandle(Path.Combine(disk.Folder, "most"), FileMode.Create, FileAccess.Write, preallocationSize: 900_000_000).Dispose();
            foreach ((int number, string key) in keys.Index())
            {
                if (number % 100 == 0)
                {
                    disk.Fill($"rest{number}");
                }

                WriteResult deleted = await DeleteAsync(store, key);
                Assert.True(deleted.Status == StoreStatus.Ok, $"delete {number}: {deleted.Reason}");
            }
        }

        await using EmbeddedSessionStore reopened = Open(disk, minFreeBytes: 0);
        await AllGoneAsync(reopened, keys);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task When_the_reserve_is_used_up_deletes_are_refused_and_nothing_acknowledged_is_lost()
    {
        const int MinFreeBytes = 8 * 1024 * 1024;
        using LoopMount disk = Disk();
        List<string> kept = [.. Keys(0, 500)];
        List<string> deleted = [];
        await using (EmbeddedSessionStore store = Open(disk, MinFreeBytes))
        {
            await AllStoredAsync(store, kept, Value);
            for (int round = 0; await DeleteManyAsync(store, kept, deleted); round++)
            {
                disk.Fill($"round{round}"); // another program takes the space that the reserve releases
            }

            await AllThereAsync(store, kept);
            await AllGoneAsync(store, deleted);
        }

        disk.Fill("last");
        await using (EmbeddedSessionStore restarted = Open(disk, MinFreeBytes))
        {
            await AllThereAsync(restarted, kept);
            await AllGoneAsync(restarted, deleted);
            Assert.Equal(StoreStatus.OutOfSpace, (await DeleteAsync(restarted, kept[0])).Status);

            FreeAll(disk);
            await WaitUntilWritableAsync(restarted);
            Assert.Equal(StoreStatus.Ok, (await DeleteAsync(restarted, kept[0])).Status);
        }

        await using EmbeddedSessionStore mended = Open(disk, MinFreeBytes);
        await AllThereAsync(mended, kept.Skip(1));
        await AllGoneAsync(mended, [.. deleted, kept[0]]);
        Assert.Equal("mended", await GetAsync(mended, "mended"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Whenever_other_programs_fill_the_disk_and_free_space_nothing_acknowledged_is_lost()
    {
        for (int round = 0; round < 10; round++)
        {
            Random random = new(TestRun.Seed + round);
            Dictionary<string, List<string?>> possible = []; // a write that was refused leaves the old value or the new one
            using LoopMount disk = Disk(random.Next(60, 120));
            for (int restart = 0; restart < 3; restart++)
            {
                await using EmbeddedSessionStore store = Open(
                    disk, minFreeBytes: random.Next(2) * 8 * 1024 * 1024, random.Next(2) == 0 ? Durability.Sync : Durability.Relaxed);
                await AssertPossibleAsync(store, possible);
                for (int step = 0; step < 30; step++)
                {
                    switch (random.Next(10))
                    {
                        case 0:
                            disk.Fill($"{restart}-{step}");
                            break;
                        case 1:
                            FreeAll(disk);
                            break;
                        case 2 when Directory.GetFiles(disk.Folder) is [string file, ..]:
                            using (FileStream ballast = new(file, FileMode.Open))
                            {
                                ballast.SetLength(Math.Max(0, ballast.Length - random.Next(12_000_000)));
                            }

                            break;
                        default:
                            await ChangeSomeAsync(store, possible, random);
                            break;
                    }
                }

                await AssertPossibleAsync(store, possible);
            }
        }
    }

    private static async Task ChangeSomeAsync(EmbeddedSessionStore store, Dictionary<string, List<string?>> possible, Random random)
    {
        bool delete = random.Next(3) == 0;
        string[] keys = Keys(random.Next(500), random.Next(1, 800));
        string?[] values = [.. keys.Select(_ => delete ? null : Value($"key{random.Next(60_000)}"))];
        WriteResult[] results = await Task.WhenAll(
            keys.Select((key, i) => values[i] is { } value ? SetAsync(store, key, value) : DeleteAsync(store, key)));
        for (int i = 0; i < keys.Length; i++)
        {
            Assert.Contains(results[i].Status, OkOrFull);
            IEnumerable<string?> before = results[i].Status == StoreStatus.Ok ? [] : possible.GetValueOrDefault(keys[i], [null]);
            possible[keys[i]] = [.. before, values[i]];
        }
    }

    private static async Task AssertPossibleAsync(EmbeddedSessionStore store, Dictionary<string, List<string?>> possible)
    {
        foreach ((string key, List<string?> values) in possible)
        {
            string? found = await GetAsync(store, key);
            Assert.True(values.Contains(found), $"{key}: {(found is null ? "is lost" : "has an old value")}; {TestRun.Replay}");
        }
    }

    /// <summary>Deletes one session and 500 long keys that do not exist. False when a delete was refused.</summary>
    private static async Task<bool> DeleteManyAsync(EmbeddedSessionStore store, List<string> kept, List<string> deleted)
    {
        string last = kept[^1];
        kept.RemoveAt(kept.Count - 1); // also when it is refused: the delete may be in the log all the same
        WriteResult one = await DeleteAsync(store, last);
        if (one.Status == StoreStatus.Ok)
        {
            deleted.Add(last);
        }

        // Each delete takes about 50 bytes of the log.
        WriteResult[] many = await Task.WhenAll(Enumerable.Range(0, 10_000).Select(i => DeleteAsync(store, $"{i}{last}")));
        Assert.All(many.Append(one), result => Assert.Contains(result.Status, OkOrFull));
        return many.Append(one).All(result => result.Status == StoreStatus.Ok);
    }

    private static async Task AllStoredAsync(EmbeddedSessionStore store, IEnumerable<string> keys, Func<string, string> value)
    {
        foreach (string[] some in keys.Chunk(Together))
        {
            WriteResult[] results = await Task.WhenAll(some.Select(key => SetAsync(store, key, value(key))));
            Assert.All(results, result => Assert.Equal(StoreStatus.Ok, result.Status));
        }
    }

    private static async Task AllGoneAsync(EmbeddedSessionStore store, IEnumerable<string> keys)
    {
        foreach (string key in keys)
        {
            Assert.Null(await GetAsync(store, key));
        }
    }

    private static async Task AllDeletedAsync(EmbeddedSessionStore store, IEnumerable<string> keys)
    {
        foreach (string[] some in keys.Chunk(Together))
        {
            WriteResult[] results = await Task.WhenAll(some.Select(key => DeleteAsync(store, key)));
            Assert.All(results, result => Assert.True(result.Status == StoreStatus.Ok, result.Reason));
            await AllGoneAsync(store, some);
        }
    }

    private LoopMount Disk(int mebibytes = 40, string type = "ext4")
    {
        LoopMount.SkipUnlessPossible(type);
        return LoopMount.Make(_folder.FullName, mebibytes, type: type);
    }

    private static EmbeddedSessionStore Open(LoopMount disk, long minFreeBytes, Durability durability = Durability.Sync) =>
        EmbeddedSessionStore.Open(
            new EmbeddedStoreOptions
            {
                Path = Path.Combine(disk.Folder, "data"),
                MinFreeBytes = minFreeBytes,
                CacheBytes = 0,
                Durability = durability,
            },
            TimeProvider.System,
            NullLogger<EmbeddedSessionStore>.Instance);

    /// <summary>Removes the files of other programs.</summary>
    private static void FreeAll(LoopMount disk) => Array.ForEach(Directory.GetFiles(disk.Folder), File.Delete);

    /// <summary>Stores until a value is refused; the keys that were acknowledged.</summary>
    private static async Task<List<string>> FillAsync(EmbeddedSessionStore store, int from = 0)
    {
        List<string> stored = [];
        while (stored.Count < 60_000)
        {
            string[] keys = Keys(from + stored.Count, Together);
            WriteResult[] results = await Task.WhenAll(keys.Select(key => SetAsync(store, key, Value(key))));
            stored.AddRange(keys.Where((_, i) => results[i].Status == StoreStatus.Ok));
            if (Array.Exists(results, result => result.Status != StoreStatus.Ok))
            {
                Assert.All(results, result => Assert.Contains(result.Status, OkOrFull));
                return stored;
            }
        }

        throw new InvalidOperationException("The disk never filled up.");
    }

    private static string[] Keys(int from, int count) =>
        [.. Enumerable.Range(from, count).Select(i => string.Create(CultureInfo.InvariantCulture, $"key{i}"))];

    private static Task WaitUntilWritableAsync(EmbeddedSessionStore store) => Eventually.TrueAsync(
        async () => (await SetAsync(store, "mended", "mended")).Status == StoreStatus.Ok, "a write on a disk with space");

    private static async Task AllThereAsync(EmbeddedSessionStore store, IEnumerable<string> keys)
    {
        foreach (string key in keys)
        {
            Assert.Equal(Value(key), await GetAsync(store, key));
        }
    }

    private static async Task<WriteResult> SetAsync(EmbeddedSessionStore store, string key, string value) =>
        await store.SetAsync(
            Key(key), new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(value)), SessionTtl.Never, CancellationToken.None);

    private static async Task<WriteResult> DeleteAsync(EmbeddedSessionStore store, string key) =>
        await store.DeleteAsync(Key(key), CancellationToken.None);

    private static async Task<string?> GetAsync(EmbeddedSessionStore store, string key)
    {
        string? value = null;
        await Eventually.TrueAsync(
            async () =>
            {
                ReadResult read = await store.GetAsync(Key(key), CancellationToken.None);
                if (read.Status == StoreStatus.Ok)
                {
                    using SessionValue lease = read.Value!;
                    ArrayBufferWriter<byte> copy = new();
                    lease.CopyTo(copy);
                    value = Encoding.UTF8.GetString(copy.WrittenSpan);
                }

                return read.Status != StoreStatus.Unavailable; // on a slow machine, reopening takes longer than a read waits
            },
            $"an answer for {key}");
        return value;
    }

    // Hardly compressible, so that the disk fills as fast as it is written.
    private static string Value(string key)
    {
        byte[] bytes = new byte[8 * 1024];
        new Random(int.Parse(key.AsSpan(3), CultureInfo.InvariantCulture)).NextBytes(bytes);
        return key + Convert.ToBase64String(bytes);
    }

    private static SessionKey Key(string key) => new(Encoding.UTF8.GetBytes(key));
}
