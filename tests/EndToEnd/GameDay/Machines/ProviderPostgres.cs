using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.RealNodes;

namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>A managed PostgreSQL: one name, and a standby that cannot be read.</summary>
internal sealed class ProviderPostgres : IStorage
{
    private RealPostgres? _primary;
    private RealPostgres? _standby;
    private Route? _name;

    public async Task<string[]> StartAsync()
    {
        _primary = await RealPostgres.StartPrimaryAsync();
        _standby = await _primary.AddSynchronousStandbyAsync();
        _name = new(_primary.Port);
        return [.. Enumerable.Repeat($"postgres.url: '{RealPostgres.UrlOf(_name.Address)}'", 2)];
    }

    /// <summary>The old primary stays silent.</summary>
    public async Task FailOverAsync(int seconds)
    {
        _primary!.Freeze();
        await RunClock.WaitAsync(seconds);
        await _standby!.PromoteAsync();
        _name!.MoveTo(_standby.Port);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in (IAsyncDisposable?[])[_name, _standby, _primary])
        {
            await (part?.DisposeAsync() ?? default);
        }
    }
}
