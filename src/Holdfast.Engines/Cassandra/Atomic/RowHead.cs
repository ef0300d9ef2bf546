using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>What a search of the atomic table reads of an <see cref="AtomicRow"/>.</summary>
internal sealed record RowHead(long Token, SessionKey Key, EntryKind Kind, long EndsAtMs, long HidesUntilMs)
{
    public bool Decides(long nowMs) => AtomicRow.Decides(EndsAtMs, HidesUntilMs, nowMs);

    public bool IsLiveIn(int database, long nowMs) =>
        (EndsAtMs == 0 || EndsAtMs > nowMs) && Databases.DatabaseOf(Key.Utf8.Span) == database;
}
