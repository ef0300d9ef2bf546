using Holdfast.Acceptance.Proxying;
using Holdfast.Admin;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>Instances behind <c>holdfast proxy</c>. Nothing holds their ports.</summary>
/// <param name="moreSettings">For each instance.</param>
internal sealed class ProxiedInstances(IStorage storage, string moreSettings = "") : IStore
{
    private ProxyProcess? _proxy;

    public IStorage Storage => storage;

    public Instance[] Instances { get; private set; } = [];

    public Uri Redis => _proxy!.Redis;

    public Uri? Sessions => null;

    public async Task StartAsync()
    {
        Instances =
        [
            .. (await storage.StartAsync()).Select(settings => new Instance($"{settings}\n{moreSettings}", holdsPorts: false)),
        ];
        await Task.WhenAll(Instances.Select(instance => instance.StartAsync()));
        _proxy = await ProxyProcess.StartAsync(Instances.Select(instance => new Uri($"redis://127.0.0.1:{instance.RedisPort}")));
    }

    public Task AfterLoginsAsync() => WaitForReturnAsync();

    public Task WaitForReturnAsync() => _proxy!.UntilAllServeAsync();

    public async Task<ProxyCounts?> ReadProxyAsync() => (await _proxy!.ReadStatusAsync()).Counts;

    public async ValueTask DisposeAsync()
    {
        foreach (var part in (IAsyncDisposable?[])[_proxy, .. Instances, storage])
        {
            await (part?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }
}
