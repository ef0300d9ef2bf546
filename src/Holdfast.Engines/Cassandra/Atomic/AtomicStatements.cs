using Holdfast.Engines.Cassandra.Cql;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>The statements for the atomic table and for the table of the patterns. A cluster that only Kask has set up lacks both.</summary>
/// <remarks>
/// A coordinator gets no requests until its statements are prepared. So these start with an id that no node knows, and the client
/// prepares them when a node answers Unprepared.
/// </remarks>
internal sealed class AtomicStatements
{
    public AtomicStatements(CassandraStoreOptions options, SessionStatements plain)
    {
        string keyspace = SchemaText.Quote(options.Keyspace);
        string patterns = $"{keyspace}.{SchemaText.Quote(SchemaText.PatternsName(options.Table))}";
        Table = $"{keyspace}.{SchemaText.Quote(SchemaText.AtomicName(options.Table))}";
        PlainTable = $"{keyspace}.{SchemaText.Quote(options.Table)}";
        SomePlainKeys = $"SELECT key FROM {PlainTable} LIMIT {SomeKeys}";
        SomeAtomicKeys = $"SELECT key FROM {Table} LIMIT {SomeKeys}";

        // A write is acknowledged when a quorum has its commit. So a read needs no round of Paxos.
        Get = OnDemand(
            "get_atomic",
            $"SELECT kind, value, ends_at_ms, hides_until_ms, version, receipts, TTL(version) FROM {Table} WHERE key = ?",
            columns: 7
        );
        GetEverywhere = EachQuorumReads.Widen(Get);
        Swap = CreateSwap("swap", ConsistencyLevel.LocalQuorum, like: null);
        SwapForDelete = plain.Delete.Consistency is ConsistencyLevel.EachQuorum or ConsistencyLevel.Quorum or ConsistencyLevel.All
            ? CreateSwap("swap_for_delete", plain.Delete.Consistency, plain.Delete)
            : Swap;
        GetForDelete =
            SwapForDelete == Swap
                ? null
                : new("get_for_delete", $"SELECT version FROM {Table} WHERE key = ?", SwapForDelete.Consistency)
                {
                    Columns = 1,
                    IsPreparedOnDemand = true,
                    IsOptional = SwapForDelete.IsOptional,
                    WaitsInOutage = SwapForDelete.WaitsInOutage,
                    Deadline = SwapForDelete.Deadline,
                };

        const string Tables = "SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?";
        ListTables = OnDemand("list_tables", Tables, columns: 1, ConsistencyLevel.LocalOne);
        GetPatterns = OnDemand("get_patterns", $"SELECT name, value FROM {patterns} WHERE scope = ?", columns: 2);
        GetPatternsOfOne = OnDemand("get_patterns_of_one", GetPatterns.Cql, columns: 2, ConsistencyLevel.LocalOne);
        SetPattern = OnDemand(
            "set_pattern",
            $"INSERT INTO {patterns} (scope, name, value) VALUES (?, ?, ?) USING TTL ?",
            columns: 0
        );
        DeletePattern = OnDemand("delete_pattern", $"DELETE FROM {patterns} WHERE scope = ? AND name = ?", columns: 0);
    }

    /// <summary>The limit of <see cref="SomePlainKeys"/> and <see cref="SomeAtomicKeys"/>.</summary>
    public static int SomeKeys => 200;

    /// <summary>The atomic table, with its keyspace and in quotes.</summary>
    public string Table { get; }

    /// <summary>Kask's table, in the same form.</summary>
    public string PlainTable { get; }

    public string SomePlainKeys { get; }

    public string SomeAtomicKeys { get; }

    public CqlStatement Get { get; }

    public CqlStatement GetEverywhere { get; }

    /// <summary>Replaces a row if it has a version. It can be repeated, also on two coordinators at once: only one of them applies.</summary>
    public CqlStatement Swap { get; }

    /// <summary>As <see cref="Swap"/>, and waits for as many replicas as a delete in Kask's table.</summary>
    public CqlStatement SwapForDelete { get; }

    /// <summary>Reads as many replicas as <see cref="SwapForDelete"/> waits for, which repairs them. Null if these are only local.</summary>
    public CqlStatement? GetForDelete { get; }

    public CqlStatement ListTables { get; }

    public CqlStatement GetPatterns { get; }

    public CqlStatement GetPatternsOfOne { get; }

    public CqlStatement SetPattern { get; }

    public CqlStatement DeletePattern { get; }

    public IEnumerable<CqlStatement> All =>
        new[]
        {
            Get,
            Swap,
            SwapForDelete,
            GetForDelete,
            ListTables,
            GetPatterns,
            GetPatternsOfOne,
            SetPattern,
            DeletePattern,
            GetEverywhere,
        }
            .OfType<CqlStatement>()
            .Distinct();

    private static CqlStatement OnDemand(
        string name,
        string cql,
        int columns,
        ConsistencyLevel level = ConsistencyLevel.LocalQuorum
    ) => new(name, cql, level) { Columns = columns, IsPreparedOnDemand = true };

    /// <param name="like">The statement whose way of waiting it takes.</param>
    private CqlStatement CreateSwap(string name, ConsistencyLevel level, CqlStatement? like) =>
        new(
            name,
            $"UPDATE {Table} USING TTL ? SET kind = ?, value = ?, ends_at_ms = ?, hides_until_ms = ?, version = ?, receipts = ? "
                + "WHERE key = ? IF version = ?",
            level
        )
        {
            Columns = 1,
            IsPreparedOnDemand = true,
            SerialConsistency = ConsistencyLevel.LocalSerial,
            IsOptional = like?.IsOptional ?? false,
            WaitsInOutage = like?.WaitsInOutage ?? true,
            Deadline = like?.Deadline,
        };
}
