using Holdfast.Engines.Embedded.Clock;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Logouts;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Systems;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Engines.Embedded;

/// <summary>
/// The data folder, with all checks that are made before RocksDB opens the files. An open folder is locked against other processes.
/// </summary>
/// <remarks>
/// Layout: <c>LOCK</c>, <c>FORMAT</c> (one line, written last when a store is created), <c>CREATING</c> (only during the creation),
/// <c>RESERVE</c> (space for deletes on a full disk), <c>CLOCK</c> (the confirmed time), <c>LISTING</c> (only in some stores),
/// <c>RENEWED</c> (exact expiries), <c>journal/</c>, <c>logouts/</c>, <c>sessions/</c> (RocksDB).
/// In format 1, the database is in <c>db/</c> and its keys and values are readable. A
/// store is never created in a folder with other files than <see cref="SiteFiles"/>.
/// </remarks>
/// <param name="path">The absolute path.</param>
/// <param name="held">The open file <c>LOCK</c>.</param>
/// <param name="bound">The <see cref="StoreBound"/>.</param>
internal sealed class DataDirectory(string path, FileStream held, TimeProvider time, ILogger logger, long bound) : IDisposable
{
    public const string DatabaseName = "sessions";
    public const string JournalName = "journal";

    private const string CreatingName = "CREATING";
    private const string LockName = "LOCK";

    // A folder with only these names counts as empty. lost+found is at the root of a filesystem, and the temporary file is left by an
    // interrupted creation.
    private static readonly string[] Ignored = [LockName, "lost+found", CreatingName + ".tmp"];

    private ListOpening _listOpening = ListOpening.OfNewStore;
    private LogoutList? _logouts;
    private OwnSecret.Locks _locks = new([], []);

    public string Path => path;

    public long Bound => bound;

    /// <summary>Only a folder that was opened has one.</summary>
    public Journal Journal => Opener.Journal!;

    public DatabaseOpener Opener => field ??= new(this, logger);

    /// <summary>Only a folder that was opened has one.</summary>
    public LogoutList Logouts => _logouts!;

    /// <summary>Disk space that is kept for deletes.</summary>
    public DiskReserve Reserve { get; } = new(path, 4 * RocksDatabaseSettings.GenerationBytes(path, bound)); // two merges of the whole journal

    public ExpiryClock Clock { get; } = new(path, time);

    /// <summary>Set when the database was opened for reads alone, because the disk is full and the reserve is used up.</summary>
    public Exception? OutOfSpace { get; private set; }

    public FormatFile Format { get; } = new(path);

    /// <inheritdoc cref="Storage.StoreState.RepairedCollections"/>
    public HashSet<long>? RepairedCollections { get; private set; }

    /// <summary>The bytes of its <see cref="OwnSecret"/>; empty without one.</summary>
    public byte[] Secret { get; private set; } = [];

    public string Database => DatabaseOf(FormatFile.Encrypted);

    private string Creating => System.IO.Path.Combine(Path, CreatingName);

    /// <summary>Checks, locks and opens or creates.</summary>
    /// <param name="history">For <see cref="ExpiryClock.History"/>. A compaction can begin while the database opens.</param>
    /// <param name="createsSecret">Whether a new store gets an <see cref="OwnSecret"/>.</param>
    /// <exception cref="StoreOpenException">The folder cannot be used; nothing in it was changed.</exception>
    public static (DataDirectory Folder, RocksDatabase Database) Open(
        string path, TimeProvider time, ILogger logger, TimeSpan history = default, bool createsSecret = false, long bound = StoreBound.None,
        OwnSecret.Locks? locks = null, SiteFiles? site = null)
    {
        site ??= SiteFiles.Usual;
        string full = System.IO.Path.GetFullPath(path);
        DataDirectory? folder = null;
        RocksDatabase? database = null;
        try
        {
            folder = Lock(full, checkedPath => RefuseForeign(checkedPath, site), time, logger, bound);
            folder.Clock.History = history;
            folder._locks = locks ?? folder._locks;
            folder.Restrict(site);
            database = AtomicFile.IsThere(folder.Format.Path) ? folder.OpenExisting() : folder.Create(createsSecret);
            folder.Secret = OwnSecret.Open(full, folder._locks.All, folder._locks.Best, logger);
            folder.Finish();
            folder.ReadOwnEntries(database);
            folder._logouts = folder._listOpening.Open(folder, time, logger);
            return (folder, database);
        }
        catch (Exception error)
        {
            database?.Dispose();
            folder?.Dispose();
            if (error is not (IOException or UnauthorizedAccessException))
            {
                throw;
            }

            string reason = error.InnerException is { } inner ? $"{error.Message} ({inner.Message})" : error.Message;
            throw new StoreOpenException(
                Sentence($"{full}: cannot be used as the data folder: {reason}", IoErrorAdvice.RemedyFor(reason)), error);
        }
    }

    /// <summary>Creates and locks an absent or empty folder for a restore.</summary>
    /// <exception cref="StoreOpenException">Another process has locked the folder.</exception>
    /// <exception cref="IOException">The folder is not empty.</exception>
    public static DataDirectory Claim(string path) =>
        Lock(System.IO.Path.GetFullPath(path), RefuseFull, TimeProvider.System, NullLogger.Instance);

    /// <summary>Locks a store that may lack any of its files.</summary>
    /// <exception cref="StoreOpenException">The folder is no store, or another process has locked it.</exception>
    public static DataDirectory LockForRepair(string path)
    {
        string full = System.IO.Path.GetFullPath(path);
        bool hadLock = File.Exists(System.IO.Path.Combine(full, LockName));
        DataDirectory folder = Lock(full, RefuseWithoutStore, TimeProvider.System, NullLogger.Instance);
        if (!hadLock)
        {
            Platform.Current.CopyOwner(full, System.IO.Path.Combine(full, LockName));
        }

        return folder;
    }

    /// <summary>True for a folder that does not exist or holds nothing, where a store may be made or restored.</summary>
    public static bool IsAbsentOrEmpty(string path, SiteFiles? site = null) => !File.Exists(path)
        && (!Directory.Exists(path) || !Directory.EnumerateFileSystemEntries(path).Any(entry => !IsIgnored(entry, site ?? SiteFiles.Usual)));

    /// <inheritdoc cref="EmbeddedSessionStore.ChangePasswords"/>
    public void ChangePasswords(IReadOnlyList<string> passwords)
    {
        OwnSecret.Locks next = _locks with { Passwords = passwords };
        if (!next.Best.SequenceEqual(_locks.Best))
        {
            _ = OwnSecret.Open(Path, _locks.All, next.Best, logger);
            _locks = next;
        }
    }

    public string DatabaseOf(int format) => System.IO.Path.Combine(Path, format == 1 ? "db" : DatabaseName);

    public void Dispose()
    {
        Opener.Journal?.Dispose();
        _logouts?.Dispose();
        held.Dispose();
    }

    private RocksDatabase OpenExisting()
    {
        string database = DatabaseOf(Format.Read());
        Clock.Load();
        try
        {
            if (database != Database)
            {
                Convert(database);
            }

            Opener.Load();
            _listOpening = ListOpening.Find(Path, Journal.Recent.Active, time.GetUtcNow().ToUnixTimeMilliseconds());
            return OpenOrReadOnly();
        }
        catch (RocksDbException error)
        {
            throw IoErrorAdvice.RemedyFor(error.Message) is { } remedy
                ? new StoreOpenException(Sentence($"{database}: the database cannot be opened now: {error.SafeMessage}", $"Its data is kept. {remedy}"), error)
                : StoreDamage.Of(database, error.SafeMessage, error);
        }
    }

    /// <summary>
    /// Makes the database of this format from the one of format 1. FORMAT is written when the new database is complete and on disk. After an
    /// interruption, the next start begins again.
    /// </summary>
    private void Convert(string old)
    {
        RocksLogs.Check(old, hasOwnLog: true, logger);
        Remove(Database);
        try
        {
            DatabaseConversion.Run(old, Database, logger);
        }
        catch
        {
            Remove(Database); // it may have filled the disk
            throw;
        }

        Format.Write(FormatFile.Encrypted);
    }

    private static void Remove(string database)
    {
        if (Directory.Exists(database))
        {
            Directory.Delete(database, recursive: true);
        }
    }

    private RocksDatabase OpenOrReadOnly()
    {
        try
        {
            return Opener.OpenForWrites();
        }
        catch (Exception error) when (error.IsNoSpace())
        {
            OutOfSpace = error;
            return Opener.OpenForReads();
        }
    }

    private RocksDatabase Create(bool withSecret)
    {
        Remove(Database); // CREATING stands beside it: nothing was ever acknowledged from it
        AtomicFile.Write(Creating, "a store is being made here\n"u8);
        if (withSecret)
        {
            OwnSecret.Create(Path, _locks.Best);
        }

        Clock.Trust();
        try
        {
            return Opener.Create();
        }
        catch (RocksDbException error)
        {
            throw new StoreOpenException(
                Sentence($"{Database}: no database could be made: {error.SafeMessage}", IoErrorAdvice.RemedyFor(error.Message)), error);
        }
    }

    /// <summary>
    /// Finishes the creation or conversion of a store, also after an interruption. CREATING must be deleted: if FORMAT were lost later, the next start
    /// would delete the data as unfinished.
    /// </summary>
    private void Finish()
    {
        if (!AtomicFile.IsThere(Format.Path))
        {
            Format.Write(FormatFile.Newest);
        }

        if (Directory.Exists(DatabaseOf(1)))
        {
            Remove(DatabaseOf(1));
            AtomicFile.SyncFolder(Path);
            EmbeddedLog.PlainDeleted(logger, DatabaseOf(1));
        }

        if (AtomicFile.IsThere(Creating))
        {
            File.Delete(Creating);
            AtomicFile.SyncFolder(Path);
        }
    }

    private void ReadOwnEntries(RocksDatabase database)
    {
        try
        {
            OwnEntries.ReadOwners(database, (collection, owner) =>
            {
                if (owner.NeedsCheck)
                {
                    (RepairedCollections ??= []).Add(collection);
                }
            });
        }
        catch (RocksDbException error)
        {
            EmbeddedLog.ReadFailed(logger, error.SafeMessage); // the other entries can be served all the same
        }
    }

    /// <summary>Removes the rights of other accounts from the folder and all its files. Earlier versions did not restrict them.</summary>
    private void Restrict(SiteFiles site)
    {
        (int restricted, bool isReadable) = PrivateFiles.RestrictAll(Path, site);
        if (restricted > 0)
        {
            EmbeddedLog.AccessRemoved(logger, restricted, Path);
        }

        if (isReadable)
        {
            throw new StoreOpenException(
                $"{Path}: every account of this machine can read the sessions in it, and the user who runs Holdfast may not change that. "
                + Platform.Current.Hints.CloseFolder(Path));
        }
    }

    /// <summary>Throws if the folder has files and is not a store.</summary>
    private static void RefuseForeign(string path, SiteFiles site)
    {
        if (File.Exists(path))
        {
            throw new StoreOpenException($"{path}: is a file; the data folder must be a folder.");
        }

        if (new RepairSwap(path).IsCommitted)
        {
            throw new StoreOpenException($"{path}: a repair was interrupted. Run 'holdfast repair --yes' again, which completes it.");
        }

        bool ours = AtomicFile.IsThere(System.IO.Path.Combine(path, FormatFile.Name)) || AtomicFile.IsThere(System.IO.Path.Combine(path, CreatingName));
        if (!ours && HasFilesOfStore(path))
        {
            throw new StoreOpenException(
                $"{path}: is not a Holdfast store, or has lost its file {FormatFile.Name}. Nothing was changed. {StoreDamage.Remedy}");
        }

        if (!ours && !IsAbsentOrEmpty(path, site))
        {
            throw new StoreOpenException(Directory.EnumerateFileSystemEntries(path).Any(RedisFiles.IsData)
                ? $"{path}: holds the data of Redis. Nothing was changed. {RedisFiles.Remedy}"
                : $"{path}: holds other files and is not a Holdfast store. Nothing was changed. "
                + "Name an empty or absent folder in storage.embedded.path, or in 'dir' of a redis.conf. In a container, mount a new volume there.");
        }
    }

    private static void RefuseWithoutStore(string path)
    {
        if (!AtomicFile.IsThere(System.IO.Path.Combine(path, FormatFile.Name)) && !HasFilesOfStore(path) && !new RepairSwap(path).IsCommitted)
        {
            throw new StoreOpenException($"{path}: is not a Holdfast store. Name the data folder with --data, or the server's file with --config.");
        }
    }

    private static bool HasFilesOfStore(string path) =>
        AtomicFile.IsThere(System.IO.Path.Combine(path, DatabaseName, "CURRENT"))
        || AtomicFile.IsThere(new JournalFolder(System.IO.Path.Combine(path, JournalName)).FileOf(0));

    private static void RefuseFull(string path)
    {
        if (!IsAbsentOrEmpty(path))
        {
            throw new IOException($"{path}: holds something already; restore needs an absent or empty folder.");
        }
    }

    private static string Sentence(string what, string? remedy) => remedy is null ? what : $"{what.TrimEnd('.')}. {remedy}";

    private static bool IsIgnored(string entry, SiteFiles site) => Ignored.Contains(System.IO.Path.GetFileName(entry)) || site.Contains(entry);

    /// <summary>Creates and locks the folder.</summary>
    /// <param name="check">Throws if the folder cannot be used. Called again after the lock, because another process may have used the folder before.</param>
    private static DataDirectory Lock(string path, Action<string> check, TimeProvider time, ILogger logger, long bound = StoreBound.None)
    {
        check(path);
        AtomicFile.MakePrivateFolder(path);
        string file = System.IO.Path.Combine(path, LockName);
        FileStream? held = null;
        try
        {
            held = Platform.Current.OpenPrivateFile(
                file, new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None });
            check(path);
            return new DataDirectory(path, held, time, logger, bound);
        }
        catch (IOException error) when (held is null && Platform.Current.IsLockedByOther(error))
        {
            throw new StoreOpenException(
                $"{path}: is in use by another process, which holds {file}. One process at a time may open a store.", error);
        }
        catch
        {
            held?.Dispose();
            throw;
        }
    }
}
