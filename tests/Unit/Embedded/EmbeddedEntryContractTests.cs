using Holdfast.Sessions;
using Holdfast.Sessions.Contract;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Embedded.Tests;

public sealed class EmbeddedEntryContractTests : EntryStoreContract, IAsyncLifetime
{
    private readonly DataFolder _folder = new();
    private readonly FakeTimeProvider _time = new();
    private EmbeddedSessionStore? _store;

    protected override IEntryStore Store => _store!;

    public ValueTask InitializeAsync()
    {
        _store = _folder.Open(_time, options => options.ListingSecret = new byte[32]);
        return default;
    }

    public async ValueTask DisposeAsync()
    {
        await _store!.DisposeAsync();
        _folder.Dispose();
    }

    protected override Task PassAsync(TimeSpan time)
    {
        _time.Advance(time);
        return Task.CompletedTask;
    }
}
