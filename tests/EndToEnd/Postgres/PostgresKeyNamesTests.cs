using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

[Trait(TestRun.Trait, TestRun.Long)]
public sealed class PostgresKeyNamesTests(SharedPostgres postgres) : KeyNamesContract, IClassFixture<SharedPostgres>
{
    private string? _url;

    protected override async Task<IEntryStore> OpenAsync(byte[] secret, byte[] previous)
    {
        if (_url is null)
        {
            (_url, _) = await postgres.NewSchemaAsync();
        }

        return await Stores.OpenAsync(_url, Clock, change: options =>
            (options.ListingSecret, options.PreviousListingSecret) = (secret, previous)
        );
    }
}
