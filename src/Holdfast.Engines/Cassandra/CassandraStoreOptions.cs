using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>The table of the sessions, and the consistency levels.</summary>
public sealed record CassandraStoreOptions
{
    /// <summary>The keyspace, without quotes.</summary>
    public string Keyspace { get; init; } = "kask";

    /// <summary>The table, without quotes.</summary>
    public string Table { get; init; } = "values";

    /// <summary>For reads.</summary>
    public ConsistencyLevel GetConsistency { get; init; } = ConsistencyLevel.LocalQuorum;

    /// <summary>For writes.</summary>
    public ConsistencyLevel SetConsistency { get; init; } = ConsistencyLevel.LocalQuorum;

    /// <summary>For deletes.</summary>
    public ConsistencyLevel DeleteConsistency { get; init; } = ConsistencyLevel.EachQuorum;

    /// <summary>
    /// True if a delete succeeds at LOCAL_QUORUM while another data centre does not answer. If false, it fails, as in Kask. Only for deletes at
    /// EACH_QUORUM.
    /// </summary>
    public bool DeleteFallback { get; init; } = true;

    /// <summary>The longest life that a client may ask for, for the checks of the cluster.</summary>
    public SessionTtl MaxTtl { get; init; } = new(7 * 24 * 60 * 60);

    /// <summary>The default life of a session, for the checks of the cluster.</summary>
    public SessionTtl DefaultTtl { get; init; } = new(24 * 60 * 60);

    /// <summary>
    /// The patterns of the keys of database 0 that this instance wants in the table of lightweight transactions. None has a line break.
    /// An instance with an empty list still follows the patterns that are in force in the cluster.
    /// </summary>
    /// <value>Null for a store that has only Kask's table, and no <see cref="CassandraSessionStore.Entries"/>.</value>
    public IReadOnlyList<string>? AtomicKeys { get; init; }

    /// <summary>The configured deadline of a request. A line at the start warns if it is longer than the real one.</summary>
    public TimeSpan? DeadlineAsked { get; init; }

    /// <summary>For how long the delete of a final logout must win over later writes, for the checks of the cluster.</summary>
    internal TimeSpan FinalLogout { get; init; }

    /// <summary>A renewed key of Kask's table may expire late by this time, or by a tenth of its TTL if that is less.</summary>
    /// <remarks>The default is always the tenth. The program sets <c>sessions.renewal_slack</c>.</remarks>
    internal TimeSpan RenewalSlack { get; init; } = TimeSpan.FromSeconds(SessionTtl.MaxSeconds);
}
