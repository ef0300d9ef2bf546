using Holdfast.Engines.Embedded.Commit;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Expiry;

/// <summary>Adds up the live entries of a sample by their kinds, so that the status can say what fills the store.</summary>
/// <remarks>Keys are stored as hashes. So the kind of one of Holdfast's own records is told from the size of its value.</remarks>
internal sealed class StoreContents
{
    private const int MostHistoryBytes = 256;
    private const double SmallestShownShare = 0.05;

    private readonly Dictionary<string, double> _bytes = [];

    /// <param name="bytes">The part of the store that this entry stands for.</param>
    public void Add(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> entry, double bytes, long nowMs)
    {
        string kind = EntryHeader.TryRead(entry, out EntryHeader header)
            ? KindOf(KeyRange.Of(storedKey), header.WithStampOf(entry), EntrySeal.ValueLength(entry), nowMs)
            : "other keys";
        _bytes[kind] = _bytes.GetValueOrDefault(kind) + bytes;
    }

    /// <summary>Returns a list such as "70 % sessions, 25 % tombstones of deletes", with the largest share first.</summary>
    /// <param name="deadBytes">The bytes of expired, deleted and overwritten entries.</param>
    public string Describe(double deadBytes)
    {
        double total = _bytes.Values.Sum() + deadBytes;
        return string.Join(
            ", ",
            from kind in _bytes.Append(new("expired, deleted or overwritten values", deadBytes))
            where kind.Value > SmallestShownShare * total
            orderby kind.Value descending
            select $"{(int)Math.Round(100 * kind.Value / total)} % {kind.Key}"
        );
    }

    private static string KindOf(KeyRange range, in EntryHeader header, int valueBytes, long nowMs) =>
        (range.Database, valueBytes) switch
        {
            (null, Tombstone.MostFinalBytes or Tombstone.TimedBytes) => "tombstones of deletes",
            (null, <= MostHistoryBytes) when header.ExpiresAtMs != 0 => "records of sessions.history",
            (null, _) => "parts of large hashes, sets or lists",
            _ when header.IsSession => "sessions",
            _ when SpaceRule.IsShortLived(valueBytes, header.ExpiresAtMs, nowMs) => "short-lived keys such as counters",
            _ => "other keys",
        };
}
