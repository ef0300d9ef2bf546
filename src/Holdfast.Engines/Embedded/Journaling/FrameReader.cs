using System.Buffers.Binary;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>Reads the frames that a <see cref="JournalCheck"/> has found whole.</summary>
internal sealed class FrameReader(Stream file)
{
    /// <summary>Publishes the records of all frames before a position.</summary>
    public void ReadInto(Generation generation, long end)
    {
        List<JournalRecord> records = [];
        Span<byte> frameHeader = stackalloc byte[FrameWriter.HeaderBytes];
        Span<byte> header = stackalloc byte[JournalRecord.HeaderBytes];
        for (long at = Sector.PageBytes; at < end; at = Sector.RoundUpToPage(file.Position))
        {
            file.Position = at;
            Read(frameHeader);
            for (long left = BinaryPrimitives.ReadInt64LittleEndian(frameHeader); left > 0; left -= records[^1].Bytes.Length)
            {
                Read(header);
                JournalRecord record = generation.Allocate(JournalRecord.SizeOf(header));
                header.CopyTo(record.Bytes);
                Read(record.Bytes[header.Length..]);
                records.Add(record);
            }
        }

        generation.Publish(records);
    }

    private void Read(Span<byte> payload)
    {
        while (!payload.IsEmpty)
        {
            file.Position += file.Position % Sector.Bytes == 0 ? Sector.PayloadAt : 0;
            int part = Math.Min(payload.Length, Sector.Bytes - (int)(file.Position % Sector.Bytes));
            file.ReadExactly(payload[..part]);
            payload = payload[part..];
        }
    }
}
