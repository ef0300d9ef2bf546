using System.Globalization;
using System.Text;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>The table in which the instances agree on the patterns. Each failure is a <see cref="ClusterFailedException"/>.</summary>
/// <remarks>
/// It has one partition. The row <c>instance NAME</c> has that instance's patterns, one on each line. The row <c>pattern PATTERN</c> has
/// <c>added</c> or <c>leaving</c>, a space, and the time of that in milliseconds.
/// </remarks>
internal sealed class PatternTable(CqlCluster cluster, AtomicStatements statements, CassandraStoreOptions options)
{
    private const string Scope = "all";
    private const string Instance = "instance ";
    private const string Pattern = "pattern ";
    private const string Leaving = "leaving";

    /// <summary>An instance that was killed counts for so long.</summary>
    private const int InstanceSeconds = 30;

    /// <summary>Asks the schema, so that a cluster without the tables gets no statement that it must refuse.</summary>
    public async Task<bool> ExistsAsync(CancellationToken cancellationToken)
    {
        List<string[]> tables = await ReadAsync(statements.ListTables, options.Keyspace, cancellationToken);
        return Array.TrueForAll([SchemaText.AtomicName(options.Table), SchemaText.PatternsName(options.Table)], name =>
            tables.Exists(row => row[0] == name)
        );
    }

    public Task<PatternView> ReadAsync(CancellationToken cancellationToken) =>
        ReadViewAsync(statements.GetPatterns, cancellationToken);

    /// <summary>It needs no quorum, and may lack the latest changes.</summary>
    public Task<PatternView> ReadOneReplicaAsync(CancellationToken cancellationToken) =>
        ReadViewAsync(statements.GetPatternsOfOne, cancellationToken);

    public Task AnnounceAsync(string instance, IReadOnlyList<string> patterns, CancellationToken cancellationToken) =>
        WriteAsync(
            statements.SetPattern,
            new Texts([Scope, Instance + instance, string.Join('\n', patterns)], InstanceSeconds),
            cancellationToken
        );

    public Task WithdrawAsync(string instance, CancellationToken cancellationToken) =>
        WriteAsync(statements.DeletePattern, new Texts([Scope, Instance + instance]), cancellationToken);

    public Task SetAsync(PatternState state, CancellationToken cancellationToken)
    {
        string value = string.Create(CultureInfo.InvariantCulture, $"{(state.IsLeaving ? Leaving : "added")} {state.SinceMs}");
        return WriteAsync(
            statements.SetPattern,
            new Texts([Scope, Pattern + state.Pattern, value], TtlSeconds: 0),
            cancellationToken
        );
    }

    public Task RemoveAsync(string pattern, CancellationToken cancellationToken) =>
        WriteAsync(statements.DeletePattern, new Texts([Scope, Pattern + pattern]), cancellationToken);

    /// <summary>True if both tables have only a few entries of the service itself. False if it cannot be told.</summary>
    public async Task<bool> IsClusterNewAsync(CancellationToken cancellationToken) =>
        await HasNoSessionsAsync(statements.SomePlainKeys, cancellationToken)
        && await HasNoSessionsAsync(statements.SomeAtomicKeys, cancellationToken);

    private async Task<bool> HasNoSessionsAsync(string someKeys, CancellationToken cancellationToken)
    {
        CqlResult result = await cluster.QueryAsync(someKeys, ConsistencyLevel.LocalQuorum, cancellationToken);
        using CqlRows? rows = result.Rows;
        bool isNew = rows?.Count < AtomicStatements.SomeKeys;
        while (isNew && rows!.Read())
        {
            isNew = Databases.DatabaseOf(rows.Column(0)) is null;
        }

        return isNew;
    }

    private async Task<PatternView> ReadViewAsync(CqlStatement statement, CancellationToken cancellationToken)
    {
        List<string[]> rows = await ReadAsync(statement, Scope, cancellationToken);
        IEnumerable<PatternState> patterns =
            from row in rows
            where row[0].StartsWith(Pattern, StringComparison.Ordinal)
            let state = row[1].Split(' ')
            select new PatternState(
                row[0][Pattern.Length..],
                state[0] == Leaving,
                long.Parse(state[1], CultureInfo.InvariantCulture)
            );
        Dictionary<string, IReadOnlyList<string>> instances = rows.Where(row =>
                row[0].StartsWith(Instance, StringComparison.Ordinal)
            )
            .ToDictionary(
                row => row[0][Instance.Length..],
                IReadOnlyList<string> (row) => row[1].Split('\n', StringSplitOptions.RemoveEmptyEntries)
            );
        return new PatternView(HasTables: true, [.. patterns], instances);
    }

    private async Task<List<string[]>> ReadAsync(CqlStatement statement, string key, CancellationToken cancellationToken)
    {
        CqlResult result = await cluster.ExecuteAsync(statement, new Texts([key]), null, cancellationToken);
        using CqlRows rows = ClusterFailedException.RowsOf(result, cancellationToken)!;
        List<string[]> texts = [];
        while (rows.Read())
        {
            texts.Add([Encoding.UTF8.GetString(rows.Column(0)), Encoding.UTF8.GetString(rows.Column(1))]);
        }

        return texts;
    }

    private async Task WriteAsync(CqlStatement statement, Texts values, CancellationToken cancellationToken)
    {
        CqlResult result = await cluster.ExecuteAsync(statement, values, cluster.NextTimestamp(), cancellationToken);
        ClusterFailedException.RowsOf(result, cancellationToken)?.Dispose();
    }

    /// <param name="Values">The first is the partition key.</param>
    /// <param name="TtlSeconds">The last value, if the statement has one.</param>
    private sealed record Texts(string[] Values, int? TtlSeconds = null) : ICqlValues
    {
        public ReadOnlySpan<byte> PartitionKey => Encoding.UTF8.GetBytes(Values[0]);

        public int Count => Values.Length + (TtlSeconds is null ? 0 : 1);

        public void Write(CqlValueWriter writer)
        {
            foreach (string value in Values)
            {
                writer.WriteBytes(Encoding.UTF8.GetBytes(value));
            }

            if (TtlSeconds is { } seconds)
            {
                writer.WriteInt32(seconds);
            }
        }
    }
}
