using System.Diagnostics;
using Holdfast.Engines;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Embedded;
using Holdfast.Engines.Features;
using Holdfast.Engines.Postgres;

namespace Holdfast.Configuration;

/// <summary>The one place that turns the setting <c>storage.engine</c> into a class.</summary>
internal static class EngineChoice
{
    public static IEngine For(HoldfastOptions options, TimeProvider time) =>
        options.Storage.Engine switch
        {
            StorageEngine.Embedded => new EmbeddedEngine(options.Storage.Embedded, options.ListingKeyFile, time)
            {
                Schedule = options.Backup,
                SecretPath = options.SecretFile,
                ReadPasswords = () => ReadPasswords(options),
                History = options.History,
                PreviousListingKeyFile = options.PreviousListingKeyFile,
            },
            StorageEngine.Postgres => new PostgresEngine(options.Storage.Postgres, options.ListingKeyFile, time)
            {
                ReadPassword = options.ReaderOf("postgres.password"),
                SecretPath = options.SecretFile,
                DatabaseCount = options.Redis.DatabaseCount,
                History = options.History,
                PreviousListingKeyFile = options.PreviousListingKeyFile,
            },
            StorageEngine.Cassandra => new CassandraEngine(CassandraSettingsOf(options), time),
            _ => throw new UnreachableException($"The engine {options.Storage.Engine} has no class."),
        };

    /// <summary>
    /// For an engine without a schema, this is Cassandra's: operators prepare a cluster before they switch to it.
    /// </summary>
    public static ISchema SchemaFor(HoldfastOptions options, TimeProvider time) =>
        For(options, time).Capabilities.Schema ?? new CassandraSchema(CassandraSettingsOf(options), time);

    public static CassandraSettings CassandraSettingsOf(HoldfastOptions options) =>
        new(options.Cassandra ?? new CassandraOptions(), options.Sessions)
        {
            RenewalSlack = options.Storage.Postgres.RenewalSlack, // sessions.renewal_slack, which both engines use
            HealthMode = options.HealthMode,
            ReadPassword = options.ReaderOf("cassandra.authentication.password"),
        };

    /// <summary>A file can have changed since the start.</summary>
    private static string[] ReadPasswords(HoldfastOptions options) =>
        options.ReaderOf("redis.password") is { } read ? [.. Access.PasswordFile.LinesOf(read()).Select(line => line.Text)]
        : options.Redis.Password is { } password ? [password]
        : [];
}
