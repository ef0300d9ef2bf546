using System.Diagnostics.Metrics;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Hosting;
using Holdfast.Storage;
using Microsoft.Extensions.Logging;

namespace Holdfast.Acceptance.Expiry;

/// <summary>A server with both listeners on a store that the test has opened, so that the test controls the store's clock.</summary>
internal sealed class InProcessInstance : IEngine, IAsyncDisposable
{
    private readonly HoldfastServer _server;
    private readonly IAsyncDisposable _closer;
    private RedisSocket? _redis;

    private InProcessInstance(IEntryStore store, IAsyncDisposable closer)
    {
        (Store, _closer) = (store, closer);
        HoldfastOptions options = new()
        {
            Service =
            {
                ListenAddress = "127.0.0.1",
                ListenPort = 0,
                BaseUri = "/v1/",
                IsHttpEnabled = true,
            },
            Admin = { ListenPort = 0 },
            Redis = { ListenPort = 0 },
            Shutdown = { Drain = TimeSpan.Zero },
            CanaryInterval = TimeSpan.Zero,
            SentinelInterval = TimeSpan.Zero,
        };
        options.Limits.ClientTimeout = TimeSpan.FromSeconds(59);
        _server = new(options, this, TimeProvider.System, logOutput: Stream.Null);
    }

    public IEntryStore Store { get; }

    public RedisSocket Redis => _redis!;

    public Uri Sessions => new(_server.Address, "/v1/");

    string IEngine.Name => "the test's store";

    EngineCapabilities IEngine.Capabilities => new(Store.Capabilities);

    /// <param name="store">The instance closes it.</param>
    public static async Task<InProcessInstance> StartAsync<TStore>(TStore store)
        where TStore : IEntryStore, IAsyncDisposable
    {
        InProcessInstance instance = new(store, store);
        await instance._server.StartAsync(CancellationToken.None);
        instance._redis = await RedisSocket.ConnectAsync(instance._server.RedisAddress!);
        return instance;
    }

    public async ValueTask DisposeAsync()
    {
        await Redis.DisposeAsync();
        await _server.DisposeAsync();
    }

    string IEngine.Describe() => "the test's store";

    IEntryStore IEngine.Open(ILoggerFactory loggers, IMeterFactory meters) => Store;

    ValueTask IEngine.CloseAsync() => _closer.DisposeAsync();

    Task<EngineStatus> IEngine.ReadStatusAsync(StoreHealth storage, CancellationToken cancellationToken) =>
        Task.FromResult(EngineStatus.Of(storage));
}
