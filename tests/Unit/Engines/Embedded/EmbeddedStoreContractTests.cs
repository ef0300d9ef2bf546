using Holdfast.Move;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Engines.Embedded.Tests;

/// <summary>The contract for <see cref="EmbeddedSessionStore"/> with its default options.</summary>
public class EmbeddedStoreContractTests : EntryStoreContract
{
    private readonly DataFolder _folder = new();
    private EmbeddedSessionStore? _store;

    protected FakeTimeProvider Time { get; } = new(DateTimeOffset.UnixEpoch.AddYears(56));

    protected override ValueTask<IEntryStore> OpenAsync() => new(Wrap(_store = _folder.Open(Time, options =>
    {
        options.ListingSecret = new byte[32];
        Configure(options);
    })));

    protected override async ValueTask CloseAsync()
    {
        await _store!.DisposeAsync();
        _folder.Dispose();
    }

    protected override ValueTask PassAsync(TimeSpan time)
    {
        Time.Advance(time);
        return default;
    }

    protected virtual void Configure(EmbeddedStoreOptions options)
    {
    }

    protected virtual IEntryStore Wrap(EmbeddedSessionStore store) => store;
}

/// <summary>Without a cache and with relaxed durability: every read goes to the database. It is behind the route that all requests take.</summary>
public sealed class UncachedRelaxedStoreContractTests : EmbeddedStoreContractTests
{
    protected override void Configure(EmbeddedStoreOptions options) => (options.CacheBytes, options.Durability) = (0, Durability.Relaxed);

    protected override IEntryStore Wrap(EmbeddedSessionStore store) => new MovingStore(store, old: null) { Route = new DirectRoute(store) };
}
