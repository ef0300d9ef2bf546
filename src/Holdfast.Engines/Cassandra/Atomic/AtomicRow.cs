using System.Buffers;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>A row of the atomic table. It stays for some hours after its entry has ended, or would have ended without a delete.</summary>
/// <remarks>
/// Each write demands the version that it has read. If a delete removed the row, a write that a paused node holds would find "no row" a
/// second time, and would be applied again.
/// </remarks>
/// <param name="EndsAtMs">0 for never.</param>
/// <param name="HidesUntilMs">Until when Kask's table may have an outdated value of this key.</param>
/// <param name="Version">Random, and new with each write; null if there is no row.</param>
internal sealed record AtomicRow(EntryKind Kind, byte[] Value, long EndsAtMs, long HidesUntilMs, long? Version, byte[] Receipts)
{
    /// <summary>The end of a deleted entry.</summary>
    public const long Ended = 1;

    /// <summary>A node that stands still for longer could apply a write twice.</summary>
    private const long LingerMs = 3 * TimeSpan.MillisecondsPerHour;

    /// <summary>Cassandra before 5.0 stores no expiry beyond January 2038.</summary>
    private const long LastExpiryMs = (int.MaxValue * 1000L) - TimeSpan.MillisecondsPerDay;

    public static AtomicRow None { get; } = new(EntryKind.Bytes, [], Ended, HidesUntilMs: 0, Version: null, []);

    /// <summary>When Cassandra removes the row that was read; 0 if there is none, or if it has no TTL.</summary>
    /// <remarks>No write shortens this. So a logout outlasts each earlier version of the row, whatever <c>gc_grace_seconds</c> says.</remarks>
    public long KeptUntilMs { get; init; }

    /// <summary>Whether the row answers for its key. Otherwise Kask's table may have the entry.</summary>
    public static bool Decides(long endsAtMs, long hidesUntilMs, long nowMs) =>
        endsAtMs == 0 || endsAtMs > nowMs || hidesUntilMs > nowMs;

    /// <inheritdoc cref="Decides(long, long, long)"/>
    public bool Decides(long nowMs) => Decides(EndsAtMs, HidesUntilMs, nowMs);

    /// <summary>The live entry, or null.</summary>
    public Entry? EntryAt(long nowMs) => EndsAtMs == 0 || EndsAtMs > nowMs ? new AtomicValue(this, nowMs).Entry : null;

    /// <summary>The TTL with which the row is written; 0 for never.</summary>
    public int TtlSecondsAt(long nowMs)
    {
        long neededUntilMs = Math.Max(Math.Max(EndsAtMs, HidesUntilMs), nowMs);
        return EndsAtMs == 0 || neededUntilMs > LastExpiryMs - LingerMs
            ? 0
            : SessionTtl.Until(Math.Max(neededUntilMs + LingerMs, KeptUntilMs), nowMs).Seconds;
    }

    /// <summary>The row after a change, still with the old version.</summary>
    public AtomicRow After(in Change change) =>
        change.Kind switch
        {
            ChangeKind.Put => this with { Kind = change.EntryKind, Value = change.Value.ToArray(), EndsAtMs = change.EndsAtMs },
            ChangeKind.Renew => this with { EndsAtMs = change.EndsAtMs },
            _ => this with { Kind = EntryKind.Bytes, Value = [], EndsAtMs = Ended },
        };
}

/// <summary>The value of a row. It keeps the row, so that a write that rests on it need not read again.</summary>
internal sealed class AtomicValue(AtomicRow row, long nowMs)
    : BytesValue(row.Kind, row.Value, row.EndsAtMs, row.Version!.Value, nowMs)
{
    public AtomicRow Row { get; } = row;
}
