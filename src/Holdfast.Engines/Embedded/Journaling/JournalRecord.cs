using System.Buffers.Binary;
using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>What a <see cref="JournalRecord"/> does. The numbers are stored.</summary>
internal enum JournalRecordKind : byte
{
    Put = 1,
    Delete = 2,

    /// <summary>Deletes all entries in the range of its key.</summary>
    Flush = 3,

    /// <summary>Has only the first part of its entry. The entry of the key's record before it, in the same generation, is the rest.</summary>
    /// <remarks>Only version 0.4 has written it.</remarks>
    Edit = 4,
}

/// <summary>One change, as the journal stores it and as reads find it.</summary>
/// <remarks>
/// Use a record only while you hold a reference to its generation. Afterwards, <c>RecordArena</c> reuses the record and its
/// bytes.
/// </remarks>
internal sealed class JournalRecord
{
    public const int HeaderBytes = 2 + sizeof(int);

    private volatile JournalRecord? _next;
    private Memory<byte> _bytes;

    /// <summary>Its kind (1 byte), the lengths of its stored key (1) and of its payload (4), that key, and that payload.</summary>
    public Span<byte> Bytes => _bytes.Span;

    public JournalRecordKind Kind => (JournalRecordKind)Bytes[0];

    public ReadOnlySpan<byte> Key => Bytes.Slice(HeaderBytes, Bytes[1]);

    public Span<byte> Payload => Bytes[(HeaderBytes + Bytes[1])..];

    /// <summary>The sealed entry of a published record; empty for a delete or a flush.</summary>
    public ReadOnlySpan<byte> Entry => Kind == JournalRecordKind.Edit ? JoinParts() : Payload;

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

    /// <summary>Makes a record in the memory of a generation. The caller fills its payload.</summary>
    public static JournalRecord Create(
        Generation generation,
        JournalRecordKind kind,
        ReadOnlySpan<byte> key,
        int payloadBytes = 0
    )
    {
        JournalRecord record = generation.Allocate(checked(HeaderBytes + key.Length + payloadBytes));
        Span<byte> bytes = record.Bytes;
        (bytes[0], bytes[1]) = ((byte)kind, (byte)key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[2..], payloadBytes);
        key.CopyTo(bytes[HeaderBytes..]);
        return record;
    }

    public static JournalRecord CreateFlush(Generation generation, KeyRange range) =>
        Create(generation, JournalRecordKind.Flush, range.FirstKey());

    /// <summary>Only for its <see cref="RecordArena"/>, while no reader has it.</summary>
    public void Reset(Memory<byte> bytes) => (_bytes, Older, _next) = (bytes, null, null);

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

    private byte[] JoinParts()
    {
        List<JournalRecord> parts = [this];
        while (parts[^1].Kind == JournalRecordKind.Edit)
        {
            parts.Add(parts[^1].Older!);
        }

        byte[] entry = GC.AllocateUninitializedArray<byte>(parts.Sum(part => part.Payload.Length));
        int at = 0;
        foreach (JournalRecord part in parts)
        {
            part.Payload.CopyTo(entry.AsSpan(at));
            at += part.Payload.Length;
        }

        return entry;
    }
}
