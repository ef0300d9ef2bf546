using Holdfast.Storage.Systems;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Engines.Embedded.Files;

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
    private readonly long _fullSize = bytes;
    private long _size = bytes;
    private long _held = HeldBy(Path.Combine(folder, FileName));
    private long? _length = LengthOf(Path.Combine(folder, FileName));
    private bool _wasRefilled;
    private string? _whyImpossible;

    /// <inheritdoc cref="Platform.Allocate"/>
    public Func<string, long, bool> Allocate { get; init; } = Platform.Current.Allocate;

    /// <summary>Bytes that the file has yet to take.</summary>
    public long MissingBytes => Math.Max(0, _size - _held);

    /// <summary>True after space was released, until the file has its full size again.</summary>
    public bool IsInUse => _length < _size;

    public bool HoldsAny => _held > 0;

    /// <summary>Why a full disk would refuse deletes, with the remedy; null if the file has space to release.</summary>
    public string? FindProblem()
    {
        const string Risk = "Logouts can fail on a full disk";
        const string Remedy = "Keep other programs from filling this disk, for example with a volume or a ZFS reservation for the data folder.";
        if (_whyImpossible is { } reason)
        {
            return $"{Risk}, because no space can be reserved in {_path}: {reason}. {Remedy}";
        }

        if (_wasRefilled && _held < _size / 2)
        {
            return $"{Risk}, because there is no room to fill {_path}. Free some space on its disk.";
        }

        return Platform.Current.SharesBlocks(_path) ? $"{Risk}, because a snapshot or a copy shares the space of {_path}. {Remedy}" : null;
    }

    /// <summary>Takes the space that the file lacks, whether it was released, or lost by a sparse copy or to another program.</summary>
    /// <param name="roomBytes">The most that it may take.</param>
    /// <param name="isShort">True while values are refused. Space that was released then stays free.</param>
    public void Refill(long roomBytes, bool isShort)
    {
        lock (_lock)
        {
            Measure();
            if (_length > _fullSize)
            {
                TryCutTo(_fullSize); // the store has got a bound, or a smaller disk
            }

            if (MissingBytes <= roomBytes && !(isShort && IsInUse))
            {
                Take();
            }

            _wasRefilled = true;
        }
    }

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
    private void Take()
    {
        _isLent = false;
        Grow();
    }

    private bool TryShrink()
    {
        if (!HoldsAny)
        {
            return false;
        }

        return TryCutTo(_held > _size / 2 ? _size / 2 : 0); // less is no use: the journal takes an eighth of it at once, and a merge needs room too
    }

    private bool TryCutTo(long length)
    {
        (_length, _held) = (length, Math.Min(_held, length));
        try
        {
            using SafeFileHandle file = File.OpenHandle(_path, FileMode.Open, FileAccess.Write);
            RandomAccess.SetLength(file, length);
            RandomAccess.FlushToDisk(file); // some file systems reuse space only after that
            Platform.Current.CommitFreedSpace(folder);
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
            // In halves, because btrfs frees an extent only as a whole.
            bool hadRoom = (_held >= _size / 2 || Allocate(_path, _size / 2)) && Allocate(_path, _size);
            Measure();
            if (hadRoom && MissingBytes > 0)
            {
                GiveUp("its file system does not allocate space in advance");
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Measure();
            if (!error.IsNoSpace())
            {
                GiveUp(error.Message.TrimEnd('.'));
            }
        }
    }

    /// <summary>Sessions can be served without a reserve.</summary>
    private void GiveUp(string reason) => (_whyImpossible, _size) = (reason, _held);

    private void Measure() => (_length, _held) = (LengthOf(_path), HeldBy(_path));

    private static long HeldBy(string path) => Math.Min(LengthOf(path) ?? 0, Platform.Current.ReadAllocatedBytes(path) ?? long.MaxValue);

    private static long? LengthOf(string path) => new FileInfo(path) is { Exists: true } file ? file.Length : null;
}
