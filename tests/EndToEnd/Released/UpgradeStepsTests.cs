using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Proxying;
using Holdfast.Acceptance.Redis;
using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>The steps of docs/operate/upgrading.md, from a released program to this one and back.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class UpgradeStepsTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IDisposable
{
    private static readonly string s_members = string.Join(' ', Enumerable.Range(0, 5000));

    private readonly TemporaryFolder _folder = new();
    private readonly string _new = Environment.GetEnvironmentVariable("HOLDFAST_TEST_PROGRAM")
        ?? Path.Combine(AppContext.BaseDirectory, "holdfast");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_embedded_store_goes_back_only_through_the_backup_from_before_the_upgrade()
    {
        var old = ReleasedProgram.Find();
        await UpgradeAsync(old, "storage: {embedded: {path: data}}", backsUp: true);
        await ServeAsync(_new, AssertAllChangesAsync);

        await using (var refused = Start(old, "serve"))
        {
            Assert.NotEqual(0, await refused.ExitAsync());
            Assert.Contains("has format 9", refused.Output + refused.Error, StringComparison.Ordinal);
        }

        WriteConfiguration("storage: {embedded: {path: restored}}");
        await RunAsync(old, "restore", _folder.Combine("before"));
        await ServeAsync(old, async redis =>
            Assert.Equal(":1 :0 :5000", await AskAsync(redis, "EXISTS stays", "EXISTS new", "SCARD index"))
        );
    }

    [Fact]
    public async Task PostgreSQL_opens_in_both_releases()
    {
        var old = ReleasedProgram.Find();
        var (url, _) = await postgres.NewSchemaAsync();

        await UpgradeAsync(old, $"postgres: {{url: '{url}', timeout: 30s}}", backsUp: false);

        await ServeAsync(old, AssertAllChangesAsync);
    }

    private static async Task<string> AskAsync(Uri server, params string[] commands)
    {
        await using var client = await RedisSocket.ConnectAsync(server);
        return string.Join(' ', await client.PipelineAsync(commands));
    }

    private static async Task AssertAllChangesAsync(Uri redis)
    {
        Assert.Equal(
            ":1 :0 :0 :1 :5001 :2 :4",
            await AskAsync(
                redis,
                "EXISTS stays",
                "EXISTS leaves",
                "EXISTS is-ended",
                "EXISTS new",
                "SCARD index",
                "INCR count",
                "DBSIZE"
            )
        );
    }

    private async Task UpgradeAsync(string old, string storage, bool backsUp)
    {
        WriteConfiguration(storage);
        await ServeAsync(old, async redis =>
        {
            Assert.Equal("+OK :5000", await AskAsync(redis, "MSET stays in leaves in is-ended in", $"SADD index {s_members}"));
            await (backsUp ? RunAsync(old, "backup", _folder.Combine("before")) : Task.CompletedTask);
        });
        await ServeAsync(_new, async redis =>
        {
            // Through a proxy, a counter leaves a receipt.
            await using var proxy = await ProxyProcess.StartAsync([redis], Waits.Longest);
            Assert.Equal(
                ":1 +OK :1 :1",
                await AskAsync(proxy.Redis, "DEL leaves", "SET new in EX 86400", "SADD index more", "INCR count")
            );
            await RunAsync(_new, "sessions", "end", "is-ended", "--yes");
        });
    }

    private void WriteConfiguration(string storage) =>
        _folder.Write(
            "holdfast.yaml",
            $$"""
            listen_address: 127.0.0.1
            listen_port: 0
            redis: {listen_port: 0}
            admin: {listen_port: 0, socket: admin.sock}
            shutdown: {drain: 0s}
            listing: {key_file: {{StoreFiles.PathOf("listing.key")}}}
            {{storage}}
            """
        );

    private async Task ServeAsync(string program, Func<Uri, Task> use)
    {
        await using var server = Start(program, "serve");
        await server.ServingAsync();
        await use(server.Redis!);
        Assert.Equal(0, await server.TerminateAsync());
        Assert.DoesNotMatch("(?i)\"level\":\"error\"", server.Output + server.Error);
    }

    private async Task RunAsync(string program, params string[] arguments)
    {
        await using var command = Start(program, arguments);
        Assert.True(await command.ExitAsync() == 0, command.Output + command.Error);
    }

    private Testing.HoldfastProcess Start(string program, params string[] arguments) =>
        Testing.HoldfastProcess.StartLine([program, .. arguments, "--config", "holdfast.yaml"], _folder.Path);
}
