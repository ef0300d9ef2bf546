using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Proxying;
using Holdfast.Acceptance.Redis;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>The steps of docs/connect/redis.md.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ListingTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IAsyncDisposable
{
    private const string Key = "HOLDFAST__LISTING__KEY_FILE";

    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<int, HoldfastProcess> _instances = [];

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_instances.Values.Select(instance => instance.DisposeAsync().AsTask()));
        _folder.Dispose();
    }

    [Fact]
    public async Task One_flag_creates_the_secret_once_and_outside_the_data_folder()
    {
        string[] serve = ["serve", "--port", "0", "--redis", "0", "--listing"];
        (string, string)[] environment =
        [
            ("XDG_CONFIG_HOME", _folder.Combine("settings")),
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0"),
        ];
        var refused = await Testing.HoldfastProcess.RunAsync(_folder.Path, [.. serve, "holdfast-data/key"], environment);
        Assert.Contains("lies in the data folder", refused.Error);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));

        foreach (var first in new[] { "SET name value", "PING" })
        {
            await using var holdfast = Testing.HoldfastProcess.Start(_folder.Path, serve, environment);
            await holdfast.ServingAsync();
            Assert.Contains("name", await holdfast.Redis!.AskAsync(first, "KEYS *"));
        }

        Assert.EndsWith("listing.key", Assert.Single(Directory.GetFiles(_folder.Combine("settings/holdfast"))));
    }

    [Fact]
    public Task On_the_embedded_store_listing_is_added_and_its_secret_replaced_under_load() =>
        RehearseAsync([Ports.Free()], settings => HoldfastProcess.StartAsync(_folder.Combine("data"), environment: settings));

    [Fact]
    public async Task On_two_instances_listing_is_added_and_its_secret_replaced_under_load()
    {
        var (url, _) = await postgres.NewSchemaAsync();
        await RehearseAsync([Ports.Free(), Ports.Free()], settings =>
            HoldfastProcess.StartOnPostgresAsync(url, [.. settings, HoldfastProcess.LongPostgresTimeout])
        );
    }

    /// <summary>Express and Django use databases above 15 through a proxy, and no page may fail.</summary>
    private async Task RehearseAsync(int[] ports, Func<(string, string)[], Task<HoldfastProcess>> start)
    {
        var (old, next) = (_folder.Write("old.key", new string('o', 32)), _folder.Write("new.key", new string('n', 32)));
        foreach (var port in ports)
        {
            await StartAsync(port, []);
        }

        await using var proxy = await ProxyProcess.StartAsync(
            _instances.Values.Select(instance => instance.Redis!),
            Waits.Longest
        );
        await proxy.Redis.AskAsync("SELECT 299", "MSET used v idle v");
        using SwitchingSite express = new(ExampleApplication.StartExpressAsync);
        using SwitchingSite django = new(ExampleApplication.StartDjangoAsync);
        await Task.WhenAll(express.StartAsync(new(proxy.Redis, "/16")), django.StartAsync(new(proxy.Redis, "/200")));
        Assert.Contains("add --listing if", _instances[ports[0]].Output);

        await RollAsync([(Key, old)], () => Task.CompletedTask);
        await Eventually.TrueAsync(
            async () => (await proxy.Redis.AskAsync("SELECT 299", "GET used", "KEYS *")).Contains("used"),
            "the name"
        );
        await UntilAllSayAsync("would never expire");
        Assert.Contains(
            "add --yes. This gives a TTL to 1 key",
            (await _instances[ports[0]].RunAsync("sessions", "expire-unlisted", "30d")).Output
        );
        Assert.Contains(
            "gave a TTL to 1 key",
            (await _instances[ports[0]].RunAsync("sessions", "expire-unlisted", "30d", "--yes")).Output
        );
        Assert.Matches(@":25\d{5}\b", await proxy.Redis.AskAsync("SELECT 299", "TTL idle"));
        foreach (var database in new[] { 16, 200 })
        {
            await Eventually.TrueAsync(
                async () => (await proxy.Redis.AskAsync($"SELECT {database}", "KEYS *")).Contains("sess"),
                "a session"
            );
        }

        await RollAsync([(Key, next), ("HOLDFAST__LISTING__PREVIOUS_KEY_FILE", old)], CheckListsAndMessagesAsync);
        await UntilAllSayAsync("No key needs listing.previous_key_file");
        await RollAsync([(Key, next)], CheckListsAndMessagesAsync);
        await Task.WhenAll(express.StopAsync(), django.StopAsync());

        async Task StartAsync(int port, (string, string)[] settings) =>
            _instances[port] = await start([
                .. settings,
                ("HOLDFAST__REDIS__LISTEN_PORT", $"{port}"),
                ("HOLDFAST__REDIS__DATABASES", "300"),
                ("HOLDFAST__REDIS__DEFAULT_TTL", "0"),
                Waits.Longest,
            ]);

        async Task RollAsync((string, string)[] settings, Func<Task> check)
        {
            foreach (var port in ports)
            {
                _instances.Remove(port, out var stopped);
                await using (stopped)
                {
                    stopped!.Signal(HoldfastProcess.SigTerm);
                    await stopped.WaitForExitAsync();
                }

                await StartAsync(port, settings);
                await check();
            }

            await Task.WhenAll(express.LetUsersVisitAsync(), django.LetUsersVisitAsync());
        }
    }

    private async Task CheckListsAndMessagesAsync()
    {
        foreach (var (writer, reader) in _instances.Values.Zip(_instances.Values.Reverse()))
        {
            await using var subscriber = await reader.Redis!.SubscribeAsync("SUBSCRIBE news");
            await writer.Redis!.AskAsync("SELECT 299", "SET fresh v", "PUBLISH news 1", "PUBLISH news 2");
            await subscriber.AssertHearsAsync("message news 1", "message news 2");
            var listed = await reader.Redis!.AskAsync("SELECT 299", "KEYS *");
            Assert.All(["used", "fresh"], name => Assert.Contains(name, listed));
        }
    }

    private async Task UntilAllSayAsync(string text)
    {
        using HttpClient http = new();
        foreach (var instance in _instances.Values)
        {
            await Eventually.TrueAsync(
                async () => (await http.GetStringAsync(new Uri(instance.Admin, "/admin/status"))).Contains(text),
                text
            );
        }
    }
}
