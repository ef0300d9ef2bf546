using Holdfast.Configuration;
using Holdfast.Hosting;
using Holdfast.Tests.Http;

namespace Holdfast.Tests.Redis;

/// <summary>A real server with both doors on a new embedded store that can list, with its log at hand.</summary>
internal sealed class EmbeddedServer : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly LogCapture _log = new();

    private EmbeddedServer(Action<HoldfastOptions>? change, TimeProvider time, StoreRecorder? recorder)
    {
        var options = RedisCommandTests.Options();
        options.Storage.Embedded.Path = _folder.Combine("data");
        options.Storage.Embedded.MinFreeBytes = 0;
        options.Storage.Embedded.Durability = Holdfast.Engines.Embedded.Durability.Relaxed;
        options.ListingKeyFile = _folder.Combine("listing.key");
        File.WriteAllBytes(options.ListingKeyFile, new byte[32]);
        change?.Invoke(options);
        var engine = EngineChoice.For(options, time);
        Server = new HoldfastServer(options, recorder?.Around(engine) ?? engine, time, null, _log, () => Configuration);
    }

    public HoldfastServer Server { get; }

    /// <summary>What a reload reads.</summary>
    public LoadedConfiguration? Configuration { get; set; }

    public string Log => _log.Text;

    public static async Task<EmbeddedServer> StartAsync(
        Action<HoldfastOptions>? change = null,
        TimeProvider? time = null,
        StoreRecorder? recorder = null
    )
    {
        EmbeddedServer server = new(change, time ?? TimeProvider.System, recorder);
        try
        {
            await server.Server.StartAsync(CancellationToken.None);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public Task<RedisSocket> ConnectAsync() => RedisSocket.ConnectAsync(Server.RedisAddress!);

    public Task<RawResponse> SendAsync(string method, string key, byte[]? body = null, params string[] headers) =>
        RawClient.SendOnceAsync(Server.Address, method, TestServer.Base + key, body, headers);

    public async Task<string> AdminAsync(string target) =>
        (await RawClient.SendOnceAsync(Server.AdminAddress!, "GET", target)).Text;

    public async Task<string> ReadStatusAsync()
    {
        using HttpClient admin = new();
        return await admin.GetStringAsync(new Uri(Server.AdminAddress!, "/admin/status"));
    }

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        _folder.Dispose();
    }
}
