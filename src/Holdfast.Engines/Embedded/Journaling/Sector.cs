using System.Buffers.Binary;
using System.Numerics;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>What a sector of a journal file is to one generation.</summary>
internal enum SectorState
{
    Written,

    /// <summary>It has zeros, or the bytes of another generation.</summary>
    Unwritten,
    Damaged,
}

/// <summary>
/// The smallest unit that a disk writes. A power cut leaves each sector old or new. So a checksum in each tells a torn write from damage,
/// even in a file that is used again.
/// </summary>
/// <remarks>
/// A sector begins with three numbers of four bytes: a checksum, the generation, and the count of the file's pages that were synced before.
/// The payload follows. The checksum is the CRC-32C of the sector's position and of its other bytes.
/// <para>
/// A sector has 512 bytes, of which 500 are payload, and a page has 4 KiB. A sector is written if its checksum is valid and it
/// has the file's generation. Zeros, or a valid sector of another generation, are not written. Anything else is damage.
/// </para>
/// </remarks>
internal static class Sector
{
    public const int Bytes = 512;
    public const int PayloadAt = 3 * sizeof(uint);
    public const int PayloadBytes = Bytes - PayloadAt;

    /// <summary>Each write begins on a page of its own, so that none touches acknowledged bytes.</summary>
    public const int PageBytes = 4096;

    private const int GenerationAt = sizeof(uint);
    private const int SyncedAt = 2 * sizeof(uint);

    public static long RoundUpToPage(long position) => (position + PageBytes - 1) / PageBytes * PageBytes;

    /// <summary>The size of the sectors that hold so many bytes.</summary>
    public static long BytesFor(long payloadBytes) => (payloadBytes + PayloadBytes - 1) / PayloadBytes * Bytes;

    /// <summary>Completes a sector that has its payload.</summary>
    /// <param name="syncedEnd">All bytes of the file before this position are on the disk.</param>
    public static void Stamp(Span<byte> sector, long position, long generation, long syncedEnd)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(sector[GenerationAt..], (uint)generation);
        BinaryPrimitives.WriteUInt32LittleEndian(sector[SyncedAt..], (uint)(syncedEnd / PageBytes));
        BinaryPrimitives.WriteUInt32LittleEndian(sector, Checksum(sector, position));
    }

    public static SectorState StateOf(ReadOnlySpan<byte> sector, long position, long generation)
    {
        if (!sector.ContainsAnyExcept((byte)0))
        {
            return SectorState.Unwritten;
        }

        if (BinaryPrimitives.ReadUInt32LittleEndian(sector) != Checksum(sector, position))
        {
            return SectorState.Damaged;
        }

        bool isOfGeneration = BinaryPrimitives.ReadUInt32LittleEndian(sector[GenerationAt..]) == (uint)generation;
        return isOfGeneration ? SectorState.Written : SectorState.Unwritten;
    }

    /// <summary>Sectors with valid checksums differ in at least four bits, so one flipped bit leaves no doubt what a sector was.</summary>
    public static bool IsOneBitFromUnwritten(ReadOnlySpan<byte> sector, long position, long generation)
    {
        Span<byte> corrected = stackalloc byte[Bytes];
        for (int bit = 0; bit < Bytes * 8; bit++)
        {
            sector.CopyTo(corrected);
            corrected[bit / 8] ^= (byte)(1 << (bit % 8));
            if (StateOf(corrected, position, generation) == SectorState.Unwritten)
            {
                return true;
            }
        }

        return false;
    }

    public static long GenerationOf(ReadOnlySpan<byte> sector) => BinaryPrimitives.ReadUInt32LittleEndian(sector[GenerationAt..]);

    public static long SyncedEndOf(ReadOnlySpan<byte> sector) =>
        (long)BinaryPrimitives.ReadUInt32LittleEndian(sector[SyncedAt..]) * PageBytes;

    private static uint Checksum(ReadOnlySpan<byte> sector, long position)
    {
        uint crc = BitOperations.Crc32C(~0u, (ulong)position);
        crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt32LittleEndian(sector[GenerationAt..]));
        for (int at = SyncedAt; at < Bytes; at += sizeof(ulong))
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(sector.Slice(at, sizeof(ulong))));
        }

        return ~crc;
    }
}
