namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>One instance on the embedded store.</summary>
internal sealed class SingleInstance : IStore
{
    private readonly TemporaryFolder _folder = new();

    public SingleInstance(bool holdsPorts) =>
        Instance = new($"storage.embedded: {{path: {_folder.Combine("data")}, min_free_bytes: 0}}", holdsPorts);

    public Instance Instance { get; }

    public Instance[] Instances => [Instance];

    public Uri Redis => new($"redis://127.0.0.1:{Instance.RedisPort}");

    public Uri Sessions => new($"http://127.0.0.1:{Instance.Port}/sessions/v1/");

    public Task StartAsync() => Instance.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await Instance.DisposeAsync();
        _folder.Dispose();
    }
}
