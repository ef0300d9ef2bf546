using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>
/// The log of the store. A commit is one frame in the file of the active generation. When that is full, the other file takes over, and
/// RocksDB gets the records in the background (docs/internals/design/durability.md).
/// </summary>
/// <remarks>
/// Only the commit thread may use it, except for the members that are marked as thread-safe. It takes no commit before
/// <see cref="Restart"/>, nor after a failure until the next one. Failures are those of <see cref="DiskErrors"/>.
/// <para>
/// <c>Sector</c>, <c>JournalHeader</c>, <c>FrameWriter</c> and <c>JournalRecord</c> describe the format. All numbers are
/// little-endian. The files keep replaced and deleted entries, encrypted, until they are overwritten or the store starts again.
/// </para>
/// </remarks>
internal sealed class Journal : IDisposable
{
    // While space is short, each file holds this share of a generation, and a generation ends a little before that.
    private const int HeldShare = 4;
    private const int UsedShare = 5;

    private readonly Lock _merging = new();
    private readonly JournalFolder _folder;
    private readonly long _fullBytes;
    private volatile JournalFile? _file;
    private long _merged;

    private Journal(JournalFolder folder, long fullBytes, Generations generations, long merged)
    {
        (_folder, _fullBytes, _merged) = (folder, Sector.RoundUpToPage(fullBytes), merged);
        Recent = new RecentWrites(generations);
    }

    /// <summary>Thread-safe.</summary>
    public RecentWrites Recent { get; }

    /// <summary>The last generation that RocksDB has. Thread-safe.</summary>
    public long Merged => Volatile.Read(ref _merged);

    /// <summary>Whether RocksDB has the previous generation. Thread-safe.</summary>
    public bool IsPreviousMerged => Merged >= Recent.Active.Number - 1;

    /// <summary>Thread-safe.</summary>
    public bool HasUnsyncedWrites => _file is { HasUnsyncedWrites: true };

    /// <summary>The most that merging all of it adds to the table files. Thread-safe.</summary>
    public long UnmergedBytes
    {
        get
        {
            using Generations both = Recent.Acquire();
            return both.Active.CostBytes + (IsPreviousMerged ? 0 : both.Previous.CostBytes);
        }
    }

    /// <summary>The journal of a store that has none yet. <see cref="Restart"/> makes its files.</summary>
    /// <param name="fullBytes">The size of a generation.</param>
    public static Journal Empty(JournalFolder folder, long fullBytes) =>
        new(folder, fullBytes, new Generations(new Generation(0), new Generation(-1)), merged: -1);

    /// <inheritdoc cref="JournalFolder.Read(long, ILogger)"/>
    public static Journal Read(JournalFolder folder, long fullBytes, MergeMark mark, ILogger logger) =>
        new(folder, fullBytes, folder.Read(mark.Generation, logger), mark.Generation);

    public bool IsFull(bool isShortOfSpace) =>
        Math.Max(_file!.End, Recent.Active.CostBytes) >= (isShortOfSpace ? _fullBytes / UsedShare : _fullBytes);

    /// <summary>Writes records of the active generation. The caller may then publish them.</summary>
    /// <inheritdoc cref="JournalFile.Append" path="/param"/>
    public void Append(List<JournalRecord> records, bool sync)
    {
        Invariant.Check(_file is not null); // a failure needs a restart
        Invariant.Check(Recent.Active.FileEnd == _file.End); // each earlier frame has ended well
        Invariant.Check(Merged < Recent.Active.Number); // a start would skip the frames of a merged generation
        _file.Append(records, sync);
        Recent.Active.FileEnd = _file.End;
    }

    /// <summary>Thread-safe, unless <see cref="Restart"/> runs.</summary>
    public void Sync() => _file?.Sync();

    /// <summary>Ends the active generation. If the previous one is not merged yet, this waits for that, or does it.</summary>
    public void Rotate(RocksDatabase database)
    {
        MergePrevious(database);
        JournalFile full = _file!;
        full.Sync();
        Begin(new JournalHeader(Recent.Active.Number + 1, full.End));
        full.Dispose();
    }

    /// <summary>Does nothing if RocksDB has the previous generation. Thread-safe.</summary>
    /// <param name="then">Runs before the next merge can begin.</param>
    public void MergePrevious(RocksDatabase database, Action? then = null)
    {
        lock (_merging)
        {
            using Generations both = Recent.Acquire();
            MergeIfNew(both.Previous, database);
            then?.Invoke();
        }
    }

    /// <summary>
    /// Gives RocksDB all that readers can see, and begins again in new files. So nothing depends on a file that may have failed, and a
    /// frame in doubt is void. After a failure, it can be called again.
    /// </summary>
    /// <param name="database">No other thread may have it.</param>
    public void Restart(RocksDatabase database)
    {
        Dispose();
        MergePrevious(database);

        // A start needs the file that follows the last merged generation, so the merge comes second.
        Generation last = Recent.Active;
        _folder.Renew(last.Number + 1);
        MergeIfNew(last, database);
        Begin(new JournalHeader(last.Number + 1, JournalHeader.PreviousIsMerged));
        _folder.Renew(last.Number);
        _folder.Unseal();
    }

    /// <summary>Records where the journal ends, after the last <see cref="Sync"/>. Nothing may be appended afterwards.</summary>
    /// <param name="tombstoneEndMs">For the <see cref="TombstoneNote"/>; null if it is unknown.</param>
    public void Seal(long? tombstoneEndMs)
    {
        // After a failed sync or restart, the end on the disk is unknown. The next start then works as after a crash.
        if (_file is { HasUnsyncedWrites: false })
        {
            _folder.Seal(new JournalSeal(Recent.Active.Number, _file.End));
        }

        _folder.MarkAsStopped();
        if (_file is { HasUnsyncedWrites: false } && tombstoneEndMs is { } endMs)
        {
            _folder.NoteTombstones(Recent.Active.Number, endMs);
        }
    }

    /// <summary>
    /// Takes space for both files now, before another program does. Deletes then go on for long: the space of one file is enough to merge the
    /// other.
    /// </summary>
    public void HoldSpace(long freeBytes)
    {
        long bytes = Math.Min(_fullBytes / HeldShare, freeBytes / 2);
        _folder.Extend(Recent.Active.Number, bytes);
        _folder.Extend(Recent.Active.Number + 1, bytes);
    }

    /// <summary>Frees the space that no unmerged frame needs. <see cref="Restart"/> must follow. Returns false if there was none.</summary>
    public bool TryShrink()
    {
        using Generations both = Recent.Acquire();
        return TryShrink(both.Active) | TryShrink(both.Previous);

        bool TryShrink(Generation generation) =>
            _folder.TryCut(generation.Number, generation.Number > Merged ? generation.FileEnd : Sector.PageBytes);
    }

    /// <summary>Closes the file without a sync. Reads can go on.</summary>
    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private void Begin(JournalHeader header)
    {
        Invariant.Check(header.Generation == Recent.Active.Number + 1);
        Invariant.Check(IsPreviousMerged); // the new generation overwrites the file of that one
        _file = JournalFile.Begin(_folder.FileOf(header.Generation), header, _fullBytes);
        Recent.Begin(new Generation(header.Generation));
    }

    private void MergeIfNew(Generation generation, RocksDatabase database)
    {
        if (generation.Number > Merged)
        {
            Invariant.Check(generation.Number == Merged + 1); // the mark vouches for all earlier generations
            Merge.Run(generation, database);
            Volatile.Write(ref _merged, generation.Number);
        }
    }
}
