using System.Buffers;
using System.Net;
using System.Text;
using Holdfast.Engines.Embedded;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>A real disk that sessions have filled takes new ones soon after they have expired or were deleted.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ExpiredDiskTests : IDisposable
{
    private const int Mebibyte = 1024 * 1024;
    private const int LiveOneIn = 10;

    private static readonly byte[] Value = new byte[8 * 1024];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-expired-");
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(56));

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(16, false, false)]
    [InlineData(4, true, false)]
    [InlineData(4, true, true)]
    [InlineData(0, false, false)]
    [InlineData(0, true, true)]
    public async Task Expired_sessions_free_their_space_and_live_ones_stay(int minFreeMebibytes, bool noFreeByte, bool restart)
    {
        LoopMount.SkipUnlessPossible();
        using LoopMount disk = LoopMount.Make(_folder.FullName, mebibytes: 80);
        string data = Path.Combine(disk.Folder, "data");
        EmbeddedStoreOptions options = new() { Path = data, MinFreeBytes = minFreeMebibytes * Mebibyte };
        EmbeddedSessionStore store = EmbeddedSessionStore.Open(options, _time, NullLogger<EmbeddedSessionStore>.Instance);
        try
        {
            List<string> live = await FillAsync(store);
            if (restart)
            {
                await store.DisposeAsync();
            }

            if (noFreeByte)
            {
                disk.Fill();
            }

            _time.Advance(TimeSpan.FromSeconds(60));
            if (restart)
            {
                store = EmbeddedSessionStore.Open(options, _time, NullLogger<EmbeddedSessionStore>.Instance);
            }

            await LogInAsync(store, live.Count * (LiveOneIn - 1) / 4);
            foreach (string key in live)
            {
                ReadResult read = await store.GetAsync(Key(key), CancellationToken.None);
                read.Value?.Dispose();
                Assert.Equal(StoreStatus.Ok, read.Status);
            }
        }
        finally
        {
            await store.DisposeAsync();
        }
    }

    [Theory]
    [InlineData("ext4", 16, false, 0)]
    [InlineData("ext4", 16, false, 5)]
    [InlineData("ext4", 4, true, 1)]
    [InlineData("ext4", 0, false, 0)]
    [InlineData("ext4", 0, true, 5)]
    [InlineData("btrfs", 16, true, 1)]
    public async Task Deleted_sessions_free_their_space_without_a_restart(
        string type,
        int minFreeMebibytes,
        bool noFreeByte,
        int keptOfTen
    )
    {
        LoopMount.SkipUnlessPossible(type);
        using LoopMount disk = LoopMount.Make(_folder.FullName, mebibytes: type == "ext4" ? 80 : 256, type: type);
        EmbeddedStoreOptions options = new()
        {
            Path = Path.Combine(disk.Folder, "data"),
            MinFreeBytes = minFreeMebibytes * Mebibyte,
        };
        await using EmbeddedSessionStore store = EmbeddedSessionStore.Open(
            options,
            _time,
            NullLogger<EmbeddedSessionStore>.Instance
        );
        int count = 0;
        while (
            !(await Task.WhenAll(Enumerable.Range(count, 10).Select(i => SetAsync(store, $"{i}", ttlSeconds: 0)))).Contains(false)
        )
        {
            count += 10;
        }

        if (noFreeByte)
        {
            disk.Fill();
        }

        int[] deleted = [.. Enumerable.Range(0, count).Where(i => i % 10 >= keptOfTen)];
        foreach (int[] some in deleted.Chunk(500))
        {
            Change[] deletes = [.. some.Select(i => new Change(ChangeKind.Delete, Key($"{i}")))];
            Assert.Equal(WriteResult.Ok, await store.CommitAsync(deletes, CancellationToken.None));
        }

        await LogInAsync(store, deleted.Length / 8);
        for (int i = 0; i < count; i++)
        {
            ReadResult read = await store.GetAsync(Key($"{i}"), CancellationToken.None);
            read.Value?.Dispose();
            Assert.Equal(i % 10 < keptOfTen ? StoreStatus.Ok : StoreStatus.NotFound, read.Status);
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_deleted_collection_frees_its_pages_on_a_disk_without_a_free_byte()
    {
        LoopMount.SkipUnlessPossible();
        using LoopMount disk = LoopMount.Make(_folder.FullName, mebibytes: 80);
        EmbeddedStoreOptions options = new() { Path = Path.Combine(disk.Folder, "data"), MinFreeBytes = 4 * Mebibyte };
        await using EmbeddedSessionStore store = EmbeddedSessionStore.Open(
            options,
            _time,
            NullLogger<EmbeddedSessionStore>.Instance
        );
        await StoredList.CreateAsync(store, Key("index"), count: 6000, itemBytes: 4000);
        disk.Fill();

        Assert.Equal(StoreStatus.Ok, await store.Commit(new Change(ChangeKind.Delete, Key("index"))));
        await Eventually.TrueAsync(async () => await store.SweepPagesAsync() == 0, "the sweep");

        await LogInAsync(store, count: 1000);
    }

    /// <summary>A quarter of the manual's disk for 277 MiB of sessions. Compaction keeps up, however slow the machine is.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_disk_of_the_documented_size_takes_every_overwrite()
    {
        const int Sessions = 69 * 128;
        LoopMount.SkipUnlessPossible();
        using LoopMount disk = LoopMount.Make(_folder.FullName, mebibytes: 280); // ext4 takes a tenth
        EmbeddedStoreOptions options = new() { Path = Path.Combine(disk.Folder, "data"), MinFreeBytes = 64 * Mebibyte };
        await using EmbeddedSessionStore store = EmbeddedSessionStore.Open(
            options,
            _time,
            NullLogger<EmbeddedSessionStore>.Instance
        );

        foreach (int[] some in Enumerable.Range(0, 4 * Sessions).Chunk(128))
        {
            Assert.DoesNotContain(false, await Task.WhenAll(some.Select(i => SetAsync(store, $"{i % Sessions}", ttlSeconds: 0))));
            await Eventually.TrueAsync(
                () =>
                {
                    Assert.InRange(store.FreeBytes, options.MinFreeBytes, long.MaxValue);
                    return store.Property("rocksdb.num-running-compactions") + store.Property("rocksdb.compaction-pending") == 0;
                },
                "the end of the compactions"
            );
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_program_takes_logins_again_after_a_restart_on_a_disk_without_a_free_byte()
    {
        LoopMount.SkipUnlessPossible();
        using LoopMount disk = LoopMount.Make(_folder.FullName, mebibytes: 128);
        string data = Path.Combine(disk.Folder, "data");
        (string, string)[] settings = [("HOLDFAST__STORAGE__EMBEDDED__MIN_FREE_BYTES", "16MiB"), ("HOLDFAST__DEFAULT_TTL", "60")];
        using HttpClient http = new();
        await using (HoldfastProcess first = await HoldfastProcess.StartAsync(data, environment: settings))
        {
            int count = 0;
            while (await http.PostAsync(first, $"key{count++}", new byte[Mebibyte / 2]) != HttpStatusCode.InsufficientStorage)
            {
                Assert.True(count < 100_000, "The disk never filled up.");
            }
        }

        disk.Fill();
        await using HoldfastProcess server = await HoldfastProcess.StartAsync(data, environment: settings);

        await Requests.UntilAsync(async () => await http.PostAsync(server, "login", Value) == HttpStatusCode.Created, "a 201");
    }

    private Task LogInAsync(EmbeddedSessionStore store, int count)
    {
        int logins = 0;
        return Eventually.TrueAsync(
            async () =>
            {
                _time.Advance(TimeSpan.FromSeconds(2));
                while (logins < count && await SetAsync(store, $"login{logins}", ttlSeconds: 0))
                {
                    logins++;
                }

                return logins == count;
            },
            "room for new sessions"
        );
    }

    /// <summary>Stores sessions of 60 s until one is refused. Returns the keys of the few that never expire.</summary>
    private static async Task<List<string>> FillAsync(EmbeddedSessionStore store)
    {
        List<string> live = [];
        for (int round = 0; ; round++)
        {
            bool[] stored = await Task.WhenAll(
                Enumerable.Range(0, LiveOneIn).Select(i => SetAsync(store, $"{round}-{i}", ttlSeconds: i == 0 ? 0 : 60))
            );
            if (stored.Contains(false))
            {
                return live;
            }

            live.Add($"{round}-0");
        }
    }

    private static async Task<bool> SetAsync(EmbeddedSessionStore store, string key, int ttlSeconds)
    {
        ReadOnlySequence<byte> value = new(Value);
        WriteResult result = await store.SetAsync(Key(key), value, new SessionTtl(ttlSeconds), CancellationToken.None);
        return result.Status == StoreStatus.Ok;
    }

    private static SessionKey Key(string key) => new(Encoding.UTF8.GetBytes(key));
}
