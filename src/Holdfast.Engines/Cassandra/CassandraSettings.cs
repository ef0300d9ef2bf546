using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Transport;
using Holdfast.Engines.Features;
using Holdfast.Options;

namespace Holdfast.Engines.Cassandra;

/// <summary>Turns the settings into the options of the store and of its client.</summary>
public sealed record CassandraSettings(CassandraOptions Cassandra, SessionServiceOptions Sessions)
{
    private static readonly TimeSpan s_timeToReply = TimeSpan.FromMilliseconds(200);

    public TimeSpan RenewalSlack { get; init; }

    public HealthMode HealthMode { get; init; }

    /// <summary>Reads the current password; null unless it comes from a file.</summary>
    public Func<string>? ReadPassword { get; init; }

    public CassandraStoreOptions Store() =>
        new()
        {
            Keyspace = Cassandra.Keyspace,
            Table = Cassandra.Table,
            GetConsistency = Cassandra.GetConsistency,
            SetConsistency = Cassandra.SetConsistency,
            DeleteConsistency = Cassandra.DeleteConsistency,
            DeleteFallback = Cassandra.DeleteFallback,
            AtomicKeys = Cassandra.AtomicKeys,
            MaxTtl = Sessions.Limits.MaxTtl,
            DefaultTtl = Sessions.Service.DefaultTtl,
            FinalLogout = Sessions.FinalLogout.Time,
            RenewalSlack = RenewalSlack,
            DeadlineAsked = Cassandra.QueryTimeout,
        };

    public CqlClusterOptions Cluster()
    {
        var longest = Sessions.Limits.ClientTimeout - s_timeToReply;
        CqlClusterOptions cluster = new()
        {
            ContactPoints = Cassandra.Hosts,
            Port = Cassandra.Port,
            LocalDataCenter = Cassandra.LocalDataCenter,
            Keyspace = Cassandra.Keyspace,
            Username = Cassandra.Username,
            Password = Cassandra.Password,
            PasswordProvider = ReadPassword,
            Tls = Cassandra.TlsCaPath is null
                ? null
                : new CqlTlsOptions
                {
                    CertificateAuthorityPath = Cassandra.TlsCaPath,
                    CertificatePath = Cassandra.TlsCertificatePath,
                    KeyPath = Cassandra.TlsKeyPath,
                    CheckHostName = Cassandra.TlsCheckHostName,
                    ServerName = Cassandra.TlsServerName,
                },
            ConnectTimeout = Cassandra.ConnectTimeout,

            // Kask's default of 12 s is longer than clients wait, so that setting can only shorten the deadline.
            Deadline = Cassandra.QueryTimeout < longest ? Cassandra.QueryTimeout : longest,
            Health = new HealthOptions { Observe = HealthMode == HealthMode.Observe },
            RemoteFallback = Cassandra.RemoteFallback,
            Instance = $"{Environment.MachineName}:{Environment.ProcessId}",
        };
        return Cassandra.Protection ? cluster : cluster.Unprotected;
    }
}
