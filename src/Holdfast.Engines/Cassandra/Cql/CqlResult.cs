namespace Holdfast.Engines.Cassandra.Cql;

/// <summary>The result of a request.</summary>
/// <param name="Outcome">How it ended.</param>
/// <param name="Rows">The rows of a read, present only with <see cref="CqlOutcome.Success"/>; dispose of them.</param>
/// <param name="Reason">The reason of a failure, often the error message of the last coordinator. Never contains a value.</param>
public readonly record struct CqlResult(CqlOutcome Outcome, CqlRows? Rows, string? Reason)
{
    /// <summary>If a direct request ended with Cassandra's error Unavailable: how many replicas its coordinator can reach.</summary>
    internal int? ReplicasAlive { get; init; }
}

/// <summary>How a request ended.</summary>
public enum CqlOutcome
{
    /// <summary>A coordinator served it at its consistency level.</summary>
    Success,

    /// <summary>No coordinator could serve it.</summary>
    Unavailable,

    /// <summary>Its deadline passed. A write may still have happened.</summary>
    DeadlineExceeded,

    /// <summary>Too many requests are in flight or waiting, or the cluster is too slow for an optional statement.</summary>
    Overloaded,

    /// <summary>The cluster refused it: syntax, schema, permission. Every coordinator would refuse it.</summary>
    Refused,

    /// <summary>The caller gave up. A write may still have happened.</summary>
    Cancelled,

    /// <summary>The cluster refused a write or a delete because the disk of a replica is nearly full.</summary>
    OutOfSpace,
}

/// <summary>The rows of a response. Dispose of them once. Spans are valid until then.</summary>
public abstract class CqlRows : IDisposable
{
    /// <summary>How many rows there are.</summary>
    public abstract int Count { get; }

    /// <summary>Moves to the next row. Returns false after the last one.</summary>
    public abstract bool Read();

    /// <summary>
    /// A column of the present row by its number, as serialized; empty for null. See <see cref="IsNull"/>. How many there are is the
    /// server's word: one that it did not send is null.
    /// </summary>
    public abstract ReadOnlySpan<byte> Column(int index);

    /// <summary>True when the column of the present row is null, or the server did not send it.</summary>
    public abstract bool IsNull(int index);

    /// <summary>Returns the buffer.</summary>
    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Returns the buffer. Called once.</summary>
    protected abstract void Dispose(bool disposing);
}
