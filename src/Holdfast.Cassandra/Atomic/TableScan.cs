using System.Buffers.Binary;
using Holdfast.Cql;
using Holdfast.Sessions;
using static System.FormattableString;

namespace Holdfast.Cassandra.Atomic;

/// <summary>Reads the keys of Kask's table and of the atomic one in the order of their tokens.</summary>
internal sealed class TableScan(CqlCluster cluster, AtomicStatements statements, PatternWatch patterns) : ITableScan
{
    private const int RowsPerPage = 250;

    public int Tables => patterns.HasTables ? 2 : 1;

    public async Task<(WriteResult Result, IReadOnlyList<SessionKey> Keys, long Cursor)> ScanAsync(
        int table,
        long cursor,
        CancellationToken cancellationToken
    )
    {
        string name = table == 0 ? statements.PlainTable : statements.Table;
        long token = cursor ^ long.MinValue;
        string cql = Invariant($"SELECT token(key), key FROM {name} WHERE token(key) > {token} LIMIT {RowsPerPage}");
        try
        {
            CqlResult result = await cluster.QueryAsync(cql, ConsistencyLevel.LocalQuorum, cancellationToken);
            using CqlRows rows = ClusterFailedException.RowsOf(result, cancellationToken)!;
            List<SessionKey> keys = [];
            while (rows.Read())
            {
                token = BinaryPrimitives.ReadInt64BigEndian(rows.Column(0));
                keys.Add(new SessionKey(rows.Column(1).ToArray()));
            }

            return (WriteResult.Ok, keys, keys.Count == RowsPerPage ? token ^ long.MinValue : 0);
        }
        catch (ClusterFailedException failure)
        {
            return (failure.Result, [], 0);
        }
    }
}
