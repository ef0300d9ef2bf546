using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>Ends an operation of several statements when one of them fails. The store turns it into a result.</summary>
internal sealed class ClusterFailedException(WriteResult result) : Exception(result.Reason)
{
    /// <summary>The doubt of a single statement says nothing about the whole operation, so it is left out.</summary>
    public WriteResult Result => result with { Resolve = null };

    /// <summary>Returns the rows, which the caller disposes of; null for a statement that has none.</summary>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public static CqlRows? RowsOf(in CqlResult result, CancellationToken cancellationToken) =>
        result.Outcome == CqlOutcome.Success
            ? result.Rows
            : throw new ClusterFailedException(CassandraSessionStore.ToWriteResult(result, cancellationToken));

    /// <summary>Passes a success and a broken condition on.</summary>
    public static WriteResult Check(WriteResult result) =>
        result.Status is StoreStatus.Unavailable or StoreStatus.OutOfSpace ? throw new ClusterFailedException(result) : result;
}
