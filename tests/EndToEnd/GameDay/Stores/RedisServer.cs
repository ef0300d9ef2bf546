using Holdfast.Acceptance.Programs;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>The real Redis with <c>appendfsync always</c>, to compare with.</summary>
internal sealed class RedisServer : IStore
{
    private readonly KillableRedis _server = new();

    public Uri Redis => _server.Address;

    public Uri? Sessions => null;

    public Task StartAsync() => _server.StartAsync();

    public Task StopAsync() => _server.StopAsync();

    public Task KillAsync() => _server.KillAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
