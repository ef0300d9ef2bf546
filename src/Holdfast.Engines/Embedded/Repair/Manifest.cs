using System.Globalization;
using System.Text;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>What the readable records of RocksDB's manifest say about its files.</summary>
internal sealed class Manifest
{
    private const long SkippableTag = 1 << 13;
    private const long LastField = 1;
    private const long CreationTimeField = 6;

    public Manifest(string database, string[] files)
    {
        string pointer = System.IO.Path.Combine(database, "CURRENT");
        string current = Encoding.UTF8.GetString(DamagedFile.Read(pointer));
        string[] manifests = Array.FindAll(files, file =>
            System.IO.Path.GetFileName(file).StartsWith("MANIFEST-", StringComparison.Ordinal)
        );
        string? named = Array.Find(manifests, file => $"{System.IO.Path.GetFileName(file)}\n" == current);
        Path = named ?? manifests.MaxBy(NumberOf) ?? System.IO.Path.Combine(database, "MANIFEST");
        SalvagedLog log = new(Path);
        foreach (byte[] record in log.ReadRecords())
        {
            Apply(new ByteReader(record));
        }

        IsTorn = log.Check.TornAt is not null;
        Damage = log.Check switch
        {
            _ when manifests.Length == 0 => new(
                Path,
                "the list of the table files is missing, so a missing table file can go unnoticed"
            ),
            _ when named is null => new(pointer, "the file is missing, or names no manifest"),
            { Damage: { } damage, TornAt: null } => new(Path, $"{damage}, so a missing table file can go unnoticed"),
            _ => null,
        };
    }

    private enum Tag
    {
        Comparator = 1,
        FirstLog = 2,
        NextFile = 3,
        LastSequence = 4,
        DeletedFile = 6,
        PreviousLog = 9,
        OldestKeptLog = 10,
        NewFile = 103,
        LastFamily = 203,
    }

    public string Path { get; }

    /// <summary>If there is any, <see cref="Tables"/> can lack files, and can have some that a compaction has replaced.</summary>
    public Damage? Damage { get; }

    /// <summary>True after a power cut. A start drops the last record then.</summary>
    public bool IsTorn { get; }

    /// <summary>The table files by number, with the times of their creation.</summary>
    public Dictionary<long, DateTimeOffset?> Tables { get; } = [];

    /// <summary>By the number of the table file.</summary>
    public Dictionary<long, TableBounds> Bounds { get; } = [];

    /// <summary>The table files that compactions have replaced. A crash can leave them behind.</summary>
    public HashSet<long> Replaced { get; } = [];

    /// <summary>The table files have all of the write-ahead logs before this one.</summary>
    public long FirstLog { get; private set; }

    /// <summary>Returns -1 for a name that RocksDB has not given.</summary>
    public static long NumberOf(string file) =>
        long.TryParse(
            System.IO.Path.GetFileNameWithoutExtension(file).Replace("MANIFEST-", "", StringComparison.Ordinal),
            CultureInfo.InvariantCulture,
            out long number
        )
            ? number
            : -1;

    private void Apply(ByteReader edit)
    {
        while (!edit.Rest.IsEmpty)
        {
            switch ((Tag)edit.Varint())
            {
                case Tag.FirstLog:
                    FirstLog = Math.Max(FirstLog, edit.Varint());
                    break;
                case Tag.NextFile or Tag.LastSequence or Tag.PreviousLog or Tag.OldestKeptLog or Tag.LastFamily:
                    edit.Varint();
                    break;
                case Tag.DeletedFile:
                    edit.Varint(); // the level
                    long number = edit.Varint();
                    Tables.Remove(number);
                    Replaced.Add(number);
                    break;
                case Tag.NewFile:
                    AddTable(ref edit);
                    break;
                case var tag when tag == Tag.Comparator || ((long)tag & SkippableTag) != 0:
                    edit.Counted();
                    break;
                case var tag:
                    throw new IOException(
                        $"{Path}: has the unknown field {tag}. Repair the store with the version that wrote it."
                    );
            }
        }
    }

    private void AddTable(ref ByteReader edit)
    {
        edit.Varint(); // the level
        long number = edit.Varint();
        edit.Varint(); // the size
        Bounds[number] = new(Row.Of((edit.Counted().ToArray(), default)), Row.Of((edit.Counted().ToArray(), default)));
        edit.Varint(); // the first and the last sequence number
        edit.Varint();
        Tables[number] = null;
        Replaced.Remove(number); // it has only moved to another level
        while (edit.Varint() is > LastField and var name)
        {
            ByteReader value = new(edit.Counted());
            if (name == CreationTimeField && value.Varint() is > 0 and var seconds)
            {
                Tables[number] = DateTimeOffset.FromUnixTimeSeconds(seconds);
            }
        }
    }
}
