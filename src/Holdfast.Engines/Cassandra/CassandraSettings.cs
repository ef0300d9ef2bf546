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
    private static readonly TimeSpan s_timeToReply = TimeSpan.FromMilliseconds(200);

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
            FinalLogout = options.FinalLogout.Time,
            RenewalSlack = options.Storage.Postgres.RenewalSlack, // sessions.renewal_slack, which both engines use
            DeadlineAsked = cassandra.QueryTimeout,
        };

    public static CqlClusterOptions Cluster(HoldfastOptions options, CassandraOptions cassandra)
    {
        var longest = options.Limits.ClientTimeout - s_timeToReply;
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

            // Kask's default of 12 s is longer than clients wait, so that setting can only shorten the deadline.
            Deadline = cassandra.QueryTimeout < longest ? cassandra.QueryTimeout : longest,
            Health = new HealthOptions { Observe = options.HealthMode == HealthMode.Observe },
            RemoteFallback = cassandra.RemoteFallback,
            Instance = $"{Environment.MachineName}:{Environment.ProcessId}",
        };
        return cassandra.Protection ? cluster : cluster.Unprotected;
    }
}
