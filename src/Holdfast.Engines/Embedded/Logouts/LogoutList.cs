using Holdfast.Engines.Embedded.Files;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Logouts;

/// <summary>
/// A second record of the deletes and flushes of clients, apart from the journal. A restore and a repair apply it, so that they undo no
/// logout (docs/internals/design/durability.md).
/// </summary>
/// <remarks>
/// Only one thread at a time may write. No method throws for a failure of the disk, because a logout must not fail for its second record.
/// The list then loses its <see cref="ListMark"/>, and goes on with a <see cref="ListedKind.Gap"/> as soon as it can.
/// </remarks>
/// <param name="mostBytes">Beyond this size, the oldest files are deleted.</param>
internal sealed class LogoutList(ListFiles files, long mostBytes, TimeProvider time, ILogger logger) : IDisposable
{
    /// <summary>A restore leaves this file in the folder whose list it has taken over. The later logouts are then in the new store.</summary>
    public const string ContinuedName = "CONTINUED";

    private FileStream? _file;
    private long _end = files.FindEnd();
    private long _syncedEnd;
    private bool _hasGap;
    private bool _hasWarned;

    public ListFiles Files => files;

    /// <summary>The position behind the last record. Thread-safe.</summary>
    public long End => Volatile.Read(ref _end);

    /// <summary>Notes that logouts are missing. The record is written with the next other one, or with the next mark.</summary>
    public void NoteGap() => _hasGap = true;

    /// <summary>Hands the records to the kernel, and does not wait for the disk.</summary>
    public void Append(IReadOnlyList<ListedLogout> logouts) => Try(() => Write(logouts));

    /// <summary>Puts the list on the disk, and vouches for it. Call this whenever the journal has begun a generation, and at the stop.</summary>
    public void Mark(long generation, bool isStopped = false) =>
        Try(() =>
        {
            Write([]);
            Sync();
            new ListMark(generation, _end, isStopped ? ListMark.Stopped : ListMark.ThisBoot).Write(files.Folder);
            File.Delete(Path.Combine(files.Folder, ContinuedName));
            AtomicFile.SyncFolder(files.Folder);
            _hasWarned = false;
        });

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private void Write(IReadOnlyList<ListedLogout> logouts)
    {
        if (_hasGap)
        {
            logouts = [new(ListedKind.Gap, time.GetUtcNow().ToUnixTimeMilliseconds()), .. logouts];
        }

        _file ??= OpenLastFile();
        for (int done = 0; done < logouts.Count; )
        {
            int count = (int)Math.Min(logouts.Count - done, ListFiles.RecordsPerFile - (_end % ListFiles.RecordsPerFile));
            byte[] bytes = new byte[count * ListedLogout.Bytes];
            for (int index = 0; index < count; index++)
            {
                logouts[done++].Write(bytes.AsSpan(index * ListedLogout.Bytes, ListedLogout.Bytes));
            }

            _file.Position = _end % ListFiles.RecordsPerFile * ListedLogout.Bytes;
            _file.Write(bytes);
            Volatile.Write(ref _end, _end + count);
            if (_end % ListFiles.RecordsPerFile == 0)
            {
                Sync();
                Dispose();
                _file = OpenLastFile();
            }
        }

        _hasGap = false;
    }

    private void Sync()
    {
        if (_syncedEnd < _end)
        {
            Platform.Current.SyncFile(_file!);
            _syncedEnd = _end;
        }
    }

    private FileStream OpenLastFile()
    {
        AtomicFile.MakePrivateFolder(files.Folder);
        long last = _end / ListFiles.RecordsPerFile;
        long firstKept = last - Math.Max(1, (mostBytes / ListFiles.FileBytes) - 1);
        foreach (long number in files.FindNumbers().TakeWhile(number => number < firstKept))
        {
            File.Delete(files.PathOf(number));
        }

        return ListFiles.OpenFile(files.PathOf(last));
    }

    private void Try(Action write)
    {
        if (Attempt(write) is not { } failure)
        {
            return;
        }

        _hasGap = true;
        Dispose();
        _ = Attempt(() => ListMark.Remove(files.Folder));
        if (!_hasWarned)
        {
            _hasWarned = true;
            EmbeddedLog.LogoutsNotListed(logger, files.Folder, failure.Message);
        }
    }

    private static Exception? Attempt(Action write)
    {
        try
        {
            write();
            return null;
        }
        catch (Exception failure) when (failure.IsDiskError() || failure is ArgumentOutOfRangeException) // the limit on a file's size
        {
            return failure;
        }
    }
}
