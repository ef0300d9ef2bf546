using System.Buffers.Binary;
using System.IO.Hashing;
using System.Numerics;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>
/// Checks a write-ahead log before RocksDB replays it. RocksDB treats a record with a damaged length or type as the end of the log, and
/// drops all later records without an error. Only the last record may be incomplete: cut off by the end of the file, or ending in
/// sectors of zeros. A power cut leaves both, before the record was synced.
/// </summary>
/// <remarks>
/// A log has blocks of 32 KiB. Each record has a masked CRC-32C of its type and payload (4 bytes), a length (2), a type (1) and the
/// payload. If the end of a block is too short for a header, it is filled. Logs are never recycled here, so the types of recycled records,
/// which have longer headers, count as damage.
/// </remarks>
internal static class WalVerifier
{
    public const int BlockBytes = 32 * 1024;
    public const int HeaderBytes = 7;
    private const int SectorBytes = 512; // the smallest unit that a disk writes
    private const uint MaskDelta = 0xA282EAD8;

    /// <exception cref="IOException">The log cannot be read.</exception>
    public static LogCheck Check(string path)
    {
        using FileStream log = File.OpenRead(path);
        return Check(log);
    }

    /// <summary>True if the log is empty or has only zeros.</summary>
    /// <exception cref="IOException">The log cannot be read.</exception>
    public static bool IsBlank(string path)
    {
        using FileStream log = File.OpenRead(path);
        return IsZeroToItsEnd(log);
    }

    public static LogCheck Check(Stream log)
    {
        byte[] block = new byte[BlockBytes];
        for (long start = 0; ; start += BlockBytes)
        {
            int length = log.ReadAtLeast(block, BlockBytes, throwOnEndOfStream: false);
            bool isLast = length < BlockBytes;
            (int end, string? damage) = Walk(block.AsSpan(0, length), isLast);
            if (damage is not null)
            {
                ReadOnlySpan<byte> rest = block.AsSpan(end, length - end);
                bool isTorn = EndsInZeroSectors(rest, end) && IsZeroToItsEnd(log);
                bool isUnused = isTorn && IsZero(rest); // room that was given to the file and never written
                return new LogCheck(isUnused ? null : $"{damage} at byte {start + end}", isTorn ? start + end : null);
            }

            if (isLast)
            {
                return new LogCheck(Damage: null, TornAt: null);
            }
        }
    }

    /// <summary>True if the first record is explained by sectors that were never written, from within it to the end of its block.</summary>
    /// <param name="rest">The block, from the header of a record that failed its check.</param>
    /// <param name="at">The position of this record in its block.</param>
    private static bool EndsInZeroSectors(ReadOnlySpan<byte> rest, int at)
    {
        if (IsZero(rest))
        {
            return true;
        }

        int recordEnd = at + HeaderBytes + BinaryPrimitives.ReadUInt16LittleEndian(rest[4..]);
        int firstZeroSector = (((at + rest.LastIndexOfAnyExcept((byte)0)) / SectorBytes) + 1) * SectorBytes;
        return recordEnd <= BlockBytes && firstZeroSector < Math.Min(recordEnd, at + rest.Length) && !HoldsRecord(rest);
    }

    /// <summary>Returns the end of the block's valid records, and the damage at this position.</summary>
    private static (int End, string? Damage) Walk(ReadOnlySpan<byte> block, bool isLast)
    {
        int at = 0;
        while (at + HeaderBytes <= block.Length)
        {
            ReadOnlySpan<byte> header = block.Slice(at, HeaderBytes);
            int length = BinaryPrimitives.ReadUInt16LittleEndian(header[4..]);
            if (at + HeaderBytes + length > block.Length)
            {
                // Records never cross the end of a block, so only the end of the file can cut a record off.
                bool torn = isLast && at + HeaderBytes + length <= BlockBytes && !HoldsRecord(block[at..]);
                return (at, torn ? null : "a record of a damaged length");
            }

            if (!IsWhole(block.Slice(at, HeaderBytes + length)))
            {
                return (at, "a damaged record");
            }

            at += HeaderBytes + length;
        }

        return (at, null);
    }

    private static bool IsZero(ReadOnlySpan<byte> bytes) => !bytes.ContainsAnyExcept((byte)0);

    private static bool IsZeroToItsEnd(Stream log)
    {
        byte[] bytes = new byte[BlockBytes];
        int read;
        do
        {
            read = log.Read(bytes);
        }
        while (read > 0 && IsZero(bytes.AsSpan(0, read)));
        return read == 0;
    }

    public static bool IsWhole(ReadOnlySpan<byte> record) => Masked(Crc32.HashToUInt32(Crc32ParameterSet.Crc32C, record[6..])) == Expected(record);

    /// <summary>
    /// True if these bytes start with a whole record of another length. The length in the header is then damaged. The bytes after that
    /// record must be a whole record too, or too short for one. Otherwise a cut-off record could match by chance.
    /// </summary>
    private static bool HoldsRecord(ReadOnlySpan<byte> rest)
    {
        uint expected = Expected(rest);
        uint crc = BitOperations.Crc32C(~0u, rest[6]);
        for (int end = HeaderBytes; ; end++)
        {
            if (Masked(~crc) == expected && (rest.Length - end < HeaderBytes || BeginsWhole(rest[end..])))
            {
                return true;
            }

            if (end == rest.Length)
            {
                return false;
            }

            crc = BitOperations.Crc32C(crc, rest[end]);
        }
    }

    /// <summary>True unless the first record is damaged. A record that is cut off by the end of the file is not damaged.</summary>
    private static bool BeginsWhole(ReadOnlySpan<byte> rest)
    {
        int end = HeaderBytes + BinaryPrimitives.ReadUInt16LittleEndian(rest[4..]);
        return end > rest.Length || IsWhole(rest[..end]);
    }

    private static uint Expected(ReadOnlySpan<byte> record) => BinaryPrimitives.ReadUInt32LittleEndian(record);

    private static uint Masked(uint crc) => BitOperations.RotateRight(crc, 15) + MaskDelta;
}
