using System.Buffers.Binary;
using Holdfast.Engines.Embedded.Files;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>The whole records of a manifest, or of a write-ahead log of format 4 or older. <see cref="WalVerifier"/> has the layout.</summary>
internal sealed class SalvagedLog
{
    // The types of the fragments of a record
    private const byte Full = 1;
    private const byte First = 2;
    private const byte Last = 4;

    private readonly byte[] _log;

    public SalvagedLog(string path)
    {
        _log = DamagedFile.Read(path);
        using MemoryStream stream = new(_log);
        Check = WalVerifier.Check(stream);
    }

    public LogCheck Check { get; }

    public IEnumerable<byte[]> ReadRecords()
    {
        List<byte>? record = null;
        for (int at = 0; at + WalVerifier.HeaderBytes <= _log.Length; )
        {
            int room = Math.Min(WalVerifier.BlockBytes - (at % WalVerifier.BlockBytes), _log.Length - at);
            (int length, byte type) = (
                WalVerifier.HeaderBytes + BinaryPrimitives.ReadUInt16LittleEndian(_log.AsSpan(at + 4)),
                _log[at + 6]
            );
            if (type is < Full or > Last || length > room || !WalVerifier.IsWhole(_log.AsSpan(at, length)))
            {
                record = room < WalVerifier.HeaderBytes ? record : null; // the padding of a block interrupts no record
                at++;
                continue;
            }

            record = type is Full or First ? [] : record;
            record?.AddRange(_log.AsSpan((at + WalVerifier.HeaderBytes)..(at + length)));
            at += length;
            if (type is Full or Last && record is not null)
            {
                yield return [.. record];
                record = null;
            }
        }
    }

    /// <summary>Each record of a write-ahead log has the first sequence number (8 bytes), a count (4), and the rows.</summary>
    public List<Row> ReadRows()
    {
        List<Row> rows = [];
        foreach (byte[] batch in ReadRecords())
        {
            ByteReader reader = new(batch.AsSpan(sizeof(long) + sizeof(int)));
            for (long sequence = BinaryPrimitives.ReadInt64LittleEndian(batch); !reader.Rest.IsEmpty; sequence++)
            {
                RowKind kind = (RowKind)reader.Varint();
                rows.Add(
                    new(reader.Counted().ToArray(), sequence, kind, kind == RowKind.Delete ? default : reader.Counted().ToArray())
                );
            }
        }

        return rows;
    }
}
