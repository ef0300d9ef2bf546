using System.Text;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Logouts;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>Examines a closed store, and makes a new one of all that can be read.</summary>
/// <remarks>
/// The repair finds the keys in the files itself, because RocksDB's iterators end at a damaged block. RocksDB then reads each key. Where
/// it cannot, as without a file's footer or index, the readable row with the highest sequence number counts. Each dropped block could
/// hold logouts, so the repair also applies the <see cref="LogoutList"/>. <c>TableRepairTests</c> and <c>LeveledRepairTests</c> fail if a new RocksDB changes its formats. Each failure is a
/// <see cref="StoreOpenException"/>, or one of the <see cref="DiskErrors"/>.
/// </remarks>
internal sealed class StoreRepair : IDisposable
{
    private const int BatchBytes = 1024 * 1024;

    private readonly DataDirectory _folder;
    private readonly RepairSwap _swap;
    private SalvagedDatabase? _database;
    private SalvagedJournal? _journal;
    private List<Damage> _findings = [];
    private RepairedLogouts? _logouts;
    private Reach _reach;

    /// <summary>Locks the folder.</summary>
    public StoreRepair(string path)
    {
        _folder = DataDirectory.LockForRepair(path);
        _swap = new(_folder.Path);
    }

    /// <summary>With <see cref="RecoveryChoice.EndSessions"/>, the repair removes all sessions.</summary>
    public RecoveryChoice Choice { get; init; }

    /// <summary>The number of rescued entries that the repair has removed again, for a logout or for the <see cref="Choice"/>.</summary>
    public long Removed { get; private set; }

    private List<Generation> Generations => _journal?.Generations ?? [];

    /// <summary>Reads every file, and changes none. Returns no finding for a whole store.</summary>
    public List<Damage> Examine(CancellationToken cancellationToken)
    {
        if (_swap.IsCommitted)
        {
            return [new(_folder.Path, "a repair was interrupted while it put the repaired files in place")];
        }

        string journal = Path.Combine(_folder.Path, DataDirectory.JournalName);
        int? format = _folder.Format.Parse(Encoding.UTF8.GetString(DamagedFile.Read(_folder.Format.Path)));
        if (format < FormatFile.Encrypted)
        {
            throw new StoreOpenException(
                $"{_folder.Path}: a store of version 0.1 cannot be repaired. Restore a backup into an empty folder."
            );
        }

        _journal = (format is { } known ? FormatFile.HasJournal(known) : AtomicFile.IsThere(journal)) ? new(journal) : null;
        _database = new(_folder.Database, _journal?.SurelyMerged, cancellationToken);
        _journal?.Read(_database);
        List<Damage> findings = format is null ? [new(_folder.Format.Path, "the file is missing or damaged")] : [];
        if (_journal is null && format is null && _database.Merged >= 0)
        {
            findings.Add(new(journal, "the journal is missing", new(_database.WrittenUpTo, null)));
        }

        _findings = [.. findings, .. _database.Findings, .. _journal?.Findings ?? []];
        ListFiles? list = ListFiles.Of(_folder.Path);
        _reach = list is null ? Reach.Unknown : ListMark.FindReach(list);
        _logouts = _findings.Exists(damage => damage.Loss is not null)
            ? new(list?.Read(from: 0) ?? [], firstLostGeneration: _database.HasLoss ? 0 : _database.Merged + 1)
            : null;
        return _findings;
    }

    /// <summary>Follows <see cref="Examine"/>. Returns why the repair may undo logouts, or null if it undoes none.</summary>
    public string? FindDoubt(DateTimeOffset now)
    {
        if (_logouts is null)
        {
            return null;
        }

        if (_reach == Reach.Unknown)
        {
            return "the store has no complete list of its logouts";
        }

        if (_reach == Reach.ActiveGeneration && _findings.Except(_database!.Findings).Any(damage => damage.Loss is not null))
        {
            return "the machine has stopped before the list of logouts was on the disk, and the journal is damaged";
        }

        long nowMs = now.ToUnixTimeMilliseconds();
        return
            _findings.Exists(_logouts.MayLack)
            && (
                _database!.ReadEntries().Any(row => _logouts.IsOlderThanList(row.Key.Span, row.Value.Span, nowMs))
                || Generations.Exists(generation => _logouts.HasOlderThanList(generation, nowMs))
            )
            ? "the store has sessions that are older than the complete part of its list of logouts"
            : null;
    }

    /// <summary>Follows <see cref="Examine"/>. Returns the folder that keeps the old files.</summary>
    public string Apply(DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (!_swap.IsCommitted)
        {
            Prepare(cancellationToken);
        }

        return _swap.Finish(now);
    }

    /// <summary>Makes and commits the new store beside the old one.</summary>
    public void Prepare(CancellationToken cancellationToken)
    {
        try
        {
            string target = _swap.Begin();
            long bytes = _database!.Bytes + Generations.Sum(generation => generation.CostBytes);
            long withIndexes = bytes + (bytes / 20);
            if (DiskSpace.FindShortage(withIndexes, DiskSpace.FreeBytes(target), 0) is { } shortage)
            {
                throw new StoreOpenException(
                    $"{_folder.Path}: no room for the repaired copy: {shortage}. Nothing was changed. "
                        + "Make room, or copy the folder to a larger disk and repair it there."
                );
            }

            Write(target, cancellationToken);
            _database.Dispose(); // Windows cannot move open files
            if (_reach == Reach.ActiveGeneration)
            {
                ListMark.Remove(ListFiles.FolderIn(_folder.Path)); // the next start cannot complete the list from the new journal
            }

            _swap.Commit();
        }
        finally
        {
            _swap.Discard();
        }
    }

    public void Dispose()
    {
        _database?.Dispose();
        _journal?.Dispose();
        _folder.Dispose();
    }

    /// <summary>Entries that look expired are kept, because the clock may be ahead.</summary>
    private void Write(string target, CancellationToken cancellationToken)
    {
        string tables = Path.Combine(target, DataDirectory.DatabaseName);
        AtomicFile.MakePrivateFolder(tables);
        using RocksDatabase database = RocksDatabase.Open(tables, certainMs: () => 0, create: true);
        OwnerRepair owners = new(Generations);
        CopyEntries(database, owners, cancellationToken);
        foreach (Generation generation in Generations)
        {
            Merge.Run(generation, database);
        }

        if (_logouts is not null || Choice == RecoveryChoice.EndSessions)
        {
            Removed = SessionRemoval.RemoveWhere(database, IsEnded, cancellationToken);
        }

        if (_logouts is not null)
        {
            ForgetIndexOfUsers(database);
        }

        owners.Apply(database, cancellationToken);
        using Journal journal = Journal.Empty(
            new(Path.Combine(target, DataDirectory.JournalName)),
            RocksDatabaseSettings.GenerationBytes(target)
        );
        journal.Restart(database);
        new FormatFile(target).Write(FormatFile.Newest);
    }

    /// <summary>A rescued session may have lost its row. Without the head of the index, each session enters again at its next use.</summary>
    private static void ForgetIndexOfUsers(RocksDatabase database)
    {
        using WriteBatch batch = new();
        batch.Delete(new EntryKey(RecordFamilies.UserIndexHead.Key.Utf8.Span, new byte[EntryKey.DigestBytes]).Stored);
        database.Write(batch);
    }

    private bool IsEnded(ReadOnlySpan<byte> key, ReadOnlySpan<byte> entry) =>
        (Choice == RecoveryChoice.EndSessions && SessionRemoval.MayBeSession(entry)) || _logouts?.IsEnded(key, entry) is true;

    private void CopyEntries(RocksDatabase database, OwnerRepair owners, CancellationToken cancellationToken)
    {
        using WriteBatch batch = new();
        long bytes = 0;
        foreach (Row row in _database!.ReadEntries())
        {
            cancellationToken.ThrowIfCancellationRequested();
            batch.Put(row.Key.Span, row.Value.Span);
            owners.Note(row);
            if ((bytes += row.Value.Length) > BatchBytes)
            {
                database.Write(batch);
                batch.Clear();
                bytes = 0;
            }
        }

        database.Write(batch);
        if (_folder.Format.Current < FormatFile.WithJournal)
        {
            OwnEntries.MoveLastBackup(database);
        }
    }
}
