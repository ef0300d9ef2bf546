using Holdfast.Cassandra;
using Holdfast.Configuration;
using Holdfast.Cql;
using Holdfast.Cql.Health;
using Holdfast.Cql.Transport;
using Holdfast.Values;

namespace Holdfast.Engines.Cassandra;

/// <summary>Turns the settings into the options of the store and of its client.</summary>
internal static class CassandraSettings
{
    public static CassandraStoreOptions Sessions(HoldfastOptions options, CassandraOptions cassandra) =>
        new()
        {
            Keyspace = cassandra.Keyspace,
            Table = cassandra.Table,
            GetConsistency = cassandra.GetConsistency,
            SetConsistency = cassandra.SetConsistency,
            DeleteConsistency = cassandra.DeleteConsistency,
            DeleteFallback = cassandra.DeleteFallback,
            AtomicKeys = new(cassandra.AtomicKeys, Glob.Matches),
            MaxTtl = options.Limits.MaxTtl,
            DefaultTtl = options.Service.DefaultTtl,
            DeadlineAsked = cassandra.QueryTimeout,
        };

    public static CqlClusterOptions Cluster(HoldfastOptions options, CassandraOptions cassandra)
    {
        var longest = TestDeadline.Value ?? new CqlClusterOptions { ContactPoints = [], Keyspace = cassandra.Keyspace }.Deadline;
        CqlClusterOptions cluster = new()
        {
            ContactPoints = cassandra.Hosts,
            Port = cassandra.Port,
            LocalDataCenter = cassandra.LocalDataCenter,
            Keyspace = cassandra.Keyspace,
            Username = cassandra.Username,
            Password = cassandra.Password,
            PasswordProvider = options.ReaderOf("cassandra.authentication.password"),
            Tls = cassandra.TlsCaPath is null
                ? null
                : new CqlTlsOptions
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
