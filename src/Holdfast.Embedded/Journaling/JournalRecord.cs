using System.Buffers.Binary;
using Holdfast.Embedded.RocksDb;

namespace Holdfast.Embedded.Journaling;

/// <summary>What a <see cref="JournalRecord"/> does. The numbers are stored.</summary>
internal enum RecordKind : byte
{
    Put = 1,
    Delete = 2,

    /// <summary>Deletes all entries in the range of its key.</summary>
    Flush = 3,
}

/// <summary>One change, as the journal stores it and as reads find it.</summary>
/// <param name="bytes">Its kind (1 byte), the lengths of its stored key (1) and of its sealed entry (4), that key, and that entry.</param>
internal sealed class JournalRecord(Memory<byte> bytes)
{
    public const int HeaderBytes = 2 + sizeof(int);

    private volatile JournalRecord? _next;

    public ReadOnlySpan<byte> Bytes => bytes.Span;

    public RecordKind Kind => (RecordKind)Bytes[0];

    public ReadOnlySpan<byte> Key => Bytes.Slice(HeaderBytes, Bytes[1]);

    /// <summary>Empty unless it is a put.</summary>
    public Span<byte> Entry => bytes.Span[(HeaderBytes + Bytes[1])..];

    /// <summary>The number of records before it in its generation.</summary>
    public int Sequence { get; set; }

    /// <summary>The record of the same key that it has replaced in its generation.</summary>
    public JournalRecord? Older { get; set; }

    /// <summary>The last record of the next key in its bucket.</summary>
    public JournalRecord? Next
    {
        get => _next;
        set => _next = value;
    }

    /// <summary>The size of the record that begins with this header.</summary>
    public static int SizeOf(ReadOnlySpan<byte> header) =>
        HeaderBytes + header[1] + BinaryPrimitives.ReadInt32LittleEndian(header[2..]);

    /// <summary>Makes a record in the memory of a generation. The caller fills its entry.</summary>
    public static JournalRecord Create(Generation generation, RecordKind kind, ReadOnlySpan<byte> key, int entryBytes = 0)
    {
        Memory<byte> memory = generation.Allocate(checked(HeaderBytes + key.Length + entryBytes));
        Span<byte> bytes = memory.Span;
        (bytes[0], bytes[1]) = ((byte)kind, (byte)key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[2..], entryBytes);
        key.CopyTo(bytes[HeaderBytes..]);
        return new(memory);
    }

    public static JournalRecord CreateFlush(Generation generation, KeyRange range) =>
        Create(generation, RecordKind.Flush, range.FirstKey());

    /// <summary>The last of this record and the older ones that a reader of so many records sees.</summary>
    public JournalRecord? AsOf(int count)
    {
        JournalRecord? record = this;
        while (record is not null && record.Sequence >= count)
        {
            record = record.Older;
        }

        return record;
    }
}
