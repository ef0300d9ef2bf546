using System.Buffers.Binary;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;
using static System.FormattableString;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>Reads the keys of Kask's table and of the atomic one in the order of their tokens.</summary>
internal sealed class TableScan(CqlCluster cluster, AtomicStatements statements, PatternWatch patterns) : ITableScan
{
    private const int RowsPerPage = 250;
    private const int AttemptsPerPage = 3;

    private readonly TokenSpan _span = new();

    public int Tables => patterns.HasTables ? 2 : 1;

    public async Task<(WriteResult Result, IReadOnlyList<SessionKey> Keys, long Cursor)> ScanAsync(
        int table,
        long cursor,
        CancellationToken cancellationToken
    )
    {
        string name = table == 0 ? statements.PlainTable : statements.Table;
        (WriteResult Result, IReadOnlyList<SessionKey> Keys, long Cursor) page = default;
        for (int attempt = 0; attempt < AttemptsPerPage; attempt++)
        {
            page = await ReadAfterAsync(name, cursor ^ long.MinValue, cancellationToken);
            if (page.Result.Status == StoreStatus.Ok)
            {
                _span.NoteSuccess();
                break;
            }

            _span.NoteFailure();
        }

        return page;
    }

    private async Task<(WriteResult, IReadOnlyList<SessionKey>, long)> ReadAfterAsync(
        string name,
        long token,
        CancellationToken cancellationToken
    )
    {
        long last = _span.LastAfter(token);
        string cql = Invariant(
            $"SELECT token(key), key FROM {name} WHERE token(key) > {token} AND token(key) <= {last} LIMIT {RowsPerPage}"
        );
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

            long reached = keys.Count == RowsPerPage ? token : last;
            return (WriteResult.Ok, keys, reached == long.MaxValue ? 0 : reached ^ long.MinValue);
        }
        catch (ClusterFailedException failure)
        {
            return (failure.Result, [], 0);
        }
    }
}

/// <summary>How much of the ring one query of a scan covers. Cassandra fails a query that meets too many tombstones.</summary>
internal sealed class TokenSpan
{
    private const int MaxHalvings = 21;
    private const int HalvingsPerFailure = 3;
    private const int SuccessesPerDoubling = 16;

    private int _halvings;
    private int _successes;

    public long LastAfter(long token) => long.CreateSaturating((Int128)token + (ulong.MaxValue >> _halvings));

    public void NoteFailure() => (_halvings, _successes) = (Math.Min(_halvings + HalvingsPerFailure, MaxHalvings), 0);

    /// <summary>The span grows again, because a failure can have had another cause.</summary>
    public void NoteSuccess()
    {
        if (++_successes >= SuccessesPerDoubling)
        {
            (_halvings, _successes) = (Math.Max(_halvings - 1, 0), 0);
        }
    }
}
