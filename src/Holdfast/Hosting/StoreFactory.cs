using System.Diagnostics.Metrics;
using System.Globalization;
using System.Security.Cryptography;
using Holdfast.Cassandra;
using Holdfast.Configuration;
using Holdfast.Cql;
using Holdfast.Cql.Health;
using Holdfast.Cql.Transport;
using Holdfast.Embedded;
using Holdfast.Sessions;

namespace Holdfast.Hosting;

/// <summary>Opens the store that the configuration selects.</summary>
internal static class StoreFactory
{
    /// <summary>The longest time that a request may take. Null except in tests, where a paused machine must not fail requests.</summary>
    public static TimeSpan? TestDeadline =>
        int.TryParse(Environment.GetEnvironmentVariable("HOLDFAST_TEST_DEADLINE_SECONDS"), CultureInfo.InvariantCulture, out var seconds)
            ? TimeSpan.FromSeconds(seconds)
            : null;

    /// <summary>Opens the embedded store, or begins to connect to the cluster.</summary>
    public static ISessionStore Open(HoldfastOptions options, TimeProvider time, IServiceProvider services)
    {
        var loggers = services.GetRequiredService<ILoggerFactory>();
        if (options.Storage.Engine == StorageEngine.Embedded)
        {
            return EmbeddedSessionStore.Open(
                options.Storage.Embedded, time, loggers.CreateLogger<EmbeddedSessionStore>(), services.GetRequiredService<IMeterFactory>());
        }

        var cassandra = options.Cassandra!;
        try
        {
            return new CassandraSessionStore(
                Sessions(options, cassandra), Cluster(options, cassandra), time, loggers, services.GetRequiredService<IMeterFactory>());
        }
        catch (Exception failure) when (cassandra.TlsCaPath is not null
            && failure is CryptographicException or FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            throw new IOException($"cassandra.tls.ca, cassandra.tls.cert or cassandra.tls.key cannot be used: {failure.Message}", failure);
        }
    }

    public static CassandraStoreOptions Sessions(HoldfastOptions options, CassandraOptions cassandra) => new()
    {
        Keyspace = cassandra.Keyspace,
        Table = cassandra.Table,
        GetConsistency = cassandra.GetConsistency,
        SetConsistency = cassandra.SetConsistency,
        DeleteConsistency = cassandra.DeleteConsistency,
        DeleteFallback = cassandra.DeleteFallback,
        MaxTtl = options.Limits.MaxTtl,
        DefaultTtl = options.Service.DefaultTtl,
        DeadlineAsked = cassandra.QueryTimeout,
    };

    public static CqlClusterOptions Cluster(HoldfastOptions options, CassandraOptions cassandra)
    {
        var longest = TestDeadline ?? new CqlClusterOptions { ContactPoints = [], Keyspace = cassandra.Keyspace }.Deadline;
        CqlClusterOptions cluster = new()
        {
            ContactPoints = cassandra.Hosts,
            Port = cassandra.Port,
            LocalDataCenter = cassandra.LocalDataCenter,
            Keyspace = cassandra.Keyspace,
            Username = cassandra.Username,
            Password = cassandra.Password,
            Tls = cassandra.TlsCaPath is null ? null : new CqlTlsOptions
            {
                CertificateAuthorityPath = cassandra.TlsCaPath,
                CertificatePath = cassandra.TlsCertificatePath,
                KeyPath = cassandra.TlsKeyPath,
                CheckHostName = cassandra.TlsCheckHostName,
                ServerName = cassandra.TlsServerName,
            },
            ConnectTimeout = cassandra.ConnectTimeout,

            // MediaWiki gives up after three seconds, so a longer timeout does not help. A shorter timeout is used.
            Deadline = cassandra.QueryTimeout < longest ? cassandra.QueryTimeout : longest,
            Health = new HealthOptions { Observe = options.HealthMode == HealthMode.Observe },
            RemoteFallback = cassandra.RemoteFallback,
            Instance = $"{Environment.MachineName}:{Environment.ProcessId}",
        };
        return cassandra.Protection ? cluster : cluster.Unprotected;
    }
}
