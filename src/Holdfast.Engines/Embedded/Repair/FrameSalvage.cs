using System.Buffers.Binary;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>Finds the whole records in the bytes of a journal file, also behind damage and within a damaged frame. It does no I/O.</summary>
/// <remarks>
/// It reads only sectors that pass their checksums. Behind a gap, it looks for the shape of a record at each byte. Values are encrypted
/// with random nonces, so no client can plant that shape.
/// </remarks>
/// <param name="generation">Gets the records.</param>
/// <param name="began">A time before its first write, if one is known.</param>
internal sealed class FrameSalvage(Generation generation, DateTimeOffset? began)
{
    private long _frameEnd = Sector.PageBytes;
    private bool _isInGap;

    /// <summary>Where writes are missing, and from what time.</summary>
    public List<(long At, Period Period)> Gaps { get; } = [];

    /// <summary>The edits of large collections that are lost, because the entry before them is.</summary>
    public int OrphanedEdits { get; private set; }

    /// <summary>A time before all writes that follow those read so far.</summary>
    public DateTimeOffset? Reached { get; private set; } = began;

    private long NextFrame => Sector.RoundUpToPage(_frameEnd);

    /// <param name="knownEnd">Where the frames are said to end; null if nothing says so.</param>
    public void Read(ReadOnlySpan<byte> file, long? knownEnd)
    {
        List<byte> run = [];
        for (int at = Sector.PageBytes, start = at; at <= file.Length; at += Sector.Bytes)
        {
            SectorState state =
                at + Sector.Bytes > file.Length
                    ? SectorState.Unwritten
                    : Sector.StateOf(file.Slice(at, Sector.Bytes), at, generation.Number);
            if (state == SectorState.Written)
            {
                run.AddRange(file.Slice(at + Sector.PayloadAt, Sector.PayloadBytes));
                continue;
            }

            if (run.Count > 0)
            {
                ReadRun([.. run], start);
                run.Clear();
            }

            start = at + Sector.Bytes;
            if (at < _frameEnd || (at == NextFrame && state == SectorState.Damaged && knownEnd is null))
            {
                OpenGap(at);
            }
        }

        if (NextFrame < knownEnd)
        {
            OpenGap(NextFrame);
        }
    }

    /// <summary>Returns the size of the record whose header these bytes begin with; 0 if they do not.</summary>
    private static long SizeOfRecord(ReadOnlySpan<byte> bytes)
    {
        if (bytes is not [_, var keyBytes, _, _, _, _, ..] || !KeyRange.IsKeyLength(keyBytes))
        {
            return 0;
        }

        int payload = BinaryPrimitives.ReadInt32LittleEndian(bytes[2..]);
        bool fits = (JournalRecordKind)bytes[0] is JournalRecordKind.Put or JournalRecordKind.Edit
            ? payload >= EntrySeal.EntryBytes(0)
            : (JournalRecordKind)bytes[0] is JournalRecordKind.Delete or JournalRecordKind.Flush && payload == 0;
        return fits ? (long)JournalRecord.HeaderBytes + bytes[1] + payload : 0;
    }

    private static bool IsPlausible(ReadOnlySpan<byte> record)
    {
        ReadOnlySpan<byte> key = record.Slice(JournalRecord.HeaderBytes, record[1]);
        JournalRecordKind kind = (JournalRecordKind)record[0];
        return key.Length == KeyRange.Of(key).PrefixBytes + EntrySeal.NameBytes
            && key.StartsWith(KeyRange.Of(key).FirstKey().AsSpan(..^(kind == JournalRecordKind.Flush ? 0 : EntrySeal.NameBytes)))
            && (
                kind is JournalRecordKind.Delete or JournalRecordKind.Flush
                || (
                    EntryHeader.TryRead(record[(JournalRecord.HeaderBytes + key.Length)..], out EntryHeader header)
                    && header.IsEdit == (kind == JournalRecordKind.Edit)
                )
            );
    }

    /// <param name="payload">Of adjacent valid sectors.</param>
    /// <param name="start">The position of the first of them.</param>
    private void ReadRun(ReadOnlySpan<byte> payload, long start)
    {
        if (start != NextFrame)
        {
            OpenGap(NextFrame);
        }

        for (int at = 0; at < payload.Length; )
        {
            ReadOnlySpan<byte> rest = payload[at..];
            long sector = start + (at / Sector.PayloadBytes * Sector.Bytes);
            long size = SizeOfRecord(rest);
            if (at % Sector.PayloadBytes == 0 && sector % Sector.PageBytes == 0 && TryBeginFrame(rest, sector))
            {
                at += FrameWriter.HeaderBytes;
            }
            else if (size > 0 && size <= rest.Length && IsPlausible(rest[..(int)size]))
            {
                Add(rest[..(int)size]);
                at += (int)size;
            }
            else
            {
                at++;
            }
        }
    }

    private bool TryBeginFrame(ReadOnlySpan<byte> page, long position)
    {
        (long size, long first) = (BinaryPrimitives.ReadInt64LittleEndian(page), SizeOfRecord(page[FrameWriter.HeaderBytes..]));
        if (position < _frameEnd || first == 0 || first > size || size > int.MaxValue)
        {
            return false;
        }

        (_frameEnd, _isInGap) = (position + Sector.BytesFor(FrameWriter.HeaderBytes + size), false);
        return true;
    }

    private void Add(ReadOnlySpan<byte> bytes)
    {
        JournalRecord record = generation.Allocate(bytes.Length);
        bytes.CopyTo(record.Bytes);
        if (
            record.Kind == JournalRecordKind.Edit
            && !(
                generation.Find(record.Key, generation.Count) is { Payload.IsEmpty: false } edited
                && EditedEntry.IsEditOf(record.Payload, edited.Payload)
            )
        )
        {
            OrphanedEdits++;
            return;
        }

        generation.Publish([record]);
        Period written = WriteTime.Of(record.Key, record.Payload);
        Reached = WriteTime.Later(Reached, written.From);
        for (
            int gap = Gaps.Count - 1;
            !_isInGap && written.Until is not null && gap >= 0 && Gaps[gap].Period.Until is null;
            gap--
        )
        {
            Gaps[gap] = (Gaps[gap].At, Gaps[gap].Period with { Until = written.Until });
        }
    }

    private void OpenGap(long position)
    {
        if (!_isInGap)
        {
            Gaps.Add((position, new(Reached, null)));
            _isInGap = true;
        }
    }
}
