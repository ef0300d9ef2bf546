using Holdfast.Systems;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Embedded.Files;

/// <summary>
/// A file that reserves disk space for deletes. When the store finds no space, the file shrinks. When there is enough space again, the file
/// grows back. Until then, new values are refused. Thread-safe.
/// </summary>
internal sealed class DiskReserve(string folder, long bytes)
{
    public const string FileName = "RESERVE";

    private readonly string _path = Path.Combine(folder, FileName);
    private readonly Lock _lock = new();
    private bool _isLent;
    private long _size = bytes;
    private long _held = LengthOf(Path.Combine(folder, FileName));

    /// <summary>Bytes that the file has yet to take.</summary>
    public long MissingBytes => Math.Max(0, _size - _held);

    /// <summary>True after space was released, until the file has its full size again.</summary>
    public bool IsInUse => MissingBytes > 0 && File.Exists(_path);

    public bool HoldsAny => _held > 0;

    /// <summary>Releases half of the space, because another program may use the released space before RocksDB does.</summary>
    /// <returns>False if there was no space to release.</returns>
    public bool TryRelease()
    {
        lock (_lock)
        {
            _isLent = false; // deletes need the space now
            return TryShrink();
        }
    }

    /// <summary>Releases the first half of the space until <see cref="TakeBack"/>. The second half is always kept for deletes.</summary>
    public void Lend()
    {
        lock (_lock)
        {
            if (_held > _size / 2)
            {
                _isLent = TryShrink();
            }
        }
    }

    /// <summary>Takes the space that was lent, before another program does.</summary>
    public void TakeBack()
    {
        lock (_lock)
        {
            if (_isLent)
            {
                Take();
            }
        }
    }

    /// <summary>Restores the full size of the file, if there is room on the disk.</summary>
    public void Take()
    {
        lock (_lock)
        {
            _isLent = false;
            Grow();
        }
    }

    private bool TryShrink()
    {
        if (!HoldsAny)
        {
            return false;
        }

        _held = _held > _size / 2 ? _size / 2 : 0; // less is no use: the journal takes an eighth of it at once, and a merge needs room too
        try
        {
            using SafeFileHandle file = File.OpenHandle(_path, FileMode.Open, FileAccess.Write);
            RandomAccess.SetLength(file, _held);
            RandomAccess.FlushToDisk(file); // some file systems reuse space only after that
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private void Grow()
    {
        if (MissingBytes == 0)
        {
            return;
        }

        try
        {
            Platform.Current.Allocate(_path, _size);
            _held = LengthOf(_path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _size = _held = LengthOf(_path); // sessions can be served without it
        }
    }

    private static long LengthOf(string path) => new FileInfo(path) is { Exists: true } file ? file.Length : 0;
}
