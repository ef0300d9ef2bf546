using System.Net;
using System.Text;
using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.FirstSteps;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Systems;

/// <summary>Builds Holdfast for Windows and macOS, and runs the Windows build under Wine (docs/operate/servers.md).</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class OtherSystemsTests(Wine wine) : IClassFixture<Wine>, IDisposable
{
    private const string Data = "dätä 日本";
    private const string Ok = "+OK\r\n";
    private const string Hello = "$5\r\nhello\r\n";

    private static readonly string[] s_serve = ["serve", "--port", "0", "--redis", "0", "--http", "on"];

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_build_for_macOS_has_its_libraries_and_a_RocksDB_that_syncs_fully()
    {
        string folder = await wine.Builds.PublishAsync("osx-arm64", withRuntime: false);

        byte[] machOForArm64 = [0xCF, 0xFA, 0xED, 0xFE, 0x0C, 0, 0, 1];
        Assert.Equal(machOForArm64, (await File.ReadAllBytesAsync(Path.Combine(folder, "holdfast")))[..8]);
        Assert.True(File.Exists(Path.Combine(folder, "libsodium.dylib")));

        // RocksDB has one of these messages, depending on how it was built. Only F_FULLFSYNC empties the cache of the drive.
        string rocks = await File.ReadAllTextAsync(Path.Combine(folder, "librocksdb.dylib"), Encoding.Latin1);
        Assert.True(rocks.Contains("while fcntl(F_FULLFSYNC)", StringComparison.Ordinal));
        Assert.False(rocks.Contains("While fdatasync", StringComparison.Ordinal));
    }

    [Fact]
    public async Task On_Windows_the_first_screen_of_the_readme_keeps_its_promise()
    {
        var start = await wine.InAsync(_folder.Path);

        await FirstStepsTests.FollowReadmeAsync(() => start(s_serve));
    }

    [Fact]
    public async Task On_Windows_commands_find_the_server_and_a_backup_can_be_restored()
    {
        var start = await wine.InAsync(_folder.Path);
        string port = $"{Ports.Free()}";
        await using (var server = start(["serve", "--port", port, "--redis", "0", "--http", "on", "--data", Data]))
        {
            await WriteAndReadAsync(server);
            Assert.DoesNotContain("Other accounts", server.Output, StringComparison.Ordinal);
            await ExpectAsync(start(["status", "--port", port]), 0, "HEALTHY");
            await ExpectAsync(start(["backup", "first", "--port", port]), 0, "backed up");
            await ExpectAsync(start(["backup", "second", "--data", Data.ToUpperInvariant()]), 0, "backed up");
            await ExpectAsync(start(["backup", $"{Data.ToUpperInvariant()}\\in", "--port", port]), 1, "lies in the data folder");
            await ExpectAsync(start([.. s_serve, "--data", Data]), 1, "is in use by another process");
            await ExpectAsync(start(["serve", "--port", port, "--data", "other"]), 1, "netstat -ano");
        }

        await ExpectAsync(start(["backup", "third", "--port", port]), 1, "no Holdfast answers");

        // The server was killed. On Windows, Holdfast cannot tell that from a power cut, so the operator must choose.
        await ExpectAsync(start(["restore", "second", "--data", "restored", "--keep-sessions"]), 0, "as listed in");
        await using var restored = start([.. s_serve, "--data", "restored"]);
        Assert.Equal("hello", await _http.GetStringAsync(await SessionAsync(restored)));

        // Wine turns an access control list into a file mode.
        string[] closed = [Data, "second", "second/BACKUP", "second/CURRENT", "restored"];
        Assert.All(closed, name => Assert.False(File.GetUnixFileMode(_folder.Combine(name)).HasFlag(UnixFileMode.OtherRead)));
    }

    [Fact]
    public async Task On_Windows_an_open_data_folder_is_closed_to_other_accounts()
    {
        var start = await wine.InAsync(_folder.Path);
        string data = Directory.CreateDirectory(_folder.Combine("open")).FullName;
        File.SetUnixFileMode(data, File.GetUnixFileMode(data) | UnixFileMode.OtherRead | UnixFileMode.OtherExecute);

        await using var server = start([.. s_serve, "--data", "open"]);
        await server.ServingAsync();

        Assert.Contains("Other accounts", server.Output, StringComparison.Ordinal);
        Assert.False(File.GetUnixFileMode(data).HasFlag(UnixFileMode.OtherRead));
    }

    [Fact]
    public async Task On_Windows_Ctrl_C_does_not_wait_for_an_idle_Redis_client()
    {
        var start = await wine.InAsync(_folder.Path);
        _folder.Write("holdfast.yaml", "listen_address: 127.0.0.1\r\nshutdown.timeout: 1h\r\nstorage.embedded.path: data\r\n");
        await using var server = start([.. s_serve, "--config", "holdfast.yaml"]);
        await server.ServingAsync();
        await using RedisSocket client = await RedisSocket.ConnectAsync(server.Redis!);
        Assert.Equal(":2\r\n", await client.AskAsync("EVAL", "return redis.call('INCRBY', KEYS[1], 2)", "1", "counter"));

        await server.SignalAsync("INT");

        Assert.Equal(0, await server.ExitAsync());
        Assert.Contains("Stopped", server.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task On_Windows_sessions_are_kept_in_PostgreSQL()
    {
        var start = await wine.InAsync(_folder.Path);
        await using RealPostgres postgres = await RealPostgres.StartPrimaryAsync();
        _folder.Write("holdfast.yaml", $"listen_address: 127.0.0.1\npostgres.url: '{RealPostgres.UrlOf(postgres.Address)}'\n");

        await using var server = start([.. s_serve, "--config", "holdfast.yaml"]);

        await WriteAndReadAsync(server);
        Assert.False(Directory.Exists(_folder.Combine("holdfast-data")));
    }

    [Fact]
    public async Task On_Windows_sessions_are_kept_in_Cassandra()
    {
        var start = await wine.InAsync(_folder.Path);
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(139);
        _folder.Write(
            "holdfast.yaml",
            $"""
            listen_address: 127.0.0.1
            base_uri: /sessions/v1/
            cassandra:
              hosts: [{string.Join(", ", cluster.Hosts)}]
              port: {cluster.Port}
              keyspace: kask
              table: values
              local_dc: eqiad
              query_timeout_ms: 60000
            """
        );

        await using var server = start([.. s_serve, "--config", "holdfast.yaml"]);

        await WriteAndReadAsync(server);
        Assert.False(Directory.Exists(_folder.Combine("holdfast-data")));
    }

    private static async Task<Uri> SessionAsync(Testing.HoldfastProcess server) =>
        new((await server.ServingAsync()).Main, "sessions/v1/greeting");

    private static async Task ExpectAsync(Testing.HoldfastProcess command, int exitCode, string words)
    {
        await using (command)
        {
            int ended = await command.ExitAsync();
            string printed = command.Output + command.Error;
            Assert.True(ended == exitCode && printed.Contains(words, StringComparison.Ordinal), $"exit code {ended}: {printed}");
        }
    }

    /// <summary>Each door reads what the other has written.</summary>
    private async Task WriteAndReadAsync(Testing.HoldfastProcess server)
    {
        Uri session = await SessionAsync(server);
        Uri ready = new(session, "/readyz");
        await Eventually.TrueAsync(async () => (await _http.GetAsync(ready)).IsSuccessStatusCode, "a /readyz that is ready");
        await using RedisSocket client = await RedisSocket.ConnectAsync(server.Redis!);

        using StringContent value = new("hello");
        Assert.Equal(HttpStatusCode.Created, (await _http.PostAsync(session, value)).StatusCode);
        Assert.Equal(Hello, await client.AskAsync("GET", "greeting"));
        Assert.Equal(Ok, await client.AskAsync("SET", "other", "hi"));
        Assert.Equal("hi", await _http.GetStringAsync(new Uri(session, "other")));
    }
}
