using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Systems;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Engines.Embedded.Logouts;

/// <summary>Keeps a restore from undoing the logouts since its backup.</summary>
/// <param name="OldData">The store's earlier data folder, if the operator has named it.</param>
/// <param name="Backups"><c>backup.path</c>.</param>
/// <param name="UndoesFlushes">True to bring back the keys of the databases that were flushed since the backup.</param>
internal sealed record RestoredLogouts(
    RecoveryChoice Choice,
    string? OldData,
    string? Backups,
    bool UndoesFlushes,
    TimeProvider Time
)
{
    /// <summary>Changes no file.</summary>
    /// <exception cref="IOException">Logouts are unknown, and the operator has not chosen.</exception>
    public LogoutsSinceBackup Find(string backup, int format, string target)
    {
        if (format < FormatFile.Encrypted && Choice == RecoveryChoice.EndSessions)
        {
            throw new IOException(
                $"{backup}: a backup of version 0.1 has only sessions. To end them, start with an empty data folder."
            );
        }

        var since = LogoutsSinceBackup.Find(backup, target, OldData, Backups);
        return since.Doubt is null || Choice != RecoveryChoice.None
            ? since
            : throw new IOException(
                $"nothing was restored, because that could undo logouts: {since.Doubt}. "
                    + (
                        OldData is null
                            ? "If you still have the old data folder, name it with --old-data. Otherwise choose: "
                            : "Choose: "
                    )
                    + RecoveryText.Choices
            );
    }

    /// <summary>Call this when the files are copied, and before the folder becomes a store. Returns sentences for the operator.</summary>
    public List<string> Apply(LogoutsSinceBackup since, DataDirectory folder, CancellationToken cancellationToken)
    {
        List<ListedLogout> deletes = since.Logouts.FindAll(logout => logout.Kind == ListedKind.Delete);
        List<KeyRange> flushed =
        [
            .. from logout in since.Logouts where logout.Kind == ListedKind.Flush select KeyRange.Of(logout.Key.Span),
        ];
        long ended = Remove(folder.Database, deletes, UndoesFlushes ? [] : flushed, cancellationToken);
        Continue(since, folder.Path);

        string?[] notes =
        [
            since.Longest is { } list
                ? $"Keys that were deleted since the backup stay deleted: {deletes.Count:N0}, as listed in {list.Folder}."
                : null,
            flushed.Count == 0 || UndoesFlushes
                ? null
                : $"These databases were flushed since the backup, and stay empty: {string.Join(", ", flushed.Select(range => range.Database))}. "
                    + "If that was an accident, restore again into an empty folder, with --undo-flushes.",
            Choice == RecoveryChoice.EndSessions ? RecoveryText.DescribeEnded(ended)
            : since.Doubt is { } doubt ? RecoveryText.DescribeKept(doubt)
            : "No logout is undone.",
        ];
        return [.. notes.OfType<string>()];
    }

    /// <summary>Returns the number of entries that <see cref="RecoveryChoice.EndSessions"/> has removed.</summary>
    private long Remove(string tables, List<ListedLogout> deletes, List<KeyRange> flushed, CancellationToken cancellationToken)
    {
        bool endsSessions = Choice == RecoveryChoice.EndSessions;
        if (deletes.Count + flushed.Count == 0 && !endsSessions)
        {
            return 0;
        }

        try
        {
            using var database = RocksDatabase.Open(tables, certainMs: () => 0, create: false, compact: false, hasOwnLog: true);
            using WriteBatch batch = new();
            flushed.ForEach(batch.Delete);
            deletes.ForEach(delete => batch.Delete(delete.Key.Span));
            database.Write(batch);
            long ended = endsSessions
                ? SessionRemoval.RemoveWhere(database, static (_, entry) => SessionRemoval.MayBeSession(entry), cancellationToken)
                : 0;
            database.Flush();
            return ended;
        }
        catch (RocksDbException error)
        {
            throw new IOException(
                $"{tables}: the logouts cannot be applied: {error.SafeMessage}. Empty the data folder before the next try.",
                error
            );
        }
    }

    /// <summary>The new store goes on with the old one's list, so that the other backups can still be restored.</summary>
    private void Continue(LogoutsSinceBackup since, string target)
    {
        if (since.Longest is not { } old)
        {
            return;
        }

        ListFiles files = old with { Folder = ListFiles.FolderIn(target) };
        old.CopyTo(files.Folder);
        using LogoutList list = new(files, long.MaxValue, Time, NullLogger.Instance);
        if (since.Doubt is not null)
        {
            list.NoteGap();
        }

        list.Append(UndoesFlushes ? [new(ListedKind.FlushesUndone, Time.GetUtcNow().ToUnixTimeMilliseconds())] : []);
        list.Mark(generation: 0, isStopped: true);
        if (ListMark.FindReach(old) != Reach.Unknown)
        {
            NoteContinued(old.Folder);
        }
    }

    private static void NoteContinued(string folder)
    {
        try
        {
            string note = Path.Combine(folder, LogoutList.ContinuedName);
            AtomicFile.Write(note, []);
            Platform.Current.CopyOwner(folder, note);
        }
        catch (Exception failure) when (failure.IsDiskError())
        {
            // The old disk may be read-only or failing, and that must not stop the restore.
        }
    }
}
