using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Proxying;

/// <summary>An instance starts on an empty storage, or on another one.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ChangedStorageTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int _port = Ports.Free();

    private (string, string) State => ("STATE_DIRECTORY", Directory.CreateDirectory(_folder.Combine("holdfast-state")).FullName);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task After_a_reboot_the_proxy_takes_a_restored_backup_and_an_empty_folder_only_when_that_is_accepted()
    {
        await using (var instance = await StartEmbeddedAsync("data"))
        await using (var before = await StartProxyAsync(State))
        {
            await before.Redis.AskAsync("SET ada in");
            Assert.Equal(0, (await instance.RunAsync("backup", _folder.Combine("backup"))).ExitCode);
            await Eventually.TrueAsync(() => File.Exists(_folder.Combine("holdfast-state/storage-0")), "the proxy's note");
        }

        await RestoreAsync();
        await using var proxy = await StartProxyAsync(State);
        await using var empty = await StartEmbeddedAsync("unmounted");
        await Eventually.TrueAsync(async () => (await proxy.ReadStatusAsync()).Instances is [{ State: "refused" }], "a refusal");
        Assert.Contains("accept-storage", (await proxy.ReadStatusAsync()).Summary);
        await Eventually.TrueAsync(() => proxy.Output.Contains("accept-storage", StringComparison.Ordinal), "the log");

        var reading = proxy.Redis.AskAsync("GET ada");
        await empty.KillAsync();
        await using (await StartEmbeddedAsync("restored"))
        {
            Assert.Equal(Bulk("in"), await reading);
        }

        await using var accepted = await StartEmbeddedAsync("unmounted");
        Assert.Equal(0, (await accepted.RunAsync("accept-storage")).ExitCode);
        Assert.Equal(Null, await proxy.Redis.AskAsync("GET ada"));
    }

    [Fact]
    public async Task A_developer_deletes_the_data_and_starts_again()
    {
        for (var round = 0; round < 2; round++)
        {
            await using (await StartEmbeddedAsync("holdfast-data"))
            await using (var proxy = await StartProxyAsync())
            {
                Assert.Equal(1, await proxy.Redis.AskNumberAsync("INCR starts"));
            }

            Directory.Delete(_folder.Combine("holdfast-data"), recursive: true);
        }
    }

    [Fact]
    public async Task A_URL_beside_a_folder_with_sessions_needs_a_move_and_the_proxy_follows_that()
    {
        var url = (await postgres.NewSchemaAsync()).Url;
        var folder = ("HOLDFAST__STORAGE__EMBEDDED__PATH", _folder.Combine("data"));
        await using var proxy = await StartProxyAsync();
        await using (await StartEmbeddedAsync("data"))
        {
            await proxy.Redis.AskAsync("SET ada in");
        }

        var refusal = await RefuseAsync(url, folder);

        Assert.Contains("has 1 live key, but the settings name PostgreSQL", refusal);
        Assert.Contains("holdfast move finish", refusal);
        await using (var old = await Moves.StartEmbeddedAsync(_folder, from: null))
        await using (var moving = await StartOnPostgresAsync(url, [.. Settings(old.Redis, _port), folder]))
        {
            Assert.Equal(Bulk("in"), await proxy.Redis.AskAsync("GET ada"));
            await moving.FinishAsync();
        }

        await using var moved = await StartOnPostgresAsync(url, [.. Settings(from: null, _port), folder]);
        Assert.Equal(Bulk("in"), await proxy.Redis.AskAsync("GET ada"));
    }

    [Fact]
    public async Task A_folder_without_sessions_is_no_obstacle_but_a_URL_that_changes_to_an_empty_database_is()
    {
        var (first, server) = ((await postgres.NewSchemaAsync()).Url, await postgres.ServerAsync());
        await server.AskAsync("CREATE DATABASE other OWNER holdfast");
        var second = RealPostgres.UrlOf(server.Address).Replace("/sessions", "/other", StringComparison.Ordinal);
        await (await StartEmbeddedAsync("holdfast-state/data")).DisposeAsync();
        await using (var before = await StartOnPostgresAsync(first, [State]))
        {
            await before.Redis!.AskAsync("SET ada in");
        }

        Assert.Contains("the settings now name an empty storage", await RefuseAsync(second, State));

        File.Delete(_folder.Combine("holdfast-state/holdfast-storage-0"));
        await using var accepted = await StartOnPostgresAsync(second, [State]);
        Assert.Equal(Null, await accepted.Redis!.AskAsync("GET ada"));
    }

    private async Task RestoreAsync()
    {
        var (exitCode, _, error) = await Testing.HoldfastProcess.RunAsync(
            _folder.Path,
            ["restore", "backup", "--data", "restored"]
        );
        Assert.True(exitCode == 0, error);
    }

    private async Task<string> RefuseAsync(string url, (string, string) variable)
    {
        var (exitCode, _, error) = await Testing.HoldfastProcess.RunAsync(
            _folder.Path,
            ["serve", "--port", "0", "--postgres", url],
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0"),
            HoldfastProcess.LongPostgresTimeout,
            variable
        );
        Assert.True(exitCode == 1, error);
        return error;
    }

    private Task<HoldfastProcess> StartEmbeddedAsync(string data) =>
        HoldfastProcess.StartAsync(_folder.Combine(data), environment: Settings(from: null, _port));

    private Task<ProxyProcess> StartProxyAsync(params (string, string)[] environment) =>
        ProxyProcess.ListenAsync(["--redis", "0", "--to", $"127.0.0.1:{_port}"], environment);
}
