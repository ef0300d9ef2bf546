using System.Collections.Concurrent;
using System.Threading.Channels;
using Holdfast.Storage;

namespace Holdfast.Users;

/// <summary>Work on the index for which no client waits. If it is lost, the next use of the session or the next login queues it again.</summary>
public closed record IndexJob
{
    /// <summary>Gives a session its row, or a longer coverage.</summary>
    /// <param name="Key">Its bytes belong to the job.</param>
    public sealed record Enter(SessionKey Key) : IndexJob;

    /// <summary>Writes into a row how its session has ended. If this is lost, only the cause is.</summary>
    /// <param name="Key">Its bytes belong to the job.</param>
    public sealed record NoteEnd(UInt128 Owner, SessionKey Key, SessionEnd End) : IndexJob;

    /// <inheritdoc cref="UserRecord.Tidy"/>
    public sealed record Tidy(UInt128 Owner, int Database) : IndexJob;
}

/// <summary>The jobs that wait for the <see cref="IndexUpkeep"/>. Each job waits only once. Thread-safe.</summary>
public sealed class IndexQueue
{
    private const int MaxJobs = 20_000;

    private readonly Channel<IndexJob> _jobs = Channel.CreateBounded<IndexJob>(MaxJobs);
    private readonly ConcurrentDictionary<IndexJob, IndexJob> _waiting = [];
    private long _gapUntilMs;

    public ChannelReader<IndexJob> Jobs => _jobs.Reader;

    /// <summary>The latest expiry of a session that a commit has stored without its row; 0 for none.</summary>
    public long GapUntilMs => Volatile.Read(ref _gapUntilMs);

    public void Add(IndexJob job)
    {
        if (_waiting.TryAdd(job, job) && !_jobs.Writer.TryWrite(job))
        {
            NoteDone(job);
        }
    }

    /// <param name="key">Only borrowed.</param>
    public void Enter(in SessionKey key)
    {
        if (!_waiting.ContainsKey(new IndexJob.Enter(key)))
        {
            Add(new IndexJob.Enter(new(key.Utf8.ToArray())));
        }
    }

    public void NoteDone(IndexJob job) => _waiting.TryRemove(job, out _);

    /// <summary>A login goes on without its row if the index cannot be written, as on a full disk.</summary>
    public void NoteGap(long untilMs)
    {
        for (var known = GapUntilMs; known < untilMs; known = GapUntilMs)
        {
            Interlocked.CompareExchange(ref _gapUntilMs, untilMs, known);
        }
    }
}
