using Holdfast.Storage;
using Holdfast.Storage.Contract;

namespace Holdfast.Engines.Embedded.Tests;

public sealed class EmbeddedKeyNamesTests : KeyNamesContract
{
    private readonly DataFolder _folder = new();

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _folder.Dispose();
    }

    protected override Task<IEntryStore> OpenAsync(byte[] secret, byte[] previous) =>
        Task.FromResult<IEntryStore>(
            _folder.Open(Clock, options => (options.ListingSecret, options.PreviousListingSecret) = (secret, previous))
        );
}
