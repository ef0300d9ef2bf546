using Holdfast.Engines.Postgres;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Opens the store inside the test's process.</summary>
internal static class Stores
{
    /// <param name="clock">Replaces the database's clock for the ends of entries.</param>
    /// <param name="machine">The clock of the instance.</param>
    public static async Task<PostgresSessionStore> OpenAsync(
        string url,
        TimeProvider? clock = null,
        TimeProvider? machine = null,
        TimeSpan? timeout = null,
        TimeSpan history = default,
        Action<PostgresStoreOptions>? change = null
    )
    {
        PostgresStoreOptions options = new()
        {
            Url = url,
            History = history,
            Timeout = timeout ?? Eventually.Limit,
            ListingSecret = new byte[32],
        };
        change?.Invoke(options);
        PostgresSessionStore store = new(options, machine ?? TimeProvider.System, NullLogger.Instance, meters: null, clock);
        await Eventually.TrueAsync(async () => (await store.CheckHealthAsync(CancellationToken.None)).IsHealthy, "an open store");
        return store;
    }
}
