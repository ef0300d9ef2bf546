using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Holdfast.Engines.Embedded;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>Data folders and backups that released programs wrote open whole. <c>Stores/README.md</c> lists their entries.</summary>
public sealed class ReleasedStoreTests : IDisposable
{
    private static readonly DateTimeOffset s_written = DateTimeOffset.FromUnixTimeSeconds(1_798_232_118);

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();

    private string Data => _folder.Combine("data");

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("format-1-data")]
    [InlineData("format-1-backup")]
    [InlineData("format-2-data")]
    [InlineData("format-2-backup")]
    public async Task Every_entry_is_served_as_it_was_written(string store)
    {
        await InstallAsync(store);
        await AssertLifeIsKeptAsync();
        await using HoldfastProcess server = await StartAsync();

        foreach (string part in new[] { "first", "second" })
        {
            for (int number = 0; number < 10; number++)
            {
                Assert.Equal($"value {number} of the {part} part", await GetTextAsync(server, $"{part}-{number}"));
            }
        }

        Assert.Equal("new", await GetTextAsync(server, "overwritten"));
        Assert.Equal([0, 255, 13, 10], await _http.GetByteArrayAsync(new Uri(server.Sessions, "binary")));
        Assert.Null(await GetTextAsync(server, "deleted"));
        bool isBackup = store.EndsWith("backup", StringComparison.Ordinal);
        Assert.Equal(isBackup ? null : "only in the log", await GetTextAsync(server, "after-backup"));
    }

    [Theory]
    [InlineData("format-2-data")]
    [InlineData("format-2-backup")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task What_Redis_clients_wrote_is_served_to_them(string store)
    {
        await InstallAsync(store);
        await using HoldfastProcess server = await StartAsync();
        await using RedisSocket redis = await RedisSocket.ConnectAsync(server.Redis!);

        Assert.Equal(
            "*3\r\n$2\r\n-1\r\n$2\r\n-1\r\n$12\r\nuser=alice\r\n\r\n",
            await redis.AskAsync("HMGET", "aspnetcore", "absexp", "sldexp", "data")
        );
        Assert.Equal("$10\r\nover Redis\r\n", await redis.AskAsync("GET", "string"));
        Assert.Equal("$0\r\n\r\n", await redis.AskAsync("GET", "empty"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_time_of_the_last_backup_is_kept()
    {
        await InstallAsync("format-2-data");
        await using HoldfastProcess server = await StartAsync();

        JsonNode status = JsonNode.Parse(await _http.GetStringAsync(new Uri(server.Admin, "admin/status")))!;

        Assert.InRange((DateTimeOffset)status["embedded"]!["lastBackup"]!, s_written, s_written.AddMinutes(1));
    }

    [Theory]
    [InlineData("format-1-data")]
    [InlineData("format-1-backup")]
    [InlineData("format-2-data")]
    [InlineData("format-2-backup")]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_write_without_a_time_never_expires_and_the_log_names_the_new_format(string store)
    {
        await InstallAsync(store);
        await using HoldfastProcess server = await StartAsync();
        await using RedisSocket redis = await RedisSocket.ConnectAsync(server.Redis!);

        await redis.AskAsync("SET", "text", "v");
        Assert.Equal(":-1\r\n", await redis.AskAsync("TTL", "text"));
        Assert.EndsWith("format 9\n", File.ReadAllText(Path.Combine(Data, "FORMAT")), StringComparison.Ordinal);
        await Eventually.TrueAsync(
            () => server.Output.Contains("has format 9", StringComparison.Ordinal),
            "the new format in the log"
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Old_entries_are_counted_and_flushed_and_those_of_the_service_are_not()
    {
        await InstallAsync("format-2-data");
        await using HoldfastProcess server = await HoldfastProcess.StartAsync(
            Data,
            environment:
            [
                ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
                ("HOLDFAST__SESSION_LOSS__SENTINEL_INTERVAL", "1s"),
                HoldfastProcess.LongDeadline,
            ]
        );
        await using RedisSocket redis = await RedisSocket.ConnectAsync(server.Redis!);
        Assert.Equal("+hash\r\n", await redis.AskAsync("TYPE", "aspnetcore"));
        Assert.StartsWith("*6\r\n", await redis.AskAsync("HGETALL", "aspnetcore"), StringComparison.Ordinal);
        await redis.AskAsync("DEL", "one-day"); // whether it lives depends on the date
        await Eventually.TrueAsync(async () => await SentinelReadsAsync("found") > 0, "a sentinel");

        Assert.Equal(":26\r\n", await redis.AskAsync("DBSIZE"));
        Assert.Equal("+OK\r\n", await redis.AskAsync("FLUSHDB"));

        Assert.Equal(":0\r\n", await redis.AskAsync("DBSIZE"));
        Assert.Null(await GetTextAsync(server, "first-0"));
        Assert.Contains(
            "lastBackup\": \"2026",
            await _http.GetStringAsync(new Uri(server.Admin, "admin/status")),
            StringComparison.Ordinal
        );
        long before = await SentinelReadsAsync("found");
        await Eventually.TrueAsync(async () => await SentinelReadsAsync("found") > before + 2, "more reads of sentinels");
        Assert.Equal(0, await SentinelReadsAsync("missing"));

        async Task<long> SentinelReadsAsync(string result)
        {
            string metrics = await _http.GetStringAsync(new Uri(server.Admin, "metrics"));
            return NumberIn(Regex.Match(metrics, $"sentinel_reads_total{{result=\"{result}\"}} \\d+").Value);
        }
    }

    private static long NumberIn(string text) => long.Parse(Regex.Match(text, @"-?\d+").Value, CultureInfo.InvariantCulture);

    private Task InstallAsync(string store) => StoreFiles.InstallAsync(store, Data);

    /// <summary>One entry was written with a life of one day, so it needs the clock of that day.</summary>
    private async Task AssertLifeIsKeptAsync()
    {
        await using EmbeddedSessionStore store = EmbeddedSessionStore.Open(
            new EmbeddedStoreOptions { Path = Data, MinFreeBytes = 0 },
            new FakeTimeProvider(s_written.AddHours(23)),
            NullLogger<EmbeddedSessionStore>.Instance
        );

        ReadResult read = await store.GetAsync(new SessionKey("one-day"u8.ToArray()), CancellationToken.None);

        using SessionValue? value = read.Value;
        Assert.NotNull(value);
        Assert.InRange((int?)value.TtlSecondsLeft ?? 0, 3600, 3660);
    }

    private Task<HoldfastProcess> StartAsync() =>
        HoldfastProcess.StartAsync(Data, environment: [("HOLDFAST__REDIS__LISTEN_PORT", "0"), HoldfastProcess.LongDeadline]);

    private async Task<string?> GetTextAsync(HoldfastProcess server, string key)
    {
        using HttpResponseMessage response = await _http.GetAsync(new Uri(server.Sessions, key));
        if (response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }

        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }
}
