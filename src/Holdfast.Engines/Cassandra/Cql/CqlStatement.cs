namespace Holdfast.Engines.Cassandra.Cql;

/// <summary>A prepared statement with its options. Create one, and use it for every request.</summary>
/// <remarks>Prepared on every coordinator before that takes traffic, and again where a coordinator has forgotten it.</remarks>
/// <param name="name">A short name for metrics and logs; never holds data.</param>
/// <param name="cql">The text, with bind markers. A single-partition statement that may be repeated without harm.</param>
/// <param name="consistency">How many replicas must answer.</param>
public sealed class CqlStatement(string name, string cql, ConsistencyLevel consistency)
{
    /// <summary>A short name for metrics and logs.</summary>
    public string Name { get; } = name;

    /// <summary>The text, with bind markers.</summary>
    public string Cql { get; } = cql;

    /// <summary>How many replicas must answer.</summary>
    public ConsistencyLevel Consistency { get; } = consistency;

    /// <summary>The minimum number of columns in a row. A response with fewer is not valid. 0 for no rows.</summary>
    public int Columns { get; init; }

    /// <summary>True lets requests wait while no coordinator serves their range. False fails them at once.</summary>
    public bool WaitsInOutage { get; init; } = true;

    /// <summary>The time limit of a request. The deadline of the cluster also applies.</summary>
    public TimeSpan? Deadline { get; init; }

    /// <summary>
    /// True if the caller can do without the result. While the whole cluster responds later than the deadline of such a request, the request is not
    /// sent and ends as <see cref="CqlOutcome.Overloaded"/>. A slow cluster also gets fewer second attempts of it.
    /// </summary>
    public bool IsOptional { get; init; }

    /// <summary>For a conditional statement: which replicas agree on its order. Null for all others.</summary>
    public ConsistencyLevel? SerialConsistency { get; init; }

    /// <summary>True prepares it at its first use on a coordinator. Its table may then be missing without harm to other statements.</summary>
    public bool IsPreparedOnDemand { get; init; }

    /// <summary>The attributes for OpenTelemetry.</summary>
    internal Telemetry.StatementAttributes Attributes { get; } = new(cql, consistency);
}

/// <summary>How many replicas must answer, with the numbers of the native protocol (native_protocol_v5.spec, section 3).</summary>
public enum ConsistencyLevel : ushort
{
    /// <summary>Any node, a hint included; writes only.</summary>
    Any = 0x0000,

    /// <summary>One replica.</summary>
    One = 0x0001,

    /// <summary>Two replicas.</summary>
    Two = 0x0002,

    /// <summary>Three replicas.</summary>
    Three = 0x0003,

    /// <summary>A majority of all replicas.</summary>
    Quorum = 0x0004,

    /// <summary>Every replica.</summary>
    All = 0x0005,

    /// <summary>A majority of the replicas of the coordinator's data centre.</summary>
    LocalQuorum = 0x0006,

    /// <summary>A majority of the replicas of each data centre.</summary>
    EachQuorum = 0x0007,

    /// <summary>Linearizable, over all data centres.</summary>
    Serial = 0x0008,

    /// <summary>Linearizable, in the coordinator's data centre.</summary>
    LocalSerial = 0x0009,

    /// <summary>One replica of the coordinator's data centre.</summary>
    LocalOne = 0x000A,
}

internal static class ConsistencyLevels
{
    /// <summary>True if only the local data centre is needed. Other levels depend on the network between data centres.</summary>
    public static bool IsLocal(this ConsistencyLevel level) => level is ConsistencyLevel.LocalQuorum or ConsistencyLevel.LocalOne;
}
