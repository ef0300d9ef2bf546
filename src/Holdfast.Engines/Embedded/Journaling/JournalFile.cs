using Holdfast.Storage;
using Holdfast.Storage.Systems;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>The file of the active generation. One thread appends, and any may sync. Its methods throw <see cref="IOException"/>.</summary>
/// <remarks>A sync of blocks that exist takes half as long as one of a growing file, because no metadata changes.</remarks>
internal sealed class JournalFile : IDisposable
{
    private const int InvalidArgument = 22; // EINVAL

    // A small store keeps a small file, and no commit waits long for zeros.
    private const int MinGrowthBytes = 64 * 1024;
    private const int MaxGrowthBytes = 2 * 1024 * 1024;

    private static readonly Memory<byte> s_zeros = AlignedPages.Allocate(512 * 1024);

    private readonly Lock _syncing = new();
    private readonly string _path;
    private readonly long _fullBytes;
    private readonly SafeFileHandle _file;
    private readonly FrameWriter _frames;
    private long _length;
    private long _end = Sector.PageBytes;
    private long _syncedEnd;
    private IOException? _syncFailure;
    private bool _isDirect;
    private bool _canBeDirect = true;

    private JournalFile(string path, long generation, long fullBytes)
    {
        (_path, _fullBytes) = (path, fullBytes);
        _frames = new FrameWriter(generation, Write);
        _file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
    }

    /// <summary>The position behind its last frame.</summary>
    public long End => Volatile.Read(ref _end);

    public bool HasUnsyncedWrites => Volatile.Read(ref _syncedEnd) < End;

    /// <summary>Gives an existing file to a new generation. RocksDB must have what is in it.</summary>
    /// <param name="fullBytes">Whole pages, at which the generation ends. Its last frame may go beyond it.</param>
    public static JournalFile Begin(string path, JournalHeader header, long fullBytes)
    {
        JournalFile file = new(path, header.Generation, fullBytes);
        try
        {
            file.Write(header.ToPage(), position: 0);
            file.Sync();
            file._length = RandomAccess.GetLength(file._file);
            if (file._length > 2 * fullBytes)
            {
                RandomAccess.SetLength(file._file, file._length = fullBytes);
            }

            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Writes one frame. After a failure, the frame may be on the disk, and nothing more may be appended.</summary>
    /// <param name="sync">True to return only when it is on the disk.</param>
    public void Append(List<JournalRecord> records, bool sync)
    {
        long end = _end + FrameWriter.BytesFor(records);
        Invariant.Check(records.Count > 0);
        Invariant.Check(_end % Sector.PageBytes == 0 && end % Sector.PageBytes == 0); // no frame rewrites a page of an earlier one
        Invariant.Check(Volatile.Read(ref _syncedEnd) <= _end);
        SetDirect(sync && !HasUnsyncedWrites); // or the sync would need one write for the earlier frames, and another for this one

        // Zeros must be on the disk before a frame is copied over them, or a sync that runs meanwhile could write half a sector. So a frame
        // without a sync gets none. The journal may have extended the file by itself.
        if (sync && end > _length && end > (_length = RandomAccess.GetLength(_file)))
        {
            FillWithZeros(end);
        }

        _frames.Write(records, _end, Volatile.Read(ref _syncedEnd));
        Volatile.Write(ref _end, end);
        if (sync)
        {
            Sync();
            Invariant.Check(!HasUnsyncedWrites);
        }
    }

    /// <summary>Fails for good after its first failure. Linux drops what it could not write, so a second sync would prove nothing.</summary>
    public void Sync()
    {
        lock (_syncing)
        {
            long end = End;
            if (_syncFailure is not null)
            {
                throw _syncFailure;
            }

            try
            {
                if (_syncedEnd < end)
                {
                    Platform.Current.SyncData(_file, _path);
                    Volatile.Write(ref _syncedEnd, end);
                }
            }
            catch (IOException failure)
            {
                _syncFailure = failure;
                throw;
            }
        }
    }

    public void Dispose()
    {
        lock (_syncing)
        {
            _file.Dispose();
        }
    }

    /// <summary>The page cache only costs time for a frame that is synced at once.</summary>
    private void SetDirect(bool isDirect)
    {
        if (_canBeDirect && _isDirect != isDirect)
        {
            _canBeDirect = Platform.Current.TryBypassCache(_file, isDirect);
            _isDirect = _canBeDirect && isDirect;
        }
    }

    private void FillWithZeros(long from)
    {
        long to = Math.Min(from + Math.Clamp(from, MinGrowthBytes, MaxGrowthBytes), _fullBytes);
        for (long at = from; at < to; at += s_zeros.Length)
        {
            Write(s_zeros.Span[..(int)Math.Min(s_zeros.Length, to - at)], at);
        }

        _length = Math.Max(from, to);
    }

    private void Write(ReadOnlySpan<byte> pages, long position)
    {
        try
        {
            RandomAccess.Write(_file, pages, position);
        }
        catch (IOException error) when (_isDirect && error.HResult == InvalidArgument)
        {
            // The file system has larger blocks than a page.
            SetDirect(false);
            _canBeDirect = false;
            Write(pages, position);
        }
        catch (ArgumentOutOfRangeException limit) // this is how .NET reports the limit on the size of a file
        {
            throw new IOException($"{_path}: File too large", limit);
        }
    }
}
