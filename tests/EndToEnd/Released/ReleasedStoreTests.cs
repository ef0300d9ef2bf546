using System.Net;
using System.Text.Json.Nodes;
using Holdfast.Embedded;
using Holdfast.Sessions;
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
    public async Task The_time_of_the_last_backup_is_kept()
    {
        await InstallAsync("format-2-data");
        await using HoldfastProcess server = await StartAsync();

        JsonNode status = JsonNode.Parse(await _http.GetStringAsync(new Uri(server.Admin, "admin/status")))!;

        Assert.InRange((DateTimeOffset)status["embedded"]!["lastBackup"]!, s_written, s_written.AddMinutes(1));
    }

    private async Task InstallAsync(string store)
    {
        string source = RepositoryRoot.Combine("tests", "EndToEnd", "Released", "Stores", store);
        if (File.Exists(Path.Combine(source, "BACKUP")))
        {
            var restore = await Testing.HoldfastProcess.RunAsync(
                _folder.Path,
                ["restore", source],
                ("HOLDFAST__STORAGE__EMBEDDED__PATH", Data)
            );
            Assert.True(restore.ExitCode == 0, restore.Error);
            return;
        }

        foreach (string file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(Data, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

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
