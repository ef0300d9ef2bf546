using Holdfast.Acceptance.Postgres;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>What the instances behind a proxy store in.</summary>
internal interface IStorage : IAsyncDisposable
{
    /// <summary>Returns the settings of each instance.</summary>
    Task<string[]> StartAsync();
}

/// <summary>A storage of two instances, which each of them can lose alone.</summary>
internal interface ICuttableStorage : IStorage
{
    /// <summary>Nothing passes, and no side gets an error. Returns what ends that.</summary>
    Action Cut(int number, Instance instance);
}

internal sealed class OneDisk : IStorage
{
    private readonly TemporaryFolder _folder = new();

    public Task<string[]> StartAsync() =>
        Task.FromResult<string[]>([$"storage.embedded: {{path: {_folder.Combine("data")}, min_free_bytes: 0}}"]);

    public ValueTask DisposeAsync()
    {
        _folder.Dispose();
        return default;
    }
}

/// <summary>Each instance reaches the primary through a <see cref="Route"/> of its own.</summary>
internal sealed class RoutedPostgres : ICuttableStorage
{
    private RealPostgres? _primary;
    private Route[] _routes = [];

    public async Task<string[]> StartAsync()
    {
        _primary = await RealPostgres.StartPrimaryAsync();
        _routes = [new(_primary.Port), new(_primary.Port)];
        return [.. _routes.Select(route => $"postgres.url: '{RealPostgres.UrlOf(route.Address)}'")];
    }

    public Action Cut(int number, Instance instance)
    {
        _routes[number].Cut();
        return _routes[number].Heal;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in (IAsyncDisposable?[])[.. _routes, _primary])
        {
            await (part?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }
}
