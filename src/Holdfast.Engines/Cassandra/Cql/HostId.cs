namespace Holdfast.Engines.Cassandra.Cql;

/// <summary>
/// The identity of a Cassandra host: the <c>host_id</c> it made for itself, never its address. A reimaged machine comes
/// back at its old address with a new one and inherits nothing.
/// </summary>
/// <param name="Value">The host's own UUID.</param>
public readonly record struct HostId(Guid Value) : IComparable<HostId>
{
    /// <inheritdoc/>
    public int CompareTo(HostId other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString();

    /// <summary>Orders hosts by their ids.</summary>
    public static bool operator <(HostId left, HostId right) => left.CompareTo(right) < 0;

    /// <summary>Orders hosts by identity.</summary>
    public static bool operator <=(HostId left, HostId right) => left.CompareTo(right) <= 0;

    /// <summary>Orders hosts by identity.</summary>
    public static bool operator >(HostId left, HostId right) => left.CompareTo(right) > 0;

    /// <summary>Orders hosts by identity.</summary>
    public static bool operator >=(HostId left, HostId right) => left.CompareTo(right) >= 0;
}

/// <summary>
/// One distinct set of replicas of the ring, by number. Evidence is kept per replica set and never per key: a coordinator
/// may be blind to some of its peers only.
/// </summary>
/// <param name="Value">The number in the ring, from zero.</param>
public readonly record struct ReplicaSetId(int Value);
