using Holdfast.Engines.Embedded;
using Holdfast.Engines.Embedded.Tests;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Tests.Redis;

/// <summary>A page waits for the disk only if it changes something that must outlast a power cut.</summary>
public sealed class SparedDiskTests : IAsyncLifetime
{
    private const string Id = "npht71oqhqjm5ajomrjgopqkqc";
    private const string Session = $"PHPREDIS_SESSION:{Id}";
    private const string Lock = $"{Session}_LOCK";
    private const string Release = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";

    /// <summary>Larger than all that the instance writes for itself during a test.</summary>
    private static readonly string s_value = $"user|s:3:\"ada\";cart|s:60000:\"{new string('x', 60_000)}\";";

    private readonly DataFolder _folder = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeSeconds(2_000_000_000));
    private readonly StoreRecorder _recorder = new();
    private EmbeddedServer _server = null!;
    private RedisSocket _client = null!;

    private EmbeddedSessionStore Store => (EmbeddedSessionStore)_recorder.Store;

    public async ValueTask InitializeAsync()
    {
        _server = await EmbeddedServer.StartAsync(
            options => (options.Storage.Embedded.Path, options.Storage.Embedded.Durability) = (_folder.Data, Durability.Sync),
            _time,
            _recorder
        );
        _client = await _server.ConnectAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Saves_of_the_same_bytes_write_nothing_and_renew_to_the_millisecond()
    {
        await WarmUpAsync();
        var before = JournalFiles.WrittenBytes(_folder.Data);

        for (var page = 0; page < 5; page++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(1001));
            await PageAsync(s_value);
        }

        Assert.InRange(JournalFiles.WrittenBytes(_folder.Data) - before, 0, s_value.Length - 1);
        Assert.Equal(":1440000\r\n", await _client.AskAsync("PTTL", Session));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_crash_never_ends_such_a_session_early(bool cutsPower)
    {
        await WarmUpAsync();
        _time.Advance(TimeSpan.FromSeconds(5));
        await PageAsync(s_value);

        using var crashed = _folder.Copy();
        if (cutsPower)
        {
            File.Delete(Path.Combine(crashed.Data, "RENEWED"));
        }

        await using var store = crashed.Open(_time);
        Assert.InRange(
            (await store.Read(Key(Session)))!.Value.EndsAtMs - store.NowMs,
            1_440_000,
            cutsPower ? 1_584_000 : 1_441_000
        );
    }

    [Fact]
    public async Task A_change_of_one_byte_is_on_the_disk_before_its_reply()
    {
        await WarmUpAsync();
        var changed = s_value.Replace("ada", "adb", StringComparison.Ordinal);

        await PageAsync(changed);

        await AssertSyncedAsync();
        using var crashed = _folder.Copy();
        await using var store = crashed.Open(_time);
        Assert.Equal(changed, await store.Text(Key(Session)));
    }

    [Theory]
    [InlineData(60)]
    [InlineData(100_000)]
    public async Task The_same_bytes_with_another_TTL_have_that_TTL_after_a_power_cut(int seconds)
    {
        await WarmUpAsync();

        await PageAsync(s_value, seconds);

        using var crashed = _folder.Copy();
        File.Delete(Path.Combine(crashed.Data, "RENEWED"));
        await using var store = crashed.Open(_time);
        Assert.InRange((await store.Read(Key(Session)))!.Value.EndsAtMs - store.NowMs, seconds * 1000L, seconds * 1100L);
    }

    [Fact]
    public async Task A_save_of_the_same_bytes_does_not_undo_a_logout()
    {
        await WarmUpAsync();
        await using var other = await _server.ConnectAsync();
        await _client.AskAsync("GET", Session);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(":1\r\n", await other.AskAsync("DEL", Session));
        await _client.AskAsync("SETEX", Session, "1440", s_value);

        Assert.Equal(":0\r\n", await other.AskAsync("EXISTS", Session));
    }

    [Fact]
    public async Task A_save_of_the_same_bytes_still_aborts_a_transaction_that_watches_the_key()
    {
        await WarmUpAsync();
        await using var watcher = await _server.ConnectAsync();
        await watcher.AskAsync("WATCH", Session);

        await PageAsync(s_value);

        Assert.Equal(["+OK", "+QUEUED", "*-1"], await watcher.PipelineAsync("MULTI", "SET a 1", "EXEC"));
    }

    [Theory]
    [InlineData(Lock, "PX 30000", true)]
    [InlineData("laravel-database-laravel-cache-session:boLOp1t75427bmilJyk7jbPCAJxq2oDx9BHZ3v2a", "EX 10", true)]
    [InlineData(Lock, "PX 30001", false)]
    [InlineData(Lock, "", false)]
    [InlineData($"job:{Id}_LOCK", "PX 30000", false)]
    [InlineData("lock:invoice:17", "PX 30000", false)]
    [InlineData(Session, "PX 30000", false)]
    public async Task Only_a_brief_lock_of_a_session_is_taken_and_released_without_a_sync(string key, string ttl, bool isSpared)
    {
        var (taken, released) = (0, 0);

        // The first lock syncs the horizon. The instance's own writes can sync a later one, or be under way.
        for (var page = 0; page < 20; page++)
        {
            Assert.Equal(
                "+OK\r\n",
                await _client.AskAsync(["SET", key, "token", "NX", .. ttl.Split(' ', StringSplitOptions.RemoveEmptyEntries)])
            );
            taken += Store.HasUnsyncedWrites ? 1 : 0;
            Assert.Equal(":1\r\n", await _client.AskAsync("EVAL", Release, "1", key, "token"));
            released += Store.HasUnsyncedWrites ? 1 : 0;
        }

        Assert.Equal((isSpared, isSpared), (taken > 10, released > 10));
    }

    [Fact]
    public async Task A_write_beside_a_lock_is_synced_with_it()
    {
        await _client.AskAsync("SET", $"{Session}0_LOCK", "token", "NX", "PX", "30000");

        await _client.PipelineAsync("MULTI", $"SET {Lock} token NX PX 30000", $"SET {Session} login", "EXEC");

        await AssertSyncedAsync();
    }

    [Fact]
    public async Task A_lock_without_a_sync_survives_the_death_of_the_process_and_delays_no_other()
    {
        await _client.AskAsync("SET", $"{Session}0_LOCK", "first", "NX", "PX", "30000");
        await _client.AskAsync("SET", Lock, "token", "NX", "PX", "30000");

        using var crashed = _folder.Copy();
        await using var store = crashed.Open(_time);

        Assert.Equal("token", await store.Text(Key(Lock)));
        Assert.Equal(StoreStatus.Ok, await store.Commit(LockOf($"{Session}1_LOCK")));
    }

    [Fact]
    public async Task After_a_power_cut_no_lock_is_granted_until_each_lost_one_has_expired()
    {
        await _client.AskAsync("SET", $"{Session}0_LOCK", "first", "NX", "PX", "30000");
        using var disk = _folder.Copy();
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal("+OK\r\n", await _client.AskAsync("SET", Lock, "lost", "NX", "PX", "30000"));
        await using (var earlier = disk.Open(_time))
        {
            var horizon = (await earlier.Read(RecordFamilies.LockHorizon.Key))!.Value;
            await earlier.Commit(Put(RecordFamilies.LockHorizon.Key, "another boot", horizon.EndsAtMs));
        }

        // A restart in between must not end the wait.
        await disk.Open(_time).DisposeAsync();
        await using var store = disk.Open(_time);

        _time.Advance(TimeSpan.FromMilliseconds(29_999));
        Assert.Equal(StoreStatus.Unavailable, await store.Commit(LockOf(Lock)));
        Assert.Equal(StoreStatus.Ok, await store.Commit(Put(Key(Session), "a save")));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal(StoreStatus.Ok, await store.Commit(LockOf(Lock)));
    }

    [Fact]
    public async Task A_clean_stop_syncs_the_locks_and_leaves_no_horizon()
    {
        using DataFolder folder = new();
        await using (var first = folder.Open(_time))
        {
            await first.Commit(LockOf($"{Session}0_LOCK"));
            await first.Commit(LockOf(Lock));
            Assert.NotNull(await first.Read(RecordFamilies.LockHorizon.Key));
        }

        await using var store = folder.Open(_time);

        Assert.Equal("token", await store.Text(Key(Lock)));
        Assert.Null(await store.Read(RecordFamilies.LockHorizon.Key));
    }

    [Fact]
    public async Task Clients_never_hold_one_lock_together_while_others_write()
    {
        var (holders, pages) = (0, 0);
        await Task.WhenAll(Enumerable.Range(0, 8).Select(number => Task.Run(() => RunAsync($"{number}"))));

        async Task RunAsync(string token)
        {
            await using var client = await _server.ConnectAsync();
            while (Volatile.Read(ref pages) < 300)
            {
                if (await client.AskAsync("SET", Lock, token, "NX", "PX", "30000") == "+OK\r\n")
                {
                    Assert.Equal(1, Interlocked.Increment(ref holders));
                    await client.AskAsync(Interlocked.Increment(ref pages) % 10 == 0 ? ["INCR", "pages"] : ["GET", Lock]);
                    Interlocked.Decrement(ref holders);
                    Assert.Equal(":1\r\n", await client.AskAsync("EVAL", Release, "1", Lock, token));
                }
            }
        }
    }

    /// <summary>A write of the instance itself may be under way. The clock stands still, so no later one hides a missing sync.</summary>
    private Task AssertSyncedAsync() => Eventually.TrueAsync(() => !Store.HasUnsyncedWrites, "a synced journal");

    private Change LockOf(string key) =>
        Put(Key(key), "token", _time.GetUtcNow().ToUnixTimeMilliseconds() + 30_000) with
        {
            Condition = Condition.Absent,
            IsSessionLock = true,
        };

    /// <summary>The cache takes a session at its second read. The save after that stores the slack.</summary>
    private async Task WarmUpAsync()
    {
        for (var page = 0; page < 6; page++)
        {
            await PageAsync(s_value);
        }
    }

    private async Task PageAsync(string value, int seconds = 1440)
    {
        await _client.AskAsync("GET", Session);
        Assert.Equal("+OK\r\n", await _client.AskAsync("SETEX", Session, $"{seconds}", value));
    }
}
