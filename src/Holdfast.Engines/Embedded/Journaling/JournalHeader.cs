using System.Buffers.Binary;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>The first sector of a journal file. The header is synced before the first frame is written.</summary>
/// <remarks>
/// The sector's payload is the text <c>holdfast journal</c>, the generation (8 bytes) and <c>PreviousEnd</c> (8).
/// </remarks>
/// <param name="PreviousEnd">The file of the generation before must have whole frames up to this position.</param>
internal readonly record struct JournalHeader(long Generation, long PreviousEnd)
{
    /// <summary>For <see cref="PreviousEnd"/>: only RocksDB has the generation before, so no file can stand in for it.</summary>
    public const long PreviousIsMerged = long.MaxValue;

    /// <summary>The last generation that RocksDB must have had when this file began.</summary>
    public long SurelyMerged => Generation - (PreviousEnd == PreviousIsMerged ? 1 : 2);

    private static ReadOnlySpan<byte> Title => "holdfast journal"u8;

    /// <summary>Returns null if these bytes are no header.</summary>
    public static JournalHeader? Parse(ReadOnlySpan<byte> sector)
    {
        if (sector.Length < Sector.Bytes || !sector[Sector.PayloadAt..].StartsWith(Title))
        {
            return null;
        }

        ReadOnlySpan<byte> numbers = sector[(Sector.PayloadAt + Title.Length)..];
        JournalHeader header = new(
            BinaryPrimitives.ReadInt64LittleEndian(numbers),
            BinaryPrimitives.ReadInt64LittleEndian(numbers[sizeof(long)..])
        );
        return Sector.StateOf(sector, position: 0, header.Generation) == SectorState.Written ? header : null;
    }

    public byte[] ToPage()
    {
        byte[] page = new byte[Sector.PageBytes];
        Title.CopyTo(page.AsSpan(Sector.PayloadAt));
        Span<byte> numbers = page.AsSpan(Sector.PayloadAt + Title.Length);
        BinaryPrimitives.WriteInt64LittleEndian(numbers, Generation);
        BinaryPrimitives.WriteInt64LittleEndian(numbers[sizeof(long)..], PreviousEnd);
        Sector.Stamp(page, position: 0, Generation, syncedEnd: 0);
        return page;
    }
}
