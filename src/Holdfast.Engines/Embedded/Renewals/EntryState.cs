using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Renewals;

/// <summary>An entry without its value: what the disk has, corrected by its renewal if it has one.</summary>
internal readonly record struct EntryState(EntryHeader Header, long WriteId = 0, Renewal? Renewal = null)
{
    public static EntryState Absent => new(new EntryHeader(ExpiresAtMs: 1));

    public EntryKind Kind => Header.Kind;

    public long Version => Renewal?.Version ?? WriteId;

    /// <summary>0 for never. It can change from one call to the next.</summary>
    public long EndsAtMs => Renewal?.EndsAtMs ?? Header.ExpiresAtMs;

    /// <summary>The slack on the disk counts only after a crash has lost the renewal, which has the exact end.</summary>
    public SlackState Slack => Renewal?.Slack ?? Header.Slack;

    /// <exception cref="RocksDbException">The entry is damaged.</exception>
    public static EntryState Of(ReadOnlySpan<byte> entry, RenewalTable renewals)
    {
        if (entry.IsEmpty)
        {
            return Absent;
        }

        long writeId = EntryKey.WriteIdOf(entry);
        return new EntryState(EntryKey.HeaderOf(entry), writeId, renewals.Find(writeId));
    }

    public ExpiredEntry ToExpired() => new(EndsAtMs, Header.TtlSeconds);

    public bool IsLive(long nowMs) => !new EntryHeader(EndsAtMs).IsExpired(nowMs);
}
