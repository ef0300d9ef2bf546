using System.Buffers.Binary;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>What a journal file has of one generation.</summary>
/// <remarks>
/// The start drops a torn frame and all later frames. Damage in unused space is only logged. After a crash, the sector behind the
/// last whole frame counts as unused only if one flipped bit explains its damage.
/// </remarks>
/// <param name="End">The position behind the whole frames at its start.</param>
/// <param name="TornBytes">How far the sectors of unfinished writes reach beyond that.</param>
/// <param name="Damage">The kind and the position of what no power cut explains, or null.</param>
/// <param name="UnusedDamageAt">The first damaged sector that no whole frame can have used, or null.</param>
internal readonly record struct JournalCheck(long End, long TornBytes, string? Damage, long? UnusedDamageAt = null)
{
    /// <summary>
    /// An incomplete frame is damage if a later sector records the frame as synced. Otherwise a power cut tore the frame. Without a sync
    /// for each frame, several frames can be torn, and whole frames can follow.
    /// </summary>
    /// <param name="file">At its start.</param>
    /// <param name="knownEnd">Where the frames are said to end. Damage behind it is harmless, unless frames follow after all.</param>
    public static JournalCheck Of(Stream file, long generation, long knownEnd)
    {
        (long end, long frameEnd, long writtenEnd, bool hasGap) = (Sector.PageBytes, 0, 0, false);
        long? unusedDamageAt = null;
        Span<byte> sector = stackalloc byte[Sector.Bytes];
        for (long at = 0; file.ReadAtLeast(sector, Sector.Bytes, throwOnEndOfStream: false) == Sector.Bytes; at += Sector.Bytes)
        {
            SectorState state = Sector.StateOf(sector, at, generation);
            if (state == SectorState.Written && at >= knownEnd)
            {
                // A copy can keep the seal of its own trial start, and then get a longer journal with the same number.
                file.Position = 0;
                return Of(file, generation, knownEnd: long.MaxValue);
            }

            bool isUnused = at < end || at >= knownEnd; // before the end: the page of the header, or the zeros that fill a page
            if (state == SectorState.Damaged)
            {
                // The sector behind the last whole frame may have been a frame of its own.
                if (!isUnused && !hasGap && !(at == end && Sector.IsOneBitFromUnwritten(sector, at, generation)))
                {
                    return new(end, 0, $"a damaged sector at byte {at}");
                }

                unusedDamageAt ??= at;
            }

            if (isUnused)
            {
                continue;
            }

            if (state != SectorState.Written)
            {
                hasGap = true;
                continue;
            }

            if (Sector.SyncedEndOf(sector) > end)
            {
                return new(end, 0, $"a lost write at byte {end}, before later ones");
            }

            writtenEnd = at + Sector.Bytes;
            if (at == end)
            {
                long recordBytes = BinaryPrimitives.ReadInt64LittleEndian(sector[Sector.PayloadAt..]);
                frameEnd = at + Sector.BytesFor(FrameWriter.HeaderBytes + recordBytes);
            }

            if (!hasGap && writtenEnd == frameEnd)
            {
                end = Sector.RoundUpToPage(frameEnd);
            }
        }

        return new(end, Math.Max(0, writtenEnd - end), Damage: null, unusedDamageAt);
    }
}
