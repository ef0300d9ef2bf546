namespace Holdfast.Engines.Cassandra.Cql.Routing;

/// <summary>Maps tokens to replica sets for one keyspace. Immutable: a change of the topology makes a new one.</summary>
internal sealed class TokenMap
{
    private readonly long[] _tokens;
    private readonly ReplicaSetId[] _setByToken;
    private readonly HostId[][] _members;

    private TokenMap(long[] tokens, ReplicaSetId[] setByToken, HostId[][] members)
    {
        _tokens = tokens;
        _setByToken = setByToken;
        _members = members;
    }

    /// <summary>A ring without hosts.</summary>
    public static TokenMap Empty { get; } = new([], [], []);

    /// <summary>How many distinct replica sets there are.</summary>
    public int ReplicaSets => _members.Length;

    /// <summary>Places every token's replicas as Cassandra's strategy does.</summary>
    public static TokenMap Build(IEnumerable<RingMember> members, Replication replication)
    {
        (long Token, RingMember Owner)[] ring =
        [
            .. from member in members from token in member.Tokens orderby token, member.Id select (token, member),
        ];
        ReplicationStrategy placement = new(ring.Select(entry => entry.Owner).Distinct(), replication);
        Dictionary<string, ReplicaSetId> numbers = new(StringComparer.Ordinal);
        List<HostId[]> sets = [];
        ReplicaSetId[] setByToken = new ReplicaSetId[ring.Length];
        for (int i = 0; i < ring.Length; i++)
        {
            HostId[] replicas = placement.Replicas(ring, i);
            string name = string.Join(',', replicas.Order());
            if (!numbers.TryGetValue(name, out ReplicaSetId id))
            {
                id = new ReplicaSetId(sets.Count);
                numbers.Add(name, id);
                sets.Add(replicas);
            }

            setByToken[i] = id;
        }

        return new TokenMap([.. ring.Select(entry => entry.Token)], setByToken, [.. sets]);
    }

    /// <summary>The replica set of a token; set 0 for a ring without hosts.</summary>
    public ReplicaSetId SetOf(long token)
    {
        if (_tokens.Length == 0)
        {
            return default;
        }

        int index = Array.BinarySearch(_tokens, token);
        index = index < 0 ? ~index : index;
        return _setByToken[index == _tokens.Length ? 0 : index];
    }

    /// <summary>The members of a replica set, the first replica first; empty for a number the ring does not have.</summary>
    public ReadOnlySpan<HostId> Members(ReplicaSetId set) => set.Value < _members.Length ? _members[set.Value] : [];
}

/// <summary>One host's place in the ring.</summary>
/// <param name="Id">Its host id.</param>
/// <param name="DataCenter">Its data centre.</param>
/// <param name="Rack">Its rack within the data centre.</param>
/// <param name="Tokens">The tokens it owns.</param>
internal sealed record RingMember(HostId Id, string DataCenter, string Rack, IReadOnlyList<long> Tokens);
