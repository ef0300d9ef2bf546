using System.Diagnostics;
using Holdfast.Engines.Embedded;
using Holdfast.Tests.Watching;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Tests.Redis;

/// <summary>The disk has a later expiry for a renewed key. A copy of the running store's synced files shows what a power cut can leave.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class AfterCrashTests : IAsyncLifetime
{
    private const string Spring = "spring:session:sessions:0b6f3a52-7c1e-4d0a-9f43-5a8e2d6c1b79";
    private const long StartMs = 2_000_000_000_000;

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeSeconds(2_000_000_000));
    private EmbeddedServer _server = null!;
    private RedisSocket _client = null!;
    private int _crashes;

    public async ValueTask InitializeAsync()
    {
        _server = await EmbeddedServer.StartAsync(
            options =>
            {
                options.Storage.Embedded.Path = _folder.Combine("data");
                TestService.Naming("spring")(options);
            },
            _time
        );
        _client = await _server.ConnectAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("SET k v", "DEL k")]
    [InlineData("SET k v", "GETDEL k")]
    [InlineData("SET k v", "EXPIRE k 0 XX")]
    [InlineData("HSET k user alice", "HDEL k user")]
    [InlineData("SADD k session", "SREM k session")]
    [InlineData("RPUSH k session", "LREM k 0 session")]
    public async Task The_delete_of_a_key_that_has_just_expired_holds(string login, string logout)
    {
        await AskAsync(login, "EXPIRE k 100");
        _time.Advance(TimeSpan.FromSeconds(101));

        await AskAsync(logout);

        Assert.Null(await ExpiryAfterCrashAsync());
    }

    [Theory]
    [InlineData("EXPIREAT k 2000028800")]
    [InlineData("GETEX k PXAT 2000028800000")]
    [InlineData("EXPIRE k 28000", "EXPIREAT k 2000028800")]
    [InlineData("EXPIREAT k 2000029000", "EXPIREAT k 2000028800")]
    public async Task An_absolute_time_is_exact(params string[] commands)
    {
        await AskAsync(["SET k v", .. commands]);

        Assert.Equal(2_000_028_800_000, await ExpiryAfterCrashAsync());
    }

    [Fact]
    public async Task The_save_of_a_named_Spring_covers_the_absolute_time_that_follows_it()
    {
        await AskAsync($"HMSET {Spring} lastAccessedTime 0", $"PEXPIREAT {Spring} {StartMs + 1_800_000}");
        _time.Advance(TimeSpan.FromSeconds(100));

        await AskAsync($"HMSET {Spring} lastAccessedTime 1", $"PEXPIREAT {Spring} {StartMs + 1_900_000}");

        // The disk has what the save has written: the former expiry, and a tenth of the 1,700 seconds that were left.
        Assert.Equal($":{StartMs + 1_900_000}\r\n", await _client.AskAsync("PEXPIRETIME", Spring));
        Assert.Equal(StartMs + 1_970_000, await ExpiryAfterCrashAsync(Spring));
    }

    [Theory]
    [InlineData(1_000_000)]
    [InlineData(3_000_000)]
    public async Task A_time_that_the_save_of_Spring_does_not_cover_is_written(long ttlMs)
    {
        await AskAsync($"HMSET {Spring} a 0", $"PEXPIREAT {Spring} {StartMs + 1_800_000}");

        await AskAsync($"HMSET {Spring} a 1", $"PEXPIREAT {Spring} {StartMs + ttlMs}");

        Assert.Equal(StartMs + ttlMs + (ttlMs / 10), await ExpiryAfterCrashAsync(Spring));
    }

    [Fact]
    public async Task Saves_of_Spring_add_up_no_slack_and_its_session_expires_on_time()
    {
        await AskAsync($"HMSET {Spring} a 0", $"PEXPIREAT {Spring} {StartMs + 100_000}");

        await AskAsync($"HMSET {Spring} a 1", $"HMSET {Spring} a 2", $"HMSET {Spring} a 3");

        Assert.Equal(StartMs + 110_000, await ExpiryAfterCrashAsync(Spring));
        Assert.Equal("$1\r\n3\r\n", await _client.AskAsync("HGET", Spring, "a"));
        _time.Advance(TimeSpan.FromSeconds(100));
        Assert.Equal(":0\r\n", await _client.AskAsync("EXISTS", Spring));
    }

    [Fact]
    public async Task The_session_of_an_indexed_Spring_outlives_the_key_that_announces_its_expiry()
    {
        var timer = Spring.Replace("sessions:", "sessions:expires:", StringComparison.Ordinal);
        string[] page = [$"HMSET {Spring} a 0", $"APPEND {timer} ", $"PEXPIRE {timer} 7200000", $"PEXPIRE {Spring} 7500000"];
        await AskAsync(page);
        _time.Advance(TimeSpan.FromSeconds(480));

        await AskAsync(page);

        Assert.Equal(StartMs + 7_680_000, await ExpiryAfterCrashAsync(timer));
        Assert.InRange(await ExpiryAfterCrashAsync(Spring) ?? 0, StartMs + 7_980_000, StartMs + 8_730_000);
    }

    [Fact]
    public async Task The_absolute_time_of_any_other_hash_is_exact()
    {
        await AskAsync("HMSET k a 0", $"PEXPIREAT k {StartMs + 1_800_000}", "HMSET k a 1");

        Assert.Equal(StartMs + 1_800_000, await ExpiryAfterCrashAsync());
    }

    [Fact]
    public async Task A_delete_that_is_no_logout_writes_nothing_for_a_key_that_never_existed()
    {
        await AskAsync("SET other v", "DEL never-written-with-a-long-name");
        var before = LogBytes();

        await AskAsync([.. Enumerable.Range(0, 500).Select(number => $"HDEL k{number} field")]);

        Assert.InRange(LogBytes() - before, 0, 50_000); // each would take 512 bytes, and the canary may write meanwhile

        long LogBytes() => JournalFiles.WrittenBytes(_folder.Combine("data"));
    }

    private async Task AskAsync(params string[] commands)
    {
        foreach (var command in commands)
        {
            Assert.DoesNotMatch("^-", await _client.AskAsync(command.Split(' ')));
        }
    }

    private async Task<long?> ExpiryAfterCrashAsync(string key = "k")
    {
        var (data, crashed) = (_folder.Combine("data"), _folder.Combine($"crashed-{++_crashes}"));
        var copy = await Process.RunAsync("cp", ["-a", data, crashed]).WithinLimitAsync();
        Assert.Equal(0, copy.ExitCode);

        File.Delete(Path.Combine(crashed, "RENEWED")); // no write waits for this file
        await using var store = EmbeddedSessionStore.Open(
            new() { Path = crashed, MinFreeBytes = 0 },
            _time,
            NullLogger<EmbeddedSessionStore>.Instance
        );
        return (await store.Read(Key(key)))?.EndsAtMs;
    }
}
