using Holdfast.Engines.Cassandra.Cql;

namespace Holdfast.Engines.Cassandra;

/// <summary>The section <c>cassandra</c> of the configuration.</summary>
public sealed class CassandraOptions
{
    public IReadOnlyList<string> Hosts = ["localhost"];
    public int Port = 9042;
    public string Keyspace = "kask";
    public string Table = "values";
    public string? LocalDataCenter;
    public TimeSpan QueryTimeout = TimeSpan.FromMilliseconds(12_000);
    public TimeSpan ConnectTimeout = TimeSpan.FromMilliseconds(5_000);
    public string? Username;
    public string? Password;
    public string? TlsCaPath;
    public string? TlsCertificatePath;
    public string? TlsKeyPath;
    public bool TlsCheckHostName = true;
    public string? TlsServerName;
    public ConsistencyLevel GetConsistency = ConsistencyLevel.LocalQuorum;
    public ConsistencyLevel SetConsistency = ConsistencyLevel.LocalQuorum;
    public ConsistencyLevel DeleteConsistency = ConsistencyLevel.EachQuorum;
    public IReadOnlyList<string> AtomicKeys = [];
    public bool DeleteFallback = true;
    public bool RemoteFallback = true;
    public bool Protection = true;
}
