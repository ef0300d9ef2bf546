using System.Buffers.Binary;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>
/// The last version that each writer has given a row, with its time. A writer whose answer was lost finds its version here, even after
/// others have written. It has only one write of a key on its way, so one receipt for each writer is enough.
/// </summary>
/// <remarks>
/// A receipt is three numbers of eight bytes: the writer, the version and the time. A list of the last versions would not do: a
/// busy lock would push a version out of any short list within one timeout.
/// </remarks>
internal static class VersionReceipts
{
    private const int Bytes = 3 * sizeof(long);

    /// <summary>Far beyond the deadline of a write, and beyond a difference of the clocks.</summary>
    public const long KeepMs = 5 * TimeSpan.MillisecondsPerMinute;

    public static bool Has(byte[] receipts, long writer, long version) => Find(receipts, writer) == version;

    /// <summary>The last version that a writer has given the row; null if it has no receipt.</summary>
    public static long? Find(byte[] receipts, long writer) =>
        receipts.Chunk(Bytes).FirstOrDefault(receipt => NumberOf(receipt, 0) == writer) is { } own ? NumberOf(own, 1) : null;

    /// <summary>Replaces the writer's receipt, and drops old ones.</summary>
    public static byte[] Add(byte[] receipts, long writer, long version, long nowMs)
    {
        byte[] added = new byte[Bytes];
        BinaryPrimitives.WriteInt64BigEndian(added, writer);
        BinaryPrimitives.WriteInt64BigEndian(added.AsSpan(sizeof(long)), version);
        BinaryPrimitives.WriteInt64BigEndian(added.AsSpan(2 * sizeof(long)), nowMs);
        IEnumerable<byte[]> kept = receipts
            .Chunk(Bytes)
            .Where(receipt => NumberOf(receipt, 0) != writer && NumberOf(receipt, 2) > nowMs - KeepMs);
        return [.. kept.SelectMany(receipt => receipt), .. added];
    }

    private static long NumberOf(byte[] receipt, int place) =>
        receipt.Length == Bytes ? BinaryPrimitives.ReadInt64BigEndian(receipt.AsSpan(place * sizeof(long))) : 0;
}
