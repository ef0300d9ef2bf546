using System.Buffers;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>Kask's statements. A read also returns the write time, because the next write needs a later one.</summary>
internal sealed class SessionStatements
{
    // Half of the longest deadline of a request. The other half is for the delete in the local data centre.
    private static readonly TimeSpan s_deleteEverywhereMax = TimeSpan.FromSeconds(1.4);

    public SessionStatements(CassandraStoreOptions options)
    {
        string table = $"{SchemaText.Quote(options.Keyspace)}.{SchemaText.Quote(options.Table)}";
        string delete = $"DELETE FROM {table} WHERE key = ?";
        Get = new CqlStatement("get", $"SELECT value, TTL(value), WRITETIME(value) FROM {table} WHERE key = ?", options.GetConsistency) { Columns = 3 };
        GetWriteTime = new CqlStatement("get_write_time", $"SELECT WRITETIME(value) FROM {table} WHERE key = ?", options.GetConsistency)
        {
            Columns = 1,
            IsOptional = true,
        };
        Set = new CqlStatement("set", $"INSERT INTO {table} (key, value) VALUES (?, ?) USING TTL ?", options.SetConsistency);
        GetAtQuorum = AtQuorum(Get);
        GetEverywhere = EachQuorumReads.Widen(Get);
        SetAtQuorum = AtQuorum(Set);
        DeleteFallsBack = options.DeleteFallback && options.DeleteConsistency == ConsistencyLevel.EachQuorum;
        Delete = new CqlStatement("delete", delete, options.DeleteConsistency)
        {
            IsOptional = DeleteFallsBack,
            WaitsInOutage = !DeleteFallsBack,
            Deadline = DeleteFallsBack ? s_deleteEverywhereMax : null,
        };
        DeleteLocally = new CqlStatement("delete_locally", delete, ConsistencyLevel.LocalQuorum);
        Truncate = $"TRUNCATE {table}";
    }

    public CqlStatement Get { get; }

    public CqlStatement GetWriteTime { get; }

    public CqlStatement Set { get; }

    public CqlStatement Delete { get; }

    /// <summary>True if <see cref="DeleteLocally"/> follows a <see cref="Delete"/> that failed.</summary>
    public bool DeleteFallsBack { get; }

    public CqlStatement DeleteLocally { get; }

    public CqlStatement GetAtQuorum { get; }

    public CqlStatement GetEverywhere { get; }

    public CqlStatement SetAtQuorum { get; }

    /// <summary>Rare, so it is not prepared.</summary>
    public string Truncate { get; }

    public IReadOnlyList<CqlStatement> All =>
        [.. new[] { Get, GetWriteTime, Set, Delete, DeleteLocally, GetAtQuorum, SetAtQuorum, GetEverywhere }.Distinct()];

    private static CqlStatement AtQuorum(CqlStatement statement) => statement.Consistency == ConsistencyLevel.LocalQuorum
        ? statement
        : new($"{statement.Name}_at_quorum", statement.Cql, ConsistencyLevel.LocalQuorum) { Columns = statement.Columns };
}

/// <summary>The values of one request: a key, and for a write also a value and a TTL.</summary>
internal sealed class SessionValues(SessionKey key) : ICqlValues
{
    private readonly ReadOnlySequence<byte> _value;
    private readonly SessionTtl? _ttl;

    public SessionValues(SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl)
        : this(key) => (_value, _ttl) = (value, ttl);

    public ReadOnlySpan<byte> PartitionKey => key.Utf8.Span;

    /// <summary>Null except for a write.</summary>
    public SessionTtl? Ttl => _ttl;

    public SessionKey Key => key;

    public string? Caller => key.RequestId;

    public int Count => _ttl is null ? 1 : 3;

    public void Write(CqlValueWriter writer)
    {
        writer.WriteBytes(key.Utf8.Span);
        if (_ttl is { } ttl)
        {
            writer.WriteBytes(_value);
            writer.WriteInt32(ttl.Seconds);
        }
    }
}
