using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded;

/// <summary>Opens RocksDB together with the journal: for a new store, at a start, and after a failure. One thread at a time.</summary>
/// <remarks>
/// A <see cref="StoreOpenException"/> means that something is damaged or missing, and that nothing was dropped. After one of the
/// <see cref="DiskErrors"/>, the store cannot be opened now.
/// </remarks>
internal sealed class DatabaseOpener(DataDirectory folder, ILogger logger)
{
    private readonly JournalFolder _files = new(Path.Combine(folder.Path, DataDirectory.JournalName));
    private readonly long _generationBytes = Math.Min(
        RocksDatabaseSettings.GenerationBytes(folder.Path, folder.Bound),
        MemoryBudget.OfProcess.Fit(RocksDatabaseSettings.GenerationMaxBytes)
    );

    /// <summary>Null before <see cref="Create"/> or <see cref="Load"/>.</summary>
    public Journal? Journal { get; private set; }

    /// <summary>No tombstone that the store had at its start expires later. Null if that is unknown, as after a crash.</summary>
    public long? TombstoneEndMs { get; private set; }

    private bool HasOwnLog => !FormatFile.HasJournal(folder.Format.Current);

    public RocksDatabase Create()
    {
        Journal = Journal.Empty(_files, _generationBytes);
        TombstoneEndMs = 0;
        return Prepare(
            RocksDatabase.Open(folder.Database, folder.Clock.DroppableMs, create: true, bound: folder.Bound),
            Journal.Restart
        );
    }

    /// <summary>Checks the files of an existing store, and reads its journal.</summary>
    public void Load()
    {
        Journal = Journal.Empty(_files, _generationBytes);
        Check(mark =>
        {
            Journal = Journal.Read(_files, _generationBytes, mark, logger);
            TombstoneEndMs = _files.FindTombstoneEnd(Journal.Recent.Active.Number);
        });
    }

    /// <summary>Checks the files again, and opens the database for writes.</summary>
    public RocksDatabase Reopen()
    {
        Check(mark =>
        {
            if (mark.Generation < Journal!.Merged)
            {
                throw StoreDamage.Of(folder.Database, $"its table files have lost part {mark.Generation + 1} of the journal");
            }
        });
        return OpenForWrites();
    }

    public RocksDatabase OpenForReads() => RocksDatabase.OpenReadOnly(folder.Database, HasOwnLog);

    /// <summary>Merges the journal and restarts it. On a full disk, this takes the unused space of the journal, and then the reserve.</summary>
    public RocksDatabase OpenForWrites()
    {
        while (true)
        {
            OpenAttempt attempt = new(folder.Database);
            try
            {
                if (folder.Format.Current < FormatFile.Newest)
                {
                    Upgrade();
                }

                // A compaction that meets a damaged block makes RocksDB refuse writes, so none may run before the merge has ended.
                return Prepare(
                    RocksDatabase.Open(
                        folder.Database,
                        folder.Clock.DroppableMs,
                        create: false,
                        compact: false,
                        bound: folder.Bound
                    ),
                    RestartJournal
                );
            }
            catch (Exception error) when (error.IsNoSpace())
            {
                attempt.RemoveLeftovers();
                if (!Journal!.TryShrink() && !folder.Reserve.TryRelease())
                {
                    throw;
                }
            }
        }
    }

    /// <summary>Closes the database if the work fails.</summary>
    private static RocksDatabase Prepare(RocksDatabase database, Action<RocksDatabase> work)
    {
        try
        {
            work(database);
            return database;
        }
        catch
        {
            database.Dispose();
            throw;
        }
    }

    /// <summary>Opens the database only for reads, because opening it for writes deletes the files that its manifest does not know.</summary>
    /// <param name="judge">Is not called for a format without the journal.</param>
    private void Check(Action<MergeMark> judge) => RocksLogs.Check(folder.Database, HasOwnLog, logger, () =>
        {
            if (!HasOwnLog)
            {
                using RocksDatabase database = OpenForReads();
                judge(ReadMark(database));
            }
        });

    /// <summary>A damaged block of a table file must cost only its own entries. Without the mark, the journal says where to begin.</summary>
    private MergeMark ReadMark(RocksDatabase database)
    {
        try
        {
            return MergeMark.Read(database) ?? throw StoreDamage.Of(folder.Database, "its table files belong to no journal");
        }
        catch (RocksDbException error) when (error.ToResult().IsPermanent)
        {
            EmbeddedLog.ReadFailed(logger, error.SafeMessage);
            return new MergeMark(Journal is { Merged: >= 0 } open ? open.Merged : _files.FindSurelyMerged());
        }
    }

    private void RestartJournal(RocksDatabase database)
    {
        Journal!.Restart(database);
        if (folder.Reserve.IsInUse)
        {
            Journal.HoldSpace(DiskSpace.FreeBytes(folder.Path));
        }
        else
        {
            database.ResumeCompactions(); // not while the reserve is in use: they would take the space for deletes
        }
    }

    /// <summary>FORMAT is written last, so an interrupted upgrade leaves a valid store of the old format.</summary>
    private void Upgrade()
    {
        if (HasOwnLog)
        {
            AddJournal();
        }

        folder.Format.Write(FormatFile.Newest);
        EmbeddedLog.FormatUpgraded(logger, folder.Path, FormatFile.Newest);
    }

    /// <summary>Lets RocksDB put its own log into table files, and makes the journal.</summary>
    private void AddJournal()
    {
        using RocksDatabase database = RocksDatabase.Open(
            folder.Database,
            folder.Clock.DroppableMs,
            create: false,
            compact: false,
            hasOwnLog: true
        );
        try
        {
            OwnEntries.MoveLastBackup(database);
        }
        catch (RocksDbException error)
        {
            EmbeddedLog.ReadFailed(logger, error.SafeMessage); // the other entries can be served all the same
        }

        Journal!.Restart(database);
    }
}
