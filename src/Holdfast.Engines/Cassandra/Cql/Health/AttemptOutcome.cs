namespace Holdfast.Engines.Cassandra.Cql.Health;

/// <summary>How one attempt at a coordinator ended.</summary>
public enum AttemptOutcome
{
    /// <summary>The coordinator served it.</summary>
    Success,

    /// <summary>The coordinator sees too few replicas. It sent nothing to them.</summary>
    Unavailable,

    /// <summary>The coordinator has not joined the ring yet.</summary>
    IsBootstrapping,

    /// <summary>The coordinator rejects load.</summary>
    Overloaded,

    /// <summary>An error inside the coordinator.</summary>
    ServerError,

    /// <summary>The connection ended before the response.</summary>
    ConnectionLost,

    /// <summary>The coordinator did not respond in time.</summary>
    AttemptTimeout,

    /// <summary>Replicas did not respond to the coordinator in time.</summary>
    ReadTimeout,

    /// <inheritdoc cref="ReadTimeout"/>
    WriteTimeout,

    /// <summary>Replicas failed.</summary>
    ReadFailure,

    /// <inheritdoc cref="ReadFailure"/>
    WriteFailure,

    /// <summary>Syntax, schema or configuration. Every coordinator would refuse the request.</summary>
    Refused,

    /// <summary>Not allowed. A coordinator that cannot read the permissions refuses everything.</summary>
    Unauthorized,

    /// <summary>The disk of a replica is nearly full. Every coordinator refuses the request.</summary>
    OutOfSpace,
}

/// <summary>Groups of outcomes.</summary>
internal static class AttemptOutcomes
{
    /// <summary>True if the coordinator sent nothing to a replica.</summary>
    public static bool IsUnsent(this AttemptOutcome outcome) => outcome is AttemptOutcome.Unavailable or AttemptOutcome.IsBootstrapping;

    /// <summary>True if the attempt has cost no replica any work, so that another one does not add to the load.</summary>
    public static bool SparesReplicas(this AttemptOutcome outcome) => outcome.IsUnsent() || outcome == AttemptOutcome.Unauthorized;

    /// <summary>True if too few replicas may be left for a quorum. Other failures concern the request or the coordinator alone.</summary>
    public static bool MayMeanNoQuorum(this AttemptOutcome outcome) => outcome is AttemptOutcome.Unavailable or AttemptOutcome.ConnectionLost
        or AttemptOutcome.AttemptTimeout or AttemptOutcome.ReadTimeout or AttemptOutcome.WriteTimeout;
}
