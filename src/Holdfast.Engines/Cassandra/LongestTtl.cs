using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>The longest life that a client has asked for since the start. Thread-safe.</summary>
internal sealed class LongestTtl
{
    /// <summary>The <see cref="Rank"/> of a session that never expires.</summary>
    public const long Never = long.MaxValue;

    private long _rank;

    /// <summary>Null before the first write.</summary>
    public SessionTtl? Value =>
        Volatile.Read(ref _rank) switch
        {
            0 => null,
            Never => SessionTtl.Never,
            long seconds => new SessionTtl((int)seconds),
        };

    /// <summary>The seconds of a life, for comparisons.</summary>
    public static long Rank(SessionTtl ttl) => ttl.IsNever ? Never : ttl.Seconds;

    public void Note(SessionTtl ttl)
    {
        long rank = Rank(ttl);
        long known = Volatile.Read(ref _rank);
        while (rank > known)
        {
            known = Interlocked.CompareExchange(ref _rank, rank, known);
        }
    }
}
