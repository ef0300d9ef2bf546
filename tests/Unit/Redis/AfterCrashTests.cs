using System.Diagnostics;
using Holdfast.Embedded;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Sessions.Contract.EntryCalls;

namespace Holdfast.Tests.Redis;

/// <summary>The disk has a later expiry for a renewed key. A copy of the running store's files shows what a crash would leave.</summary>
public sealed class AfterCrashTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeSeconds(2_000_000_000));
    private EmbeddedServer _server = null!;
    private RedisSocket _client = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await EmbeddedServer.StartAsync(options => options.Storage.Embedded.Path = _folder.Combine("data"), _time);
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

    private async Task<long?> ExpiryAfterCrashAsync()
    {
        var (data, crashed) = (_folder.Combine("data"), _folder.Combine("crashed"));
        using (var copy = Process.Start("cp", ["-a", data, crashed]))
        {
            await copy.EndAsync();
            Assert.Equal(0, copy.ExitCode);
        }

        await using var store = EmbeddedSessionStore.Open(
            new() { Path = crashed, MinFreeBytes = 0 },
            _time,
            NullLogger<EmbeddedSessionStore>.Instance
        );
        return (await store.Read(Key("k")))?.EndsAtMs;
    }
}
