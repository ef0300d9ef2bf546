using System.Security.Cryptography;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Logout;

/// <summary>What the operator sees while and after <c>holdfast sessions end</c> runs.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class EndUnderWayTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private (string, string) Listing => ("HOLDFAST__LISTING__KEY_FILE", _folder.Write("listing.key", new string('k', 32)));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_slow_search_shows_its_progress_and_goes_on_where_it_was()
    {
        var (url, schema) = await postgres.NewSchemaAsync();
        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout, Listing);
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await client.PipelineAsync(["SET sess:a in", "SELECT 1", "SET sess:b in"]);
        var server = await postgres.ServerAsync();
        await server.AskAsync(
            $"""
            CREATE FUNCTION {schema}.slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1); RETURN NULL; END';
            CREATE TRIGGER slow AFTER DELETE OR UPDATE ON {schema}.holdfast_entries
            FOR EACH ROW WHEN (get_byte(OLD.key, 0) < 2) EXECUTE FUNCTION {schema}.slow()
            """
        );

        var (code, output) = await holdfast.RunAsync("sessions", "end", "--starting-with", "sess:", "--yes");

        Assert.True(code == 0, output);
        Assert.Contains("so far: ended 1 session", output, StringComparison.Ordinal);
        Assert.Contains("ended 2 sessions", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ending_all_sessions_in_use_raises_no_alarm_although_a_client_that_deletes_them_does()
    {
        await using var ended = await StartAsync("ended");
        await using var deleted = await StartAsync("deleted");
        await using var first = await RedisSocket.ConnectAsync(ended.Redis!);
        await using var second = await RedisSocket.ConnectAsync(deleted.Redis!);
        string[] keys = [.. Enumerable.Range(0, 100).Select(_ => $"sess:{RandomNumberGenerator.GetHexString(32)}")];
        await SendToBothAsync(key => $"SET {key} {new string('v', 100)} EX 3600");
        await BrowseAsync(TimeSpan.FromMinutes(2));

        Assert.Contains(
            "ended 100 sessions",
            (await ended.RunAsync("sessions", "end", "--starting-with", "sess:", "--yes")).Output
        );
        await second.AskAsync(["DEL", .. keys]);

        await Eventually.TrueAsync(
            async () =>
            {
                await SendToBothAsync(key => $"GET {key}");
                return deleted.Output.Contains("Users were logged out", StringComparison.Ordinal);
            },
            "the alarm for the client's delete"
        );
        await BrowseAsync(TimeSpan.FromSeconds(15));
        Assert.DoesNotContain("Users were logged out", ended.Output, StringComparison.Ordinal);

        Task SendToBothAsync(Func<string, string> command) =>
            Task.WhenAll(first.PipelineAsync([.. keys.Select(command)]), second.PipelineAsync([.. keys.Select(command)]));

        async Task BrowseAsync(TimeSpan time)
        {
            for (var passed = 0; passed < time.TotalSeconds; passed += 3)
            {
                await SendToBothAsync(key => $"GET {key}");
                await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, TestContext.Current.CancellationToken);
            }
        }
    }

    private Task<HoldfastProcess> StartAsync(string name) =>
        HoldfastProcess.StartAsync(_folder.Combine(name), environment: [("HOLDFAST__REDIS__LISTEN_PORT", "0"), Listing]);
}
