using Holdfast.Engines.Postgres;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Two instances of <see cref="PostgresSessionStore"/> together keep the contract of one store.</summary>
/// <param name="moreOptions">For the end of the URL.</param>
public abstract class PostgresContract(SharedPostgres postgres, string moreOptions = "") : EntryStoreContract
{
    private readonly FakeTimeProvider _clock = new();
    private PostgresSessionStore[] _instances = [];
    private int _calls;

    /// <summary>They take the calls in turn.</summary>
    protected override IEntryStore Store => _instances[Interlocked.Increment(ref _calls) % 2];

    /// <summary>Both find no tables, and want to create them.</summary>
    protected override async ValueTask<IEntryStore> OpenAsync()
    {
        (string url, _) = await postgres.NewSchemaAsync();
        url += moreOptions;
        _instances = await Task.WhenAll(Stores.OpenAsync(url, _clock), Stores.OpenAsync(url, _clock));
        return _instances[0];
    }

    protected override async ValueTask CloseAsync()
    {
        foreach (PostgresSessionStore instance in _instances)
        {
            await instance.DisposeAsync();
        }
    }

    protected override ValueTask PassAsync(TimeSpan time)
    {
        _clock.Advance(time);
        return ValueTask.CompletedTask;
    }

    protected override Task RemoveExpiredAsync() => Task.WhenAll(_instances.Select(instance => instance.Sweeper.SweepAsync()));
}
