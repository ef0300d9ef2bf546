using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>Empties the tables, and leaves a mark in Kask's, by which every instance can tell this from a loss of sessions.</summary>
/// <remarks>
/// The truncation also removes the mark, and can take long. So the mark is written again and again until it is over. The age of
/// the mark follows from its TTL, so the clocks of the instances do not matter.
/// </remarks>
internal sealed class TableTruncation(
    CassandraSessionStore store,
    Func<IReadOnlyList<string>> statements,
    TimeProvider time,
    ILogger logger
)
{
    /// <summary>Cassandra checks that all nodes are up before it begins. Only this text tells that error from the others.</summary>
    private const string NodeIsDown = "Cannot achieve consistency level";

    private static readonly SessionKey s_markKey = RecordFamilies.Truncation.Key;
    private static readonly SessionTtl s_markLife = new(24 * 60 * 60);
    private static readonly TimeSpan s_markEvery = TimeSpan.FromMilliseconds(500);

    /// <summary>A TTL has whole seconds.</summary>
    private static readonly TimeSpan s_ageMargin = TimeSpan.FromSeconds(2);

    /// <summary>For a connection and the answer together.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(40);

    /// <inheritdoc cref="ITruncation.TruncateAsync"/>
    public async Task<WriteResult> TruncateAsync()
    {
        Task<CqlResult> truncating = SendAsync();
        while (await Task.WhenAny(truncating, Task.Delay(s_markEvery, time)) != truncating)
        {
            await MarkAsync();
        }

        CqlResult result = await truncating;
        result.Rows?.Dispose();
        if (result.Reason?.Contains(NodeIsDown, StringComparison.Ordinal) is true)
        {
            return WriteResult.Unavailable(
                "a Cassandra node is down, and no session was ended: TRUNCATE needs every node of every data centre. "
                    + "'nodetool status' shows which one. Start or remove it"
            );
        }

        // After any other error, some nodes may have emptied their tables.
        if (await MarkAsync() is { Status: not StoreStatus.Ok } unmarked)
        {
            logger.TruncationNotMarked(unmarked.Reason);
        }

        return result.Outcome == CqlOutcome.Success
            ? WriteResult.Ok
            : WriteResult.Unavailable(
                $"Cassandra did not confirm TRUNCATE ({result.Reason}), so sessions may be left. "
                    + "Check the nodes of every data centre and the right MODIFY"
            );
    }

    /// <inheritdoc cref="ITruncation.WasTruncatedWithinAsync"/>
    public async Task<bool?> WasTruncatedWithinAsync(TimeSpan within, CancellationToken cancellationToken)
    {
        ReadResult read = await store.GetAtQuorumAsync(s_markKey, cancellationToken);
        using SessionValue? mark = read.Value;
        if (mark is null)
        {
            return read.Status == StoreStatus.NotFound ? false : null;
        }

        return TimeSpan.FromSeconds(s_markLife.Seconds - mark.TtlSecondsLeft) <= within + s_ageMargin;
    }

    private ValueTask<WriteResult> MarkAsync() => store.SetAtQuorumAsync(s_markKey, [1], s_markLife, CancellationToken.None);

    private async Task<CqlResult> SendAsync()
    {
        using CancellationTokenSource late = new(s_patience, time);
        try
        {
            CqlResult result = default;
            foreach (string cql in statements().TakeWhile(_ => result.Outcome == CqlOutcome.Success))
            {
                result.Rows?.Dispose();
                result = await store.Cluster.QueryAsync(cql, ConsistencyLevel.All, late.Token);
            }

            return result;
        }
        catch (OperationCanceledException)
        {
            return new CqlResult(CqlOutcome.DeadlineExceeded, null, $"no node answered in {s_patience.TotalSeconds:0} s");
        }
    }
}
