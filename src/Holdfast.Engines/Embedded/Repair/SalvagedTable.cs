using Microsoft.Win32.SafeHandles;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>The blocks of one table file that pass their checksums. It keeps only their positions in memory.</summary>
internal sealed class SalvagedTable
{
    private readonly List<(int At, int Length)> _blocks = [];
    private readonly string _path;
    private readonly uint? _salt;

    /// <param name="visit">Gets each row, whose memory holds the whole file.</param>
    public SalvagedTable(string path, Action<Row> visit)
    {
        byte[] file = DamagedFile.Read(path);
        TableTail? tail = TableTail.Parse(file);
        (_path, _salt) = (path, tail?.Salt ?? FindSalt(file));
        Number = Manifest.NumberOf(path);
        DateTimeOffset? oldest = null;
        for (int at = 0; at < file.Length; at++)
        {
            if (ParseValid(file.AsMemory(at), at) is not { } block)
            {
                continue;
            }

            if (!block.HasRows)
            {
                IsFromMemory |= block.Pairs.Exists(IsTimeOfMemtable);
                continue;
            }

            List<Row> rows = block.Pairs.ConvertAll(RowOf);
            rows.ForEach(visit);
            if (rows[0].Kind == RowKind.DeleteRange)
            {
                Flushes.AddRange(rows.Select(row => row with { Value = row.Value.ToArray() }));
            }
            else
            {
                BoundsOfRows = new(BoundsOfRows?.First ?? rows[0] with { Value = default }, rows[^1] with { Value = default });
                _blocks.Add((at, block.Length));
                rows.ForEach(row => oldest = WriteTime.Earlier(oldest, WriteTime.Of(row.Key.Span, row.Value.Span).From));
            }

            at += block.Length - 1;
        }

        Period written = new(oldest, File.GetLastWriteTimeUtc(path));
        Damage = tail switch
        {
            null => new(path, $"its end is damaged or cut off, and {Bytes} bytes of entries can be read", written),
            { HasLostFlushes: true } => new(
                path,
                $"its record of FLUSHDB, FLUSHALL or 'sessions end-all' is damaged, and {Bytes} of {tail.Start} bytes of entries can be read",
                written with
                {
                    From = null,
                }
            ),
            _ when Bytes < tail.Start => new(
                path,
                $"{tail.Start - Bytes} of its {tail.Start} bytes of entries are damaged",
                written
            ),
            { IsWhole: false } => new(path, "its index or other metadata is damaged"),
            _ => null,
        };
        Damage = Damage is null ? null : Damage with { MayHaveOlderLogouts = true };
    }

    public Damage? Damage { get; }

    public long Number { get; }

    public List<Row> Flushes { get; } = [];

    /// <summary>Of the readable puts and deletes; null without any.</summary>
    public TableBounds? BoundsOfRows { get; }

    /// <summary>True if the file is known to come from RocksDB's memory, and not from a compaction.</summary>
    public bool IsFromMemory { get; }

    public long Bytes => _blocks.Sum(block => (long)block.Length);

    /// <summary>Reads the puts and deletes again, in <see cref="Row.Order"/>.</summary>
    public IEnumerable<Row> ReadRows()
    {
        using SafeFileHandle file = File.OpenHandle(_path);
        foreach ((int at, int length) in _blocks)
        {
            byte[] bytes = new byte[length];
            TableBlock block = ParseValid(bytes.AsMemory(0, RandomAccess.Read(file, bytes, at)), at)
                ?? throw new IOException(
                    $"{_path}: has changed during the repair. Copy the data folder to another disk, and repair it there."
                );
            foreach (Row row in block.Pairs.Select(RowOf))
            {
                yield return row;
            }
        }
    }

    /// <summary>Without the footer, two blocks that agree on the salt prove it.</summary>
    private static uint? FindSalt(byte[] file)
    {
        HashSet<uint> seen = [];
        for (int at = 0; at < file.Length; at++)
        {
            if (
                TableBlock.Parse(file.AsMemory(at)) is { } block
                && TableBlock.SaltOf(file.AsSpan(at, block.Length), at) is var salt
                && !seen.Add(salt)
            )
            {
                return salt;
            }
        }

        return null;
    }

    /// <summary>A compaction sets this property to 0.</summary>
    private static bool IsTimeOfMemtable((byte[] Name, ReadOnlyMemory<byte> Value) property) =>
        property.Name.AsSpan().SequenceEqual("rocksdb.oldest.key.time"u8) && property.Value.Span is not [0];

    private Row RowOf((byte[] Key, ReadOnlyMemory<byte> Value) pair) => Row.Of(pair) with { File = Number };

    private TableBlock? ParseValid(ReadOnlyMemory<byte> bytes, int position) =>
        TableBlock.Parse(bytes) is { } block && TableBlock.SaltOf(bytes.Span[..block.Length], position) == _salt ? block : null;
}
