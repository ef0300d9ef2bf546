using Holdfast.Engines.Cassandra.Cql.Execution;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Transport;

namespace Holdfast.Engines.Cassandra.Cql;

/// <summary>The addresses of the cluster, and all limits of the client.</summary>
public sealed record CqlClusterOptions
{
    private static readonly TimeSpan s_setupStepMin = TimeSpan.FromSeconds(5);

    /// <summary>Host names or addresses to begin with; at least one.</summary>
    public required IReadOnlyList<string> ContactPoints { get; init; }

    /// <summary>The port of contact points, and of hosts without one; 1 to 65535.</summary>
    public int Port { get; init; } = 9042;

    /// <summary>The local data centre; null for the data centre of the first contact point that responds.</summary>
    public string? LocalDataCenter { get; init; }

    /// <summary>
    /// True uses the next data centre if no local coordinator has served a request for a second, and returns later. The latest writes may be missing
    /// there.
    /// </summary>
    public bool RemoteFallback { get; init; } = true;

    /// <summary>The keyspace whose replication decides which coordinators are replicas of a key.</summary>
    public required string Keyspace { get; init; }

    /// <summary>For PasswordAuthenticator; null for none.</summary>
    public string? Username { get; init; }

    /// <summary>Its password: a secret.</summary>
    public string? Password { get; init; }

    /// <summary>Is asked at each login, and replaces <see cref="Password"/>; null for a password that never changes. It must return at once.</summary>
    public Func<string>? PasswordProvider { get; init; }

    /// <summary>TLS; null for none.</summary>
    public CqlTlsOptions? Tls { get; init; }

    /// <summary>The newest protocol version to offer, 4 or 5.</summary>
    public int ProtocolVersionMax { get; init; } = 5;

    /// <summary>The version that a new connection offers first.</summary>
    internal Protocol.ProtocolVersion NewestVersion => ProtocolVersionMax >= 5 ? Protocol.ProtocolVersion.V5 : Protocol.ProtocolVersion.V4;

    /// <summary>The limit for TCP and TLS together. Each later step, such as the login, gets as much, and at least 5 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The limit for one step of making a connection ready for requests.</summary>
    internal TimeSpan SetupStepMax => TimeSpan.Max(ConnectTimeout, s_setupStepMin);

    /// <summary>How long one request may take, all attempts together. MediaWiki gives up after 3 s.</summary>
    public TimeSpan Deadline { get; init; } = TimeSpan.FromSeconds(2.8);

    /// <summary>The rules for the states of coordinators.</summary>
    public HealthOptions Health { get; init; } = new();

    /// <summary>The read that probes are made with; its only value is the key. Without it, only <see cref="Unprotected"/> serves.</summary>
    public CqlStatement? Probe { get; init; }

    /// <summary>A name for this instance in the keys of probes. Not a secret.</summary>
    public string Instance { get; init; } = "holdfast";

    /// <summary>Requests at the same time; one more is answered as overloaded.</summary>
    public int RequestsMax { get; init; } = 16_384;

    /// <summary>The maximum number of requests in flight on one connection.</summary>
    public int InFlightMax { get; init; } = 2_048;

    /// <summary>Bytes that may wait to be sent on one connection before it takes no more requests.</summary>
    public const int OutputBytesMax = 8 * 1024 * 1024;

    /// <summary>Bytes of values of all requests at the same time; one more request is answered as overloaded.</summary>
    public long RequestBytesMax { get; init; } = 128 * 1024 * 1024;

    /// <summary>The maximum size of a response. A larger one ends the connection.</summary>
    public const int EnvelopeBytesMax = 32 * 1024 * 1024;

    /// <summary>True runs continuations on the thread that received the response. For simulations, which have one thread.</summary>
    public bool CompleteInline { get; init; }

    /// <summary>Outcomes after which another coordinator gets the request.</summary>
    internal IReadOnlyCollection<AttemptOutcome> RetryOn { get; init; } = RetryPolicy.Retryable;

    /// <summary>How often a request prepares a statement again that its coordinator has forgotten.</summary>
    internal int PreparesMax { get; init; } = 3;

    /// <summary>The shortest time before a second attempt beside a slow one; null for none.</summary>
    internal TimeSpan? SpeculativeDelayMin { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>False fails requests that cannot be sent now, instead of queueing them. It also sends all optional statements.</summary>
    internal bool QueueRequests { get; init; } = true;

    /// <summary>The states out of service that get a request when no coordinator in service can serve it, in this order.</summary>
    internal IReadOnlyList<CoordinatorState> LastResort { get; init; } = [CoordinatorState.Probation, CoordinatorState.Ejected];

    /// <summary>Only nodes in these states may remove hosts from the topology.</summary>
    internal IReadOnlyList<CoordinatorState> TopologyFrom { get; init; } = [CoordinatorState.Up];

    /// <summary>True sends requests to all connected coordinators in turn, whatever their load and latency.</summary>
    internal bool RoundRobin { get; init; }

    /// <summary>After this time without a response, a connection sends a heartbeat.</summary>
    internal TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The same cluster without protection: each request goes once to one connected coordinator, even if that is sick. For tests that show the harm
    /// to users.
    /// </summary>
    public CqlClusterOptions Unprotected => this with
    {
        RoundRobin = true,
        RetryOn = [],
        SpeculativeDelayMin = null,
        LastResort = [],
        QueueRequests = false,
        RemoteFallback = false,
        Health = Health with { EjectFor = [], ProbationRounds = 0, SlowStartFrom = 1, ProbeCoverage = 0 },
    };
}
