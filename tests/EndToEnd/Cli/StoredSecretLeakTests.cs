using System.Net;
using System.Text;
using Xunit;

namespace Holdfast.Tests.Http;

/// <summary>Keys and values of sessions are in no file, log line or metric, also while the disk fails.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class StoredSecretLeakTests(StoredSecretLeakTests.Filled filled) : IClassFixture<StoredSecretLeakTests.Filled>, IDisposable
{
    private const string Key = "KEYMARKER8f3a";
    private const string Value = "VALUEMARKER77c1";
    private const int Sessions = 60;

    private readonly TemporaryFolder _folder = new();

    private string Database => _folder.Combine(Path.Combine("holdfast-data", "sessions"));

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Not_when_a_table_cannot_be_read()
    {
        await filled.CopyTablesToAsync(_folder);
        Damage();
        await using var server = Serve(_folder);
        var (main, admin) = await server.ServingAsync();

        HashSet<HttpStatusCode> answers = [];
        for (var number = 0; number < Sessions; number++)
        {
            answers.Add(await SendAsync(HttpMethod.Get, main, number));
            await SendAsync(HttpMethod.Head, main, number);
            await SendAsync(HttpMethod.Delete, main, number);
        }

        Assert.Contains(HttpStatusCode.ServiceUnavailable, answers);
        await EndAsync(server, admin, "The database cannot be read (");
    }

    [Fact]
    public async Task Not_when_there_is_no_room()
    {
        await filled.CopyLogToAsync(_folder);
        await using var server = Serve(_folder, ("HOLDFAST__STORAGE__EMBEDDED__MIN_FREE_BYTES", "1000TiB"));
        var (main, admin) = await server.ServingAsync();

        await Eventually.TrueAsync(
            async () => await SendAsync(HttpMethod.Post, main, 0) == HttpStatusCode.InsufficientStorage, "a 507");

        await EndAsync(server, admin, "Free space is below");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Not_when_a_backup_or_a_restore_fails()
    {
        await filled.CopyTablesToAsync(_folder);
        await using var server = Serve(_folder);
        var (_, admin) = await server.ServingAsync();
        _folder.Write("file", "in the way");
        foreach (var directory in (string[])[_folder.Combine("file"), _folder.Path, _folder.Combine("holdfast-data")])
        {
            await FailAsync("backup", directory);
            await FailAsync("restore", directory);
        }

        var (copied, output, error) = await HoldfastProcess.RunAsync(_folder.Path, ["backup", "copy"]);
        Assert.True(copied == 0, error);
        AssertSilent(output + error);
        await EndAsync(server, admin, "");

        var files = Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).Where(file => Path.GetFileName(file) != "RESERVE");
        Assert.All(files, file => AssertSilent(Encoding.Latin1.GetString(File.ReadAllBytes(file))));
        foreach (var table in Directory.GetFiles(_folder.Combine("copy"), "*.sst", SearchOption.AllDirectories))
        {
            FlipEvery64thByte(table);
        }

        await FailAsync("restore", "copy");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Not_when_the_folder_is_refused()
    {
        await filled.CopyLogToAsync(_folder);
        var log = JournalFiles.Newest(_folder.Combine("holdfast-data"));
        FlipEvery64thByte(log);
        await FailAsync("serve");
        File.Delete(log);
        await FailAsync("serve");
        File.Delete(Path.Combine(Database, "CURRENT"));
        await FailAsync("serve");
    }

    private void Damage()
    {
        // A table without sessions is so small that its first half has its description too.
        var tables = Directory.GetFiles(Database, "*.sst").Where(table => new FileInfo(table).Length > 4_096).ToArray();
        Assert.NotEmpty(tables);
        Array.ForEach(tables, FlipEvery64thByte);
    }

    /// <summary>Changes the first half, which has the entries. The index of the table is in the second half.</summary>
    private static void FlipEvery64thByte(string file)
    {
        var bytes = File.ReadAllBytes(file);
        for (var at = 0; at < bytes.Length / 2; at += 64)
        {
            bytes[at] ^= 0x10;
        }

        File.WriteAllBytes(file, bytes);
    }

    private static HoldfastProcess Serve(TemporaryFolder folder, params (string, string)[] environment) =>
        HoldfastProcess.Start(folder.Path, ["serve"], [.. Talkative(), .. environment]);

    private static (string, string)[] Talkative() =>
    [
        ("HOLDFAST__LISTEN_PORT", "0"), ("HOLDFAST__ADMIN__LISTEN_PORT", "0"), ("HOLDFAST__SHUTDOWN__DRAIN", "0s"),
        ("HOLDFAST__LOG_LEVEL", "debug"), ("HOLDFAST__STORAGE__EMBEDDED__MIN_FREE_BYTES", "0"),
    ];

    private async Task FailAsync(params string[] arguments)
    {
        var (exitCode, output, error) = await HoldfastProcess.RunAsync(_folder.Path, arguments, Talkative());

        Assert.True(exitCode == 1, $"{arguments[0]} ended with {exitCode}: {error}");
        AssertSilent(output + error);
    }

    private static async Task EndAsync(HoldfastProcess server, Uri admin, string logged)
    {
        using HttpClient client = new();
        var metrics = await client.GetStringAsync(new Uri(admin, "/metrics"));
        Assert.Contains("http_requests_total", metrics, StringComparison.Ordinal);
        AssertSilent(metrics);
        Assert.Equal(0, await server.TerminateAsync());
        Assert.Contains(logged, server.Output, StringComparison.Ordinal);
        AssertSilent(server);
    }

    private static async Task<HttpStatusCode> SendAsync(HttpMethod method, Uri main, int number)
    {
        using HttpRequestMessage request = new(method, new Uri(main, $"/sessions/v1/mw%3AMWSession%3A{Key}{number}"));
        if (method == HttpMethod.Post)
        {
            var tail = new byte[6000];
            new Random(number).NextBytes(tail);
            request.Content = new StringContent(Value + Convert.ToBase64String(tail));
        }

        using HttpClient client = new();
        using var answer = await client.SendAsync(request);
        return answer.StatusCode;
    }

    private static void AssertSilent(HoldfastProcess process) => AssertSilent(process.Output + process.Error);

    private static void AssertSilent(string text) => Assert.DoesNotContain("MARKER", text, StringComparison.OrdinalIgnoreCase);

    /// <summary>The marked sessions, stored once for all tests: in the log, and in tables, which the log becomes when the store is opened again.</summary>
    public sealed class Filled : IAsyncLifetime
    {
        private readonly TemporaryFolder _log = new();
        private readonly TemporaryFolder _tables = new();

        public async ValueTask InitializeAsync()
        {
            await using (var server = Serve(_log))
            {
                var (main, _) = await server.ServingAsync();
                for (var number = 0; number < Sessions; number++)
                {
                    Assert.Equal(HttpStatusCode.Created, await SendAsync(HttpMethod.Post, main, number));
                }

                Assert.Equal(0, await server.TerminateAsync());
                AssertSilent(server);
            }

            await CopyLogToAsync(_tables);
            await using var again = Serve(_tables);
            await again.ServingAsync();
            Assert.Equal(0, await again.TerminateAsync());
            AssertSilent(again);
        }

        public ValueTask DisposeAsync()
        {
            _log.Dispose();
            _tables.Dispose();
            return default;
        }

        internal Task CopyLogToAsync(TemporaryFolder folder) => _log.CopyToAsync("holdfast-data", folder);

        internal Task CopyTablesToAsync(TemporaryFolder folder) => _tables.CopyToAsync("holdfast-data", folder);
    }
}
