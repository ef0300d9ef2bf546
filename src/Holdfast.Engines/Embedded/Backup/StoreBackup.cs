using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Engines.Embedded.Commit;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Logouts;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Engines.Features;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Backup;

/// <summary>
/// Copies the running store as of one moment. RocksDB first takes the journal, and links its files into a folder beside the data,
/// which is fast and needs almost no space. The files are then copied to the backup folder, if there is room for them.
/// </summary>
/// <remarks>
/// The links alone would be no backup: they share their bytes with the store, so damage to one is damage to both.
/// </remarks>
internal static class StoreBackup
{
    private const string StagingName = "backup-in-progress";

    /// <param name="endGeneration">Ends the active generation of the journal.</param>
    /// <param name="minFreeBytes">Bytes that must stay free on the disk of the data folder.</param>
    /// <param name="directory">The folder for the backup: absent or empty.</param>
    /// <param name="progress">Gets the number of bytes copied.</param>
    /// <param name="cancellationToken">Stops the backup and removes the copied files.</param>
    internal static async Task WriteAsync(
        Func<Task> endGeneration, CurrentDatabase current, DataDirectory store, long minFreeBytes, DateTimeOffset now, string directory,
        Action<CopyProgress> progress, CancellationToken cancellationToken)
    {
        string storeFolder = store.Path;
        Platform system = Platform.Current;
        if (system.IsWithin(system.RealPath(DiskSpace.NearestExisting(directory)), system.RealPath(storeFolder)))
        {
            throw new IOException($"{directory}: lies in the data folder {storeFolder}; a backup needs a folder outside it.");
        }

        if (!DataDirectory.IsAbsentOrEmpty(directory))
        {
            throw new IOException($"{directory}: holds something already; a backup needs an absent or empty folder.");
        }

        RemoveLeftovers(storeFolder);

        // If there is no space for the file of the merge, later writes fail too.
        if (DiskSpace.FindShortage(store.Journal.UnmergedBytes, DiskSpace.FreeBytes(storeFolder), 0) is { } shortage)
        {
            throw new IOException($"{storeFolder}: no room to begin a backup: {shortage}.");
        }

        ListPosition position = new(store.Logouts.Files.Id, store.Logouts.End); // before the copy, so that no logout falls between the two
        await endGeneration();
        string staging = FreeStagingPath(storeFolder);
        try
        {
            Link(current, store.Journal, staging);
            BackupTime.Write(staging, now);
            position.Write(staging);
            FileInfo[] files =
                [.. new DirectoryInfo(staging).EnumerateFiles().OrderBy(file => file.Name, StringComparer.Ordinal)];
            RefuseWithoutRoom(files.Sum(file => file.Length), storeFolder, minFreeBytes, directory);
            await CopyAsync(files, directory, progress, cancellationToken);
        }
        finally
        {
            RemoveLeftovers(storeFolder);
        }
    }

    /// <summary>Makes a store from a backup, and undoes the later logouts. Locks the target folder, which must be absent or empty, and verifies every file.</summary>
    /// <param name="directory">The backup.</param>
    /// <param name="options">Contains the path of the new store.</param>
    /// <param name="cancellationToken">Stops the restore. The folder is then not a store and must be emptied.</param>
    /// <param name="progress">Gets the number of bytes copied.</param>
    /// <param name="logouts">Null to apply none.</param>
    /// <returns>What the operator must know about the logouts.</returns>
    /// <exception cref="IOException">The backup is unfinished or damaged, or does not fit, or the target holds something.</exception>
    /// <exception cref="StoreOpenException">Another process holds the target.</exception>
    public static async Task<List<string>> RestoreAsync(
        string directory, EmbeddedStoreOptions options, CancellationToken cancellationToken, Action<CopyProgress>? progress = null,
        RestoredLogouts? logouts = null)
    {
        RefuseSeries(directory);
        BackupManifest manifest = BackupManifest.Read(directory);
        string target = Path.GetFullPath(options.Path);
        using DataDirectory folder = DataDirectory.Claim(target);
        if (DiskSpace.FindShortage(manifest.BytesTotal, DiskSpace.FreeBytes(target), 0) is { } shortage)
        {
            throw new IOException($"{target}: no room for what is to be restored: {shortage}.");
        }

        LogoutsSinceBackup? since = logouts?.Find(directory, manifest.Format, target);
        string database = folder.DatabaseOf(manifest.Format);
        AtomicFile.MakePrivateFolder(database);
        long total = manifest.BytesTotal;
        long done = 0;
        Copied(0);
        foreach ((string name, (long length, string sha256)) in manifest.Files)
        {
            if (await VerifiedCopy.CopyAsync(Path.Combine(directory, name), Path.Combine(database, name), Copied, cancellationToken) != (length, sha256))
            {
                throw new IOException(
                    $"{Path.Combine(directory, name)}: is not what was backed up (length or SHA-256 differ). "
                    + $"{target} is not a store; empty it before the next try.");
            }
        }

        List<string> notes = logouts?.Apply(since!, folder, cancellationToken) ?? [];
        AtomicFile.SyncFolder(database);
        BackupTime.Write(target, BackupTime.Of(directory));
        folder.Format.Write(manifest.Format); // the first start converts an old store
        return notes;

        void Copied(long bytes) => progress?.Invoke(new CopyProgress(done = Math.Min(total, done + bytes), total));
    }

    /// <summary>
    /// Removes the links of a backup. They would keep the disk space of deleted files in use. Also removes the folder in which RocksDB
    /// prepares the checkpoint.
    /// </summary>
    internal static void RemoveLeftovers(string storeFolder)
    {
        foreach (string folder in Directory.GetDirectories(storeFolder, StagingName + "*"))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>A restore loses the later logins, so the operator chooses the backup.</summary>
    private static void RefuseSeries(string directory)
    {
        if (!File.Exists(Path.Combine(directory, BackupManifest.FileName)) && BackupSeries.FindNewestOfEachStore(directory) is [_, ..] newest)
        {
            string which = newest.Count == 1 ? "The newest is" : $"They are of {newest.Count} data folders, and the newest of each are";
            throw new IOException($"{directory}: is a folder of backups, so name one of them. {which} {string.Join(" and ", newest)}");
        }
    }

    /// <summary>On Windows, a deleted link can keep its name for as long as RocksDB has the file open.</summary>
    private static string FreeStagingPath(string storeFolder)
    {
        string path = Path.Combine(storeFolder, StagingName);
        for (int number = 2; Path.Exists(path); number++)
        {
            path = Path.Combine(storeFolder, $"{StagingName}-{number}");
        }

        return path;
    }

    private static void Link(CurrentDatabase current, Journal journal, string staging)
    {
        using RocksDatabase database = current.TryAcquire() ?? throw new IOException("The database is being reopened; try again.");
        try
        {
            journal.MergePrevious(database, then: () => database.Checkpoint(staging));
        }
        catch (RocksDbException error)
        {
            throw new IOException("The checkpoint failed: " + error.SafeMessage, error);
        }
    }

    private static void RefuseWithoutRoom(long total, string storeFolder, long minFreeBytes, string directory)
    {
        string where = DiskSpace.NearestExisting(directory);
        long kept = DiskSpace.IsShared(where, storeFolder) ? minFreeBytes : 0;
        if (DiskSpace.FindShortage(total, DiskSpace.FreeBytes(where), kept) is { } shortage)
        {
            throw new IOException($"{directory}: no room for the backup: {shortage}.");
        }
    }

    private static async Task CopyAsync(
        FileInfo[] files, string directory, Action<CopyProgress> progress, CancellationToken cancellationToken)
    {
        bool made = !Directory.Exists(directory);
        AtomicFile.MakePrivateFolder(directory);

        // Every file is reached through the open folder. Another user may be allowed to replace the folder by a link while the backup
        // runs, and files must not be written or deleted at the link's target.
        using HeldFolder held = Platform.Current.HoldFolder(directory);
        string folder = held.Path;
        List<string> copies = [];
        try
        {
            long total = files.Sum(file => file.Length);
            long done = 0;
            progress(new CopyProgress(0, total));
            BackupManifest manifest = new();
            foreach (FileInfo file in files)
            {
                string copy = Path.Combine(folder, file.Name);
                manifest.Files.Add(file.Name, await VerifiedCopy.CopyAsync(
                    file.FullName, copy, read => progress(new CopyProgress(done += read, total)), cancellationToken));
                copies.Add(copy);
            }

            AtomicFile.SyncFolder(folder);
            manifest.Write(folder);
        }
        catch (Exception error)
        {
            copies.ForEach(File.Delete);
            held.Dispose(); // Windows deletes no open folder
            if (made && Directory.Exists(directory) && !Directory.EnumerateFileSystemEntries(directory).Any())
            {
                Directory.Delete(directory); // unless another program has added files
            }

            if (error is IOException or UnauthorizedAccessException)
            {
                throw new IOException(error.Message.Replace(folder, directory, StringComparison.Ordinal), error);
            }

            throw;
        }
    }
}

/// <summary>
/// The list of a backup's files with their lengths and SHA-256, in the file <c>BACKUP</c>. This file is written last: a folder without it
/// is not a backup. Without the first line and the lengths, <c>sha256sum -c</c> accepts the list.
/// </summary>
internal sealed class BackupManifest
{
    public const string FileName = "BACKUP";

    private const string FirstLine = "holdfast backup, format ";

    public int Format { get; init; } = FormatFile.OfBackups;

    /// <summary>The files by name: length in bytes and SHA-256 in hexadecimal.</summary>
    public SortedDictionary<string, (long Length, string Sha256)> Files { get; } = new(StringComparer.Ordinal);

    public long BytesTotal => Files.Values.Sum(file => file.Length);

    public void Write(string directory)
    {
        StringBuilder text = new();
        text.Append(FirstLine).Append(Format).Append('\n');
        foreach ((string name, (long length, string sha256)) in Files)
        {
            text.Append(CultureInfo.InvariantCulture, $"{sha256} {length} {name}\n");
        }

        AtomicFile.Write(Path.Combine(directory, FileName), Encoding.UTF8.GetBytes(text.ToString()));
    }

    /// <summary>Reads the list of a backup.</summary>
    /// <exception cref="IOException">The folder has no list, or the list is invalid.</exception>
    public static BackupManifest Read(string directory)
    {
        string path = Path.Combine(directory, FileName);
        if (!File.Exists(path))
        {
            throw new IOException($"{directory}: is not a finished backup: it has no file {FileName}.");
        }

        string[] lines = File.ReadAllLines(path);
        int format = lines.Length == 0 ? 0 : Enumerable.Range(1, FormatFile.Newest).FirstOrDefault(known => !FormatFile.HasJournal(known) && lines[0] == FirstLine + known);
        if (format == 0)
        {
            throw new IOException($"{path}: is not the list of a backup that this version can read.");
        }

        BackupManifest manifest = new() { Format = format };
        for (int i = 1; i < lines.Length; i++)
        {
            string[] parts = lines[i].Split(' ', 3);
            if (parts.Length != 3 || parts[0].Length != SHA256.HashSizeInBytes * 2
                || !long.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out long length)
                || parts[2] != Path.GetFileName(parts[2]) || !manifest.Files.TryAdd(parts[2], (length, parts[0])))
            {
                throw new IOException($"{path}:{i + 1}: cannot be read.");
            }
        }

        return manifest;
    }
}

/// <summary>Copies one file and computes its SHA-256.</summary>
internal static class VerifiedCopy
{
    private const int BufferBytes = 1024 * 1024;

    /// <summary>
    /// Copies a file, syncs the copy, and returns the length and SHA-256 of the bytes read. Fails if the target exists. After any other
    /// failure, the incomplete copy is deleted.
    /// </summary>
    public static async Task<(long Length, string Sha256)> CopyAsync(
        string from, string to, Action<long> copied, CancellationToken cancellationToken)
    {
        await using FileStream source = new(from, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, 1, useAsync: true);
        await using FileStream target = AtomicFile.CreatePrivate(to, bufferSize: 1, useAsync: true);
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        byte[] buffer = new byte[BufferBytes];
        try
        {
            while (await source.ReadAsync(buffer, cancellationToken) is var read and > 0)
            {
                hash.AppendData(buffer.AsSpan(0, read));
                await target.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
                copied(read);
            }

            Platform.Current.SyncFile(target);
            return (target.Length, Convert.ToHexStringLower(hash.GetHashAndReset()));
        }
        catch
        {
            await target.DisposeAsync();
            File.Delete(to);
            throw;
        }
    }
}
