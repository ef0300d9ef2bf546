using Holdfast.Storage.Systems;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>Frees the space of the table files that RocksDB has deleted, a mebibyte at a time.</summary>
/// <remarks>
/// A compaction deletes hundreds of megabytes at once. With the mount option <c>discard</c>, the disk then erases the freed space.
/// Each sync of the journal waits until the erasing ends. So this class keeps the table files open. A deleted one then keeps its
/// space, and has no name by which anything could still reach it. If the process dies, the kernel frees the rest.
/// </remarks>
/// <param name="spareBytes">Returns the free space above <c>min_free_bytes</c>. The deleted files may take half as much.</param>
internal sealed class SpentTables(string folder, Func<long> spareBytes) : IDisposable
{
    /// <summary>If compactions delete faster than this class frees, the oldest files go at once.</summary>
    private const long MaxSpentBytes = 1024 * 1024 * 1024;

    /// <summary>With less spare room, this class holds no file. So RocksDB's deletes free their space at once.</summary>
    public const long MinSpareBytes = 512 * 1024 * 1024;

    public const int StepBytes = 1024 * 1024;

    /// <summary>Gives about the rate of <see cref="RocksDb.CompactionPace"/>.</summary>
    private static readonly TimeSpan s_step = TimeSpan.FromMilliseconds(15);

    private static readonly TimeSpan s_lookInterval = TimeSpan.FromSeconds(1);

    /// <summary>Only the newest files are held, because compactions rewrite them most often.</summary>
    private readonly int _maxHeld = Math.Min(256, (Platform.Current.ReadOpenFileLimit() ?? 0) / 16);

    private readonly Dictionary<string, SafeFileHandle> _held = [];
    private readonly List<SafeFileHandle> _spent = [];
    private readonly ManualResetEventSlim _stop = new(initialState: false, spinCount: 0);
    private Thread? _thread;

    /// <summary>The space that is still to be freed. Not for other threads while the thread runs.</summary>
    public long SpentBytes => _spent.Sum(RandomAccess.GetLength);

    public void Start()
    {
        if (Platform.Current.CanCountNames)
        {
            _thread = new Thread(Run) { IsBackground = true, Name = "holdfast spent" };
            _thread.Start();
        }
    }

    /// <summary>Opens the new table files, and finds out which of the open ones are deleted.</summary>
    public void Look()
    {
        var spare = spareBytes();
        var hasRoom = spare >= MinSpareBytes;
        var paths = hasRoom ? Directory.GetFiles(folder, "*.sst") : [];
        Array.Sort(paths, StringComparer.Ordinal);
        HashSet<string> newest = [.. paths.TakeLast(_maxHeld)];
        foreach (var (path, file) in _held.Where(held => !newest.Contains(held.Key)).ToList())
        {
            // A backup has its own names for these files, and must find them whole.
            _held.Remove(path);
            if (Platform.Current.CountNames(file) == 0 && !File.Exists(path))
            {
                _spent.Add(file);
            }
            else
            {
                file.Dispose();
            }
        }

        while (_spent.Count > 0 && (!hasRoom || SpentBytes > Math.Min(MaxSpentBytes, spare / 2)))
        {
            DropOldest();
        }

        foreach (var path in newest.Where(path => !_held.ContainsKey(path)))
        {
            // A file system that counts no names could not tell a deleted file from one that a backup still needs.
            var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            if (Platform.Current.CountNames(file) > 0)
            {
                _held[path] = file;
            }
            else
            {
                file.Dispose();
            }
        }
    }

    /// <summary>Frees one step. Without the sync, the file system would collect the steps, and discard them together.</summary>
    public void Shrink()
    {
        if (_spent is [var file, ..])
        {
            var left = Math.Max(0, RandomAccess.GetLength(file) - StepBytes);
            RandomAccess.SetLength(file, left);
            RandomAccess.FlushToDisk(file);
            if (left == 0)
            {
                DropOldest();
            }
        }
    }

    public void Dispose()
    {
        _stop.Set();
        _thread?.Join();
        _stop.Dispose();
        DropAll();
    }

    private void Run()
    {
        for (var waited = s_lookInterval; ; )
        {
            try
            {
                if (waited >= s_lookInterval)
                {
                    waited = TimeSpan.Zero;
                    Look();
                }

                Shrink();
            }
            catch (FileNotFoundException)
            {
                // RocksDB has just deleted a file that was not held yet.
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                DropAll(); // the store itself reports a disk that fails
            }

            var pause = _spent.Count > 0 ? s_step : s_lookInterval;
            waited += pause;
            if (_stop.Wait(pause))
            {
                return;
            }
        }
    }

    private void DropOldest()
    {
        _spent[0].Dispose();
        _spent.RemoveAt(0);
    }

    private void DropAll()
    {
        foreach (var file in _held.Values.Concat(_spent))
        {
            file.Dispose();
        }

        _held.Clear();
        _spent.Clear();
    }
}
