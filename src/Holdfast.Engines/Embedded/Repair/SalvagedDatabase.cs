using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>All that can be read of RocksDB's files. It changes no file.</summary>
internal sealed class SalvagedDatabase : IDisposable
{
    private readonly List<SalvagedTable> _tables = [];
    private readonly SalvagedFlushes _flushes = new();
    private readonly List<Row> _logged = [];

    /// <summary>Null if RocksDB cannot open the files, or would miss some of their writes.</summary>
    private RocksDatabase? _rocks;
    private long _markSequence = -1;

    /// <param name="surelyMerged">The last generation that the journal expects here. Null for a format without the journal.</param>
    public SalvagedDatabase(string folder, long? surelyMerged, CancellationToken cancellationToken)
    {
        string[] files = AtomicFile.IsThere(folder) ? Directory.GetFiles(folder) : [];
        Manifest manifest = new(folder, files);
        List<string> tables = Numbered(files, ".sst").FindAll(file => !manifest.Replaced.Contains(Manifest.NumberOf(file)));
        ILookup<bool, string> byListed = tables.ToLookup(file => manifest.Tables.ContainsKey(Manifest.NumberOf(file)));
        ReadTables(byListed[true], cancellationToken);
        List<Damage> missing =
        [
            .. manifest
                .Tables.ExceptBy(tables.Select(Manifest.NumberOf), table => table.Key)
                .Select(table => new Damage(
                    Path.Combine(folder, $"{table.Key:D6}.sst"),
                    "the file is missing",
                    new(null, table.Value)
                )),
        ];
        Findings.AddRange(missing);
        Add(manifest.Damage);
        Damage? refusal = manifest.Damage is null && missing is [] ? OpenRocksDb(folder, hasOwnLog: surelyMerged is null) : null;
        Add(Findings.Count == 0 && !manifest.IsTorn ? refusal : null);

        // A file that a whole manifest does not list is the leftover of a crash. But a manifest that has lost its end looks whole.
        bool isBehind = Merged < surelyMerged;
        if (isBehind || HasDamageBeyondTables)
        {
            ReadTables(byListed[false], cancellationToken);
        }

        if (Merged < surelyMerged && !HasLoss)
        {
            Add(
                new(folder, "the table files lack writes that have left the journal", new(Merged < 0 ? null : WrittenUpTo, null))
            );
        }
        else if (isBehind && Findings.Count == 0)
        {
            Add(new(manifest.Path, "it has lost its last records"));
        }

        if (surelyMerged is null)
        {
            ReadLogs(Numbered(files, ".log").FindAll(log => Manifest.NumberOf(log) >= manifest.FirstLog));
        }

        if (isBehind || HasDamageBeyondTables)
        {
            CloseRocksDb();
        }

        _tables.ForEach(table => _flushes.Add(table, manifest.Bounds.GetValueOrDefault(table.Number)));
        if (
            _flushes.LacksBounds
            && ReadNewestRows().Count(row => row.Kind == RowKind.Put && _flushes.Deletes(row) is null) is > 0 and var unsure
        )
        {
            Add(
                new(
                    manifest.Path,
                    $"only this file could tell whether {unsure} entries were written before or after a flush. The repair keeps "
                        + "them, which can undo a part of that flush",
                    default(Period)
                )
            );
        }
    }

    public List<Damage> Findings { get; } = [];

    public bool HasLoss => Findings.Exists(damage => damage.Loss is not null);

    /// <summary>The generation of the newest <see cref="MergeMark"/> that can be read; -1 without one.</summary>
    public long Merged { get; private set; } = -1;

    /// <summary>A time before all writes that are newer than these files; null if no entry tells one.</summary>
    public DateTimeOffset? WrittenUpTo { get; private set; }

    /// <summary>The most that <see cref="ReadEntries"/> returns.</summary>
    public long Bytes => _tables.Sum(table => table.Bytes) + _logged.Sum(row => (long)row.Key.Length + row.Value.Length);

    private bool HasDamageBeyondTables => Findings.Count > _tables.Count(table => table.Damage is not null);

    /// <summary>The newest row of each key that is neither deleted nor flushed, in the order of the keys.</summary>
    public IEnumerable<Row> ReadEntries() => ReadNewestRows().Select(Resolve).OfType<Row>();

    public void Dispose() => CloseRocksDb();

    private void CloseRocksDb()
    {
        _rocks?.Dispose();
        _rocks = null;
    }

    /// <summary>RocksDB decides for each key that it can still read. Returns null for a key without a value.</summary>
    private Row? Resolve(Row newest)
    {
        try
        {
            if (_rocks is not null)
            {
                using PinnedEntry entry = _rocks.GetStored(newest.Key.Span, snapshot: null);
                return entry.Bytes.IsEmpty ? null : newest with { Kind = RowKind.Put, Value = entry.Bytes.ToArray() };
            }
        }
        catch (RocksDbException)
        {
            // The findings name the damaged file.
        }

        return newest.Kind == RowKind.Put && _flushes.Deletes(newest) is not true ? newest : null;
    }

    private IEnumerable<Row> ReadNewestRows()
    {
        List<IEnumerator<Row>> sources =
        [
            .. _tables.Select(table => table.ReadRows().GetEnumerator()),
            _logged.Order(Row.Order).GetEnumerator(),
        ];
        try
        {
            PriorityQueue<IEnumerator<Row>, Row> heads = new(
                sources.Where(source => source.MoveNext()).Select(source => (source, source.Current)),
                Row.Order
            );
            for (
                ReadOnlyMemory<byte> last = default;
                heads.TryDequeue(out IEnumerator<Row>? source, out Row? row);
                last = row.Key
            )
            {
                if (!row.Key.Span.SequenceEqual(last.Span))
                {
                    yield return row;
                }

                if (source.MoveNext())
                {
                    heads.Enqueue(source, source.Current);
                }
            }
        }
        finally
        {
            sources.ForEach(source => source.Dispose());
        }
    }

    private static List<string> Numbered(string[] files, string extension) =>
        [.. files.Where(file => Path.GetExtension(file) == extension && Manifest.NumberOf(file) >= 0).OrderBy(Manifest.NumberOf)];

    /// <summary>Returns RocksDB's refusal, because a repair must not call a database whole that a start refuses.</summary>
    private Damage? OpenRocksDb(string folder, bool hasOwnLog)
    {
        try
        {
            _rocks = RocksDatabase.OpenReadOnly(folder, hasOwnLog);
            return null;
        }
        catch (RocksDbException error) when (Findings.Count > 0 || IoErrorAdvice.RemedyFor(error.Message) is null)
        {
            return new(folder, $"RocksDB refuses it: {error.SafeMessage.TrimEnd('.')}", default(Period));
        }
    }

    private void ReadTables(IEnumerable<string> files, CancellationToken cancellationToken)
    {
        foreach (string file in files)
        {
            cancellationToken.ThrowIfCancellationRequested();
            DateTimeOffset made = File.GetLastWriteTimeUtc(file);
            _tables.Add(new(file, row => Note(row, made)));
            Add(_tables[^1].Damage);
        }
    }

    private void ReadLogs(List<string> files)
    {
        Damage? torn = null;
        foreach (string file in files)
        {
            (SalvagedLog log, DateTimeOffset made) = (new(file), File.GetLastWriteTimeUtc(file));
            Damage? damage = log.Check.Damage is { } what ? new(file, what, new(WrittenUpTo, made)) : null;
            List<Row> rows = log.ReadRows();
            Add(rows.Count > 0 ? torn : null); // a power cut tears only the last log
            Add(log.Check.TornAt is null ? damage : null);
            torn = log.Check.TornAt is null ? null : damage;
            rows.ForEach(row => Note(row, made));
            rows.FindAll(row => row.Kind == RowKind.DeleteRange).ForEach(_flushes.Add);
            _logged.AddRange(rows.Where(row => row.Kind != RowKind.DeleteRange));
        }
    }

    /// <param name="made">The time of its file. The nonce of an earlier release can look like a TTL, and so give a later time.</param>
    private void Note(Row row, DateTimeOffset made)
    {
        if (row.Kind != RowKind.Put)
        {
            return;
        }

        if (row.Sequence > _markSequence && row.Key.Span.SequenceEqual(OwnEntries.MergeMarkKey.Span))
        {
            (Merged, _markSequence) = (MergeMark.Parse(row.Value.Span).Generation, row.Sequence);
        }
        else if (WriteTime.Of(row.Key.Span, row.Value.Span).From is { } written && written <= made)
        {
            WrittenUpTo = WriteTime.Later(WrittenUpTo, written);
        }
    }

    private void Add(Damage? damage)
    {
        if (damage is not null)
        {
            Findings.Add(damage);
        }
    }
}
