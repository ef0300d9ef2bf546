using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>No file stores the time of a write. But an entry shows its expiry and its rounded TTL.</summary>
internal static class WriteTime
{
    /// <summary>The margin of a renewal, which only the entries of clients get.</summary>
    private const double Margin = 0.1;

    /// <summary>The error of a <see cref="TtlStamp"/>.</summary>
    private const double Rounding = 0.02;

    /// <summary>An edit can keep the expiry of a client's entry. So only the service's own entries have a latest time.</summary>
    public static Period Of(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> entry)
    {
        if (!EntryHeader.TryRead(entry, out EntryHeader header) || header.TtlSecondsIn(entry) is not (> 0 and var ttl))
        {
            return default;
        }

        bool isOwn = KeyRange.Of(storedKey).Database is null;
        (double written, double error) = ((header.ExpiresAtMs / 1000.0) - ttl, 1 + (ttl * Rounding));
        return new(At(written - error - (isOwn ? 0 : ttl * Margin)), isOwn ? At(written + error + 1) : null);
    }

    public static DateTimeOffset? Earlier(DateTimeOffset? one, DateTimeOffset? other) => one is null || other < one ? other : one;

    public static DateTimeOffset? Later(DateTimeOffset? one, DateTimeOffset? other) => one is null || other > one ? other : one;

    private static DateTimeOffset? At(double seconds) =>
        seconds is > 0 and < uint.MaxValue ? DateTimeOffset.FromUnixTimeSeconds((long)seconds) : null;
}
