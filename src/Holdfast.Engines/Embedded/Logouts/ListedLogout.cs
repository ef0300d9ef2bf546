using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Sealing;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Engines.Embedded.Logouts;

/// <summary>The numbers are stored.</summary>
internal enum ListedKind : byte
{
    Delete = 1,
    Flush = 2,

    /// <summary>Logouts from before this record may be missing from the list.</summary>
    Gap = 3,

    /// <summary>A restore has brought back the keys of the earlier flushes, because the operator asked for that.</summary>
    FlushesUndone = 4,
}

/// <summary>One record of the <see cref="LogoutList"/>. A thief cannot log in with a record, which has only the hash of a key.</summary>
/// <remarks>
/// Each record has the same size: the three numbers, the kind, the length of the key, the key with padding, and a checksum.
/// Numbers are little-endian.
/// </remarks>
/// <param name="Key">The stored key. For a flush, it is the first key of the database.</param>
/// <param name="Generation">The generation of the journal that has the same delete.</param>
/// <param name="WriteId">Of the entry that was deleted; 0 if it is unknown.</param>
internal readonly record struct ListedLogout(
    ListedKind Kind,
    long AtMs,
    ReadOnlyMemory<byte> Key = default,
    long Generation = 0,
    long WriteId = 0
)
{
    public const int Bytes = KeyAt + KeyRange.PrefixBytesMax + EntrySeal.NameBytes + RecordChecksum.Bytes;

    private const int KindAt = 3 * sizeof(long);
    private const int KeyAt = KindAt + 2;

    /// <summary>Stands for records that are damaged or no longer there. Their time is unknown.</summary>
    public static ListedLogout Lost => new(ListedKind.Gap, AtMs: long.MaxValue);

    public static ListedLogout Read(ReadOnlyMemory<byte> record) =>
        RecordChecksum.IsValid(record.Span)
            ? new(
                (ListedKind)record.Span[KindAt],
                ReadInt64LittleEndian(record.Span),
                record.Slice(KeyAt, record.Span[KindAt + 1]),
                ReadInt64LittleEndian(record.Span[sizeof(long)..]),
                ReadInt64LittleEndian(record.Span[(2 * sizeof(long))..])
            )
            : Lost;

    public void Write(Span<byte> record)
    {
        record.Clear();
        WriteInt64LittleEndian(record, AtMs);
        WriteInt64LittleEndian(record[sizeof(long)..], Generation);
        WriteInt64LittleEndian(record[(2 * sizeof(long))..], WriteId);
        (record[KindAt], record[KindAt + 1]) = ((byte)Kind, (byte)Key.Length);
        Key.Span.CopyTo(record[KeyAt..]);
        RecordChecksum.Write(record);
    }
}
