using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary><c>holdfast sessions</c> on each engine, and the runbook's ways to log one user out.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class SessionsCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task On_the_embedded_store_they_are_counted_and_ended()
    {
        await using HoldfastProcess holdfast = await StartEmbeddedAsync();

        await CountAndEndAsync(holdfast);
    }

    [Fact]
    public async Task On_PostgreSQL_they_are_counted_and_ended_and_a_failed_count_has_no_number()
    {
        await using RealPostgres postgres = await RealPostgres.StartPrimaryAsync();
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            HoldfastProcess.LongPostgresTimeout
        );
        await CountAndEndAsync(holdfast);

        await postgres.AskAsync("ALTER TABLE holdfast_entries RENAME TO elsewhere");

        await Eventually.TrueAsync(
            async () => !(await AdminAsync(holdfast, "metrics")).Contains("\nholdfast_sessions", StringComparison.Ordinal),
            "no series"
        );
    }

    [Fact]
    public async Task On_Cassandra_they_are_ended_but_not_counted()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(seed: 37);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        Uri session = new(holdfast.Sessions, "one");
        (await _http.PostAsync(session, new ByteArrayContent([1]))).EnsureSuccessStatusCode();

        var (exitCode, output, error) = await RunAsync(holdfast, "count");
        Assert.Equal((1, ""), (exitCode, output));
        Assert.Contains("nodetool tablestats", error, StringComparison.Ordinal);

        Assert.Equal((0, "ended all sessions\n", ""), await RunAsync(holdfast, "end-all", "--yes"));
        Assert.Equal(HttpStatusCode.NotFound, (await _http.GetAsync(session)).StatusCode);
    }

    [Fact]
    public async Task Only_a_yes_ends_them()
    {
        await using HoldfastProcess holdfast = await StartEmbeddedAsync();
        await using RedisSocket redis = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await redis.AskAsync("SET", "a", "1");

        var (exitCode, _, error) = await RunAsync(holdfast, "end-all");
        Assert.Equal(1, exitCode);
        Assert.Contains("add --yes", error, StringComparison.Ordinal);
        Assert.Equal(1, (await RunAsync(holdfast, "end-all", "--yes", "--database")).ExitCode);
        Assert.Equal(1, (await RunAsync(holdfast, "end-all", "--yes", "--database", "16")).ExitCode);
        await Eventually.TrueAsync(
            async () => (await AdminAsync(holdfast, "/admin/status")).Contains("1 session in ", StringComparison.Ordinal),
            "the first count of the sessions"
        );
        Assert.Matches("(?s)It has 1 session in .*no session was ended", await AnswerAsync("no"));
        Assert.Equal(":1\r\n", await redis.AskAsync("DBSIZE"));

        await AnswerAsync("yes");
        Assert.Equal(":0\r\n", await redis.AskAsync("DBSIZE"));

        // The program 'script' gives the command a terminal.
        async Task<string> AnswerAsync(string answer)
        {
            ForeignProgram.SkipUnlessInstalled("/usr/bin/script");
            string command =
                $"{Path.Combine(AppContext.BaseDirectory, "holdfast")} sessions end-all --config {holdfast.Configuration}";
            string line =
                $"echo {answer} | HOLDFAST__ADMIN__SOCKET={FolderOf(holdfast)}/admin.sock script -qec '{command}' /dev/null";
            return (await ForeignProgram.RunAsync(_folder.Path, "bash", "-c", line)).Printed;
        }
    }

    private static string FolderOf(HoldfastProcess holdfast) => Path.GetDirectoryName(holdfast.Configuration)!;

    private static Task<(int ExitCode, string Output, string Error)> RunAsync(HoldfastProcess holdfast, params string[] words) =>
        Testing.HoldfastProcess.RunAsync(FolderOf(holdfast), ["sessions", .. words, "--config", holdfast.Configuration]);

    private Task<string> AdminAsync(HoldfastProcess holdfast, string path) => _http.GetStringAsync(new Uri(holdfast.Admin, path));

    private Task<HoldfastProcess> StartEmbeddedAsync() =>
        HoldfastProcess.StartAsync(
            _folder.Combine("data"),
            environment:
            [
                ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
                ("HOLDFAST__SESSION_LOSS__SENTINEL_INTERVAL", "1s"),
                ("HOLDFAST__LISTING__KEY_FILE", _folder.Write("listing.key", new string('k', 32))),
            ]
        );

    private async Task CountAndEndAsync(HoldfastProcess holdfast)
    {
        await using RedisSocket redis = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await redis.AskAsync("MSET", "a", new string('v', 10_000), "b", "2");
        await redis.AskAsync("SELECT", "15");
        await redis.AskAsync("SET", "c", "3");
        await redis.AskAsync("SELECT", "1");
        await redis.AskAsync("HSET", "d", "f", "4");

        await UntilCountedAsync(4);
        JsonNode count = JsonNode.Parse((await RunAsync(holdfast, "count", "--json")).Output)!;
        Assert.Equal([0, 1, 15], count["databases"]!.AsArray().Select(database => (int)database!["database"]!));
        Assert.InRange((long)count["bytes"]!, 10_100, 11_000);
        Assert.False((bool)count["isEstimate"]!);

        Assert.Equal(
            (0, "ended all sessions of database 1\n", ""),
            await RunAsync(holdfast, "end-all", "--yes", "--database", "1")
        );
        await UntilCountedAsync(3);
        Assert.Matches(@"^3 sessions in [\d.]+ KiB\n  database 0: 2 sessions", (await RunAsync(holdfast, "count")).Output);

        Assert.Equal((0, "ended all sessions\n", ""), await RunAsync(holdfast, "end-all", "--yes"));
        await UntilCountedAsync(0);
        Assert.Contains("An operator ended all sessions: ", await AdminAsync(holdfast, "admin/events"), StringComparison.Ordinal);

        // On a slow machine, a count is reused.
        Task UntilCountedAsync(int sessions) =>
            Eventually.TrueAsync(
                async () =>
                    Regex.IsMatch(await AdminAsync(holdfast, "metrics"), $@"(?m)^holdfast_sessions(\{{\}})? {sessions}\b")
                    && (int?)JsonNode.Parse(await AdminAsync(holdfast, "admin/status"))!["sessions"]!["count"] == sessions,
                $"{sessions} sessions"
            );
    }
}
