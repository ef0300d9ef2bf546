using Holdfast.Storage;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>A batch of commits, by the name of its receipt in <c>holdfast_receipts</c>. Thread-safe.</summary>
/// <param name="commits">How many commits it has.</param>
internal sealed class SentBatch(long writer, long number, int commits)
{
    private const short Skipped = 3;

    private short[]? _outcomes;

    public long Writer => writer;

    public long Number => number;

    public int Commits => commits;

    public bool IsResolved => Volatile.Read(ref _outcomes) is not null;

    /// <summary>Only the first call counts. After it, the writer may replace the receipt by that of its next batch.</summary>
    /// <param name="outcomes">What <c>holdfast_commit</c> has returned.</param>
    public void Resolve(short[] outcomes)
    {
        Invariant.Check(outcomes.Length == commits); // otherwise a commit would get the outcome of another
        Interlocked.CompareExchange(ref _outcomes, outcomes, null);
    }

    /// <summary>For a batch that has failed in a way that proves that none of it was applied.</summary>
    public void ResolveAsSkipped() => Resolve([.. Enumerable.Repeat(Skipped, commits)]);

    /// <summary>The batch must be resolved.</summary>
    public WriteResult ResultAt(int place) =>
        _outcomes![place] switch
        {
            0 => WriteResult.Ok,
            1 => WriteResult.Exists,
            2 => WriteResult.NotFound,
            4 => LockedDatabase.Result,
            _ => WriteResult.Unavailable("the write did not reach PostgreSQL before its deadline"),
        };
}
