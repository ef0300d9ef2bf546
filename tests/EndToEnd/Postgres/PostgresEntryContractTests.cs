using Holdfast.Postgres;
using Holdfast.Sessions;
using Holdfast.Sessions.Contract;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Two instances take the calls in turn, and together keep the contract of one store.</summary>
public sealed class PostgresEntryContractTests(SharedPostgres postgres)
    : EntryStoreContract,
        IClassFixture<SharedPostgres>,
        IAsyncLifetime
{
    private readonly FakeTimeProvider _clock = new();
    private PostgresSessionStore[] _instances = [];
    private int _calls;

    protected override IEntryStore Store => _instances[Interlocked.Increment(ref _calls) % 2];

    /// <summary>Both find no tables, and want to create them.</summary>
    public async ValueTask InitializeAsync()
    {
        (string url, _) = await postgres.NewSchemaAsync();
        _instances = await Task.WhenAll(Stores.OpenAsync(url, _clock), Stores.OpenAsync(url, _clock));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (PostgresSessionStore instance in _instances)
        {
            await instance.DisposeAsync();
        }
    }

    protected override Task PassAsync(TimeSpan time)
    {
        _clock.Advance(time);
        return Task.CompletedTask;
    }
}
