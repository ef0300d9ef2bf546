using System.Text.Json.Nodes;
using Holdfast.Configuration;
using Holdfast.Storage.Systems;
using Holdfast.Tests.Redis;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Users;

/// <summary>A server on the embedded store without listing, with a fake clock and one client. It can start again on the same data.</summary>
internal sealed class UserSite : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();

    public FakeTimeProvider Time { get; } =
        new(DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()));

    public long Now => Time.GetUtcNow().ToUnixTimeSeconds();

    public string Data => _folder.Combine("data");

    public EmbeddedServer Server { get; private set; } = null!;

    public RedisSocket Client { get; private set; } = null!;

    public static async Task<UserSite> StartAsync(Action<HoldfastOptions>? change = null, StoreRecorder? recorder = null)
    {
        UserSite site = new();
        await site.OpenAsync(change, recorder);
        return site;
    }

    public async Task RestartAsync(Action<HoldfastOptions>? change = null, Action? meanwhile = null)
    {
        await CloseAsync();
        meanwhile?.Invoke();
        await OpenAsync(change, recorder: null);
    }

    public Task<string> AskAsync(params string[] command) => Client.AskAsync(command);

    public void Pass(int seconds) => Time.Advance(TimeSpan.FromSeconds(seconds));

    /// <summary>Does what a command of the operator does. Returns the answer, or the problem.</summary>
    public async Task<JsonNode> OperateAsync(string action, object request)
    {
        using SocketsHttpHandler handler = new()
        {
            ConnectCallback = (_, cancellation) => Platform.Current.ConnectSocketAsync(_folder.Combine("admin"), cancellation),
        };
        using HttpClient admin = new(handler);
        using var response = await admin.PostAsJsonAsync(new Uri($"http://localhost/admin/sessions/{action}"), request);
        return JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
    }

    /// <summary>Waits until the story of a user names these causes, the latest end first. A live session has null.</summary>
    public async Task ExpectEndsAsync(string user, params string?[] causes)
    {
        List<string?> told = [];
        await Eventually.TrueAsync(
            async () =>
            {
                var story = await OperateAsync("why", new { user });
                Assert.True(story["sessions"] is not null, $"{story}");
                told = [.. story["sessions"]!.AsArray().Select(session => (string?)session!["endedBy"])];
                return !told.Contains("unknown") || causes.Contains("unknown");
            },
            "the cause of each end"
        );
        Assert.Equal(causes, told);
    }

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        _folder.Dispose();
    }

    private async Task OpenAsync(Action<HoldfastOptions>? change, StoreRecorder? recorder)
    {
        Server = await EmbeddedServer.StartAsync(
            options =>
            {
                (options.Storage.Embedded.Path, options.Admin.Socket, options.ListingKeyFile) = (
                    Data,
                    _folder.Combine("admin"),
                    null
                );
                options.Redis.IdleTimeout = TimeSpan.Zero;
                change?.Invoke(options);
            },
            Time,
            recorder
        );
        Client = await Server.ConnectAsync();
    }

    private async Task CloseAsync()
    {
        await Client.DisposeAsync();
        await Server.DisposeAsync();
    }
}
