using System.Buffers.Binary;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>Takes whole pages of a file.</summary>
internal delegate void PageSink(ReadOnlySpan<byte> pages, long position);

/// <summary>
/// Lays a frame out in sectors. A frame has the records of one commit, after their size in eight bytes. Zeros fill its last page. Not
/// thread-safe.
/// </summary>
internal sealed class FrameWriter(long generation, PageSink write)
{
    public const int HeaderBytes = sizeof(long);

    private const int BufferBytes = 1024 * 1024;

    private readonly Memory<byte> _buffer = AlignedPages.Allocate(BufferBytes);
    private int _used;
    private long _position;
    private long _syncedEnd;

    /// <summary>The size of a frame in its file.</summary>
    public static long BytesFor(List<JournalRecord> records) =>
        Sector.RoundUpToPage(Sector.BytesFor(HeaderBytes + SizeOf(records)));

    /// <inheritdoc cref="Sector.Stamp" path="/param"/>
    public void Write(List<JournalRecord> records, long position, long syncedEnd)
    {
        (_used, _position, _syncedEnd) = (0, position, syncedEnd);
        Span<byte> header = stackalloc byte[HeaderBytes];
        BinaryPrimitives.WriteInt64LittleEndian(header, SizeOf(records));
        Add(header);
        foreach (JournalRecord record in records)
        {
            Add(record.Bytes);
        }

        Flush();
    }

    private static long SizeOf(List<JournalRecord> records)
    {
        long bytes = 0;
        foreach (JournalRecord record in records)
        {
            bytes += record.Bytes.Length;
        }

        return bytes;
    }

    private void Add(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (_used == BufferBytes)
            {
                Flush();
            }

            _used += _used % Sector.Bytes == 0 ? Sector.PayloadAt : 0;
            int part = Math.Min(bytes.Length, Sector.Bytes - (_used % Sector.Bytes));
            bytes[..part].CopyTo(_buffer.Span[_used..]);
            bytes = bytes[part..];
            _used += part;
        }
    }

    private void Flush()
    {
        Span<byte> pages = _buffer.Span[..(int)Sector.RoundUpToPage(_used)];
        pages[_used..].Clear();
        for (int at = 0; at < _used; at += Sector.Bytes)
        {
            Sector.Stamp(pages.Slice(at, Sector.Bytes), _position + at, generation, _syncedEnd);
        }

        write(pages, _position);
        (_used, _position) = (0, _position + pages.Length);
    }
}
