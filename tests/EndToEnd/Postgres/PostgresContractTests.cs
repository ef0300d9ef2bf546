using Holdfast.Postgres;
using Holdfast.Sessions;
using Holdfast.Sessions.Contract;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary><see cref="PostgresSessionStore"/> keeps the contract of all stores.</summary>
public sealed class PostgresContractTests(SharedPostgres postgres) : SessionStoreContract, IClassFixture<SharedPostgres>
{
    private readonly FakeTimeProvider _clock = new();

    protected override async ValueTask<ISessionStore> OpenAsync() =>
        await Stores.OpenAsync((await postgres.NewSchemaAsync()).Url, _clock);

    protected override ValueTask PassAsync(TimeSpan time)
    {
        _clock.Advance(time);
        return ValueTask.CompletedTask;
    }
}
