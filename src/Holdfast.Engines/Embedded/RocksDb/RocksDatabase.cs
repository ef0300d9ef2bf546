using System.Runtime.InteropServices;
using Holdfast.Storage;
using static Holdfast.Engines.Embedded.RocksDb.NativeMethods;

namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>Gets a stored key and its entry. Returns false to end the walk.</summary>
internal delegate bool EntryVisitor(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> entry);

/// <summary>One open RocksDB database. It writes no log: a write is on the disk only after <see cref="Flush"/>.</summary>
internal sealed unsafe class RocksDatabase(nint database, ExpiryCompactionFilter expiry) : SharedResource
{
    private readonly nint _readOptions = rocksdb_readoptions_create();
    private readonly nint _memoryOnly = CreateMemoryOnlyOptions();
    private readonly nint _writeOptions = CreateWriteOptions();
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _drops;
    private bool _isCompacting;

    /// <summary>Opens or creates; throws <see cref="RocksDbException"/>.</summary>
    /// <param name="certainMs">Returns the time up to which compaction may drop expired entries.</param>
    /// <inheritdoc cref="RocksDatabaseSettings.Create" path="/param"/>
    public static RocksDatabase Open(
        string path, Func<long> certainMs, bool create, bool compact = true, bool hasOwnLog = false, long bound = StoreBound.None) =>
        Open(path, certainMs, create, compact, hasOwnLog, bound, options => (rocksdb_open(options, path, out nint error), error));

    /// <summary>Opens for reads alone: writes fail, nothing on disk changes.</summary>
    public static RocksDatabase OpenReadOnly(string path, bool hasOwnLog = false) =>
        Open(path, () => 0, create: false, compact: false, hasOwnLog, StoreBound.None, options => (rocksdb_open_for_read_only(options, path, 0, out nint error), error));

    /// <summary>Grows before each <see cref="DropFiles"/>. That ignores snapshots, so an older one may then show deleted entries.</summary>
    public int Drops => Volatile.Read(ref _drops);

    public CompactionPace Pace => expiry.Pace;

    /// <summary>Gives up the owner's reference; completes when the last reader has left and the files are closed.</summary>
    public Task ReleaseAndCloseAsync()
    {
        Dispose();
        return _closed.Task;
    }

    /// <summary>The present state, for several reads. Dispose of it before this reference to the database.</summary>
    public RocksSnapshot TakeSnapshot() => new(database);

    /// <param name="snapshot">Null for the present state.</param>
    public PinnedEntry Get(scoped EntryKey key, RocksSnapshot? snapshot = null) => GetStored(key.Stored, snapshot);

    public PinnedEntry GetStored(scoped ReadOnlySpan<byte> storedKey, RocksSnapshot? snapshot)
    {
        fixed (byte* pointer = storedKey)
        {
            nint slice = rocksdb_get_pinned(database, snapshot?.ReadOptions ?? _readOptions, pointer, (nuint)storedKey.Length, out nint error);
            ThrowOnError(error);
            return new PinnedEntry(slice);
        }
    }

    /// <summary>As <see cref="Get"/>, but returns false instead of waiting for the disk. So it does after an error.</summary>
    public bool TryGetFromMemory(scoped EntryKey key, out PinnedEntry entry)
    {
        fixed (byte* pointer = key.Stored)
        {
            nint slice = rocksdb_get_pinned(database, _memoryOnly, pointer, (nuint)key.Stored.Length, out nint error);
            entry = new PinnedEntry(slice);
            if (error != 0)
            {
                rocksdb_free(error);
                return false;
            }

            // RocksDB can say "the key may exist" by an empty value. No entry is empty.
            if (slice != 0 && entry.Bytes.IsEmpty)
            {
                entry.Dispose();
                return false;
            }

            return true;
        }
    }

    /// <summary>Calls <paramref name="read"/> with each key and its entry.</summary>
    public void ReadAll(Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>> read) => Read(_readOptions, (key, entry) =>
    {
        read(key, entry);
        return true;
    });

    /// <summary>Calls <paramref name="read"/> with the keys between two positions and their entries, until it returns false.</summary>
    /// <param name="snapshot">Null for the present state.</param>
    public void ReadRange(KeyRange range, long fromPosition, long toPosition, EntryVisitor read, RocksSnapshot? snapshot = null) =>
        ReadBetween(range.BoundAt(fromPosition), range.BoundAt(toPosition), read, snapshot);

    /// <summary>The high databases that have entries, in order. Each costs one seek.</summary>
    public IEnumerable<KeyRange> FindHighRanges(RocksSnapshot? snapshot = null)
    {
        byte[] end = new KeyRange(Databases.MaxCount - 1).BoundAt(KeyRange.Positions);
        for (int from = Databases.Count; from < Databases.MaxCount; from++)
        {
            int? found = null;
            ReadBetween(new KeyRange(from).BoundAt(0), end, (key, _) => (found = KeyRange.Of(key).Database) is null, snapshot);
            if (found is null)
            {
                yield break;
            }

            yield return new(found);
            from = found.Value;
        }
    }

    private void ReadBetween(byte[] from, byte[] to, EntryVisitor read, RocksSnapshot? snapshot)
    {
        nint options = rocksdb_readoptions_create();
        try
        {
            fixed (byte* lower = from, upper = to)
            {
                rocksdb_readoptions_set_snapshot(options, snapshot?.Handle ?? 0);
                rocksdb_readoptions_set_iterate_lower_bound(options, lower, (nuint)from.Length);
                rocksdb_readoptions_set_iterate_upper_bound(options, upper, (nuint)to.Length);
                Read(options, read);
            }
        }
        finally
        {
            rocksdb_readoptions_destroy(options);
        }
    }

    public List<TableFile> ListFiles()
    {
        nint list = rocksdb_livefiles(database);
        List<TableFile> files = [];
        for (int i = 0; i < rocksdb_livefiles_count(list); i++)
        {
            files.Add(new TableFile(
                Marshal.PtrToStringUTF8(rocksdb_livefiles_name(list, i))!, rocksdb_livefiles_level(list, i),
                (long)rocksdb_livefiles_size(list, i), (long)rocksdb_livefiles_entries(list, i), (long)rocksdb_livefiles_deletions(list, i)));
        }

        rocksdb_livefiles_destroy(list);
        return files;
    }

    /// <summary>Replaces a file by one on the same level, without expired, deleted and overwritten entries.</summary>
    /// <returns>False if a compaction has taken the file, or a reader may still need its old entries.</returns>
    /// <exception cref="RocksDbException">It failed, and RocksDB may refuse writes until it is reopened.</exception>
    public bool TryRewrite(TableFile file)
    {
        using ObsoleteEntries? obsolete = ObsoleteEntries.TryDropOnThisThread(this);
        if (obsolete is null)
        {
            return false;
        }

        nint options = rocksdb_compaction_options_create();
        rocksdb_compact_files(database, options, [file.Name], 1, file.Level, 0, 0, 0, 0, out nint error);
        rocksdb_compaction_options_destroy(options);
        try
        {
            ThrowOnError(error);
            return true;
        }
        catch (RocksDbException taken) when (taken.Message.StartsWith("Operation aborted", StringComparison.Ordinal)
            || taken.Message.StartsWith("Invalid argument", StringComparison.Ordinal))
        {
            return false; // the file is being compacted, has moved to another level, or is gone
        }
    }

    public void Write(WriteBatch batch)
    {
        rocksdb_write(database, _writeOptions, batch.Handle, out nint error);
        ThrowOnError(error);
    }

    /// <summary>
    /// Gives back the space of a range that was just deleted, without a compaction. If this fails, a later compaction does it.
    /// </summary>
    public void DropFiles(KeyRange range)
    {
        Interlocked.Increment(ref _drops);
        byte[] from = range.BoundAt(0);
        byte[] to = range.BoundAt(KeyRange.Positions);
        fixed (byte* lower = from, upper = to)
        {
            rocksdb_delete_file_in_range(database, lower, (nuint)from.Length, upper, (nuint)to.Length, out nint error);
            rocksdb_free(error);
        }
    }

    /// <summary>Returns when all writes are in table files on the disk.</summary>
    /// <exception cref="RocksDbException">It failed, and RocksDB may refuse writes until it is reopened.</exception>
    public void Flush()
    {
        nint options = rocksdb_flushoptions_create();
        rocksdb_flush(database, options, out nint error);
        rocksdb_flushoptions_destroy(options);
        ThrowOnError(error);
        Pace.NoteFiles(ListFiles());
    }

    /// <summary>Blocks while another new file would cost too much memory, and a running compaction may change that.</summary>
    public void WaitForCompactions()
    {
        while (Pace.MustMergeWait && Property("rocksdb.num-running-compactions") > 0)
        {
#pragma warning disable RS0030 // A merge has its own thread, and RocksDB's C API reports no end of a compaction.
            Thread.Sleep(TimeSpan.FromMilliseconds(10));
#pragma warning restore RS0030
            Pace.NoteFiles(ListFiles());
        }
    }

    /// <summary>
    /// Turns on compactions, which are off while the store opens, and after that on a full disk. If this fails, the next call tries again.
    /// </summary>
    public void ResumeCompactions()
    {
        if (!_isCompacting)
        {
            rocksdb_set_options(database, 1, ["disable_auto_compactions"], ["false"], out nint error);
            _isCompacting = error == 0;
            rocksdb_free(error);
        }
    }

    /// <summary>Keeps the table files as they are until the database closes.</summary>
    public void HoldCompactions()
    {
        _isCompacting = true; // so that nothing resumes them
        rocksdb_set_options(database, 1, ["disable_auto_compactions"], ["true"], out nint error);
        ThrowOnError(error);
    }

    /// <summary>Makes a consistent copy at <paramref name="path"/>, which must not exist. Uses hard links where possible.</summary>
    public void Checkpoint(string path)
    {
        nint checkpoint = rocksdb_checkpoint_object_create(database, out nint error);
        ThrowOnError(error);
        rocksdb_checkpoint_create(checkpoint, path, 0, out error);
        rocksdb_checkpoint_object_destroy(checkpoint);
        ThrowOnError(error);
    }

    /// <summary>The value of an integer property of RocksDB, or 0 if there is no such property.</summary>
    public long Property(string name) =>
        rocksdb_property_int(database, name, out ulong value) == 0 ? (long)value : 0;

    private static RocksDatabase Open(
        string path, Func<long> certainMs, bool create, bool compact, bool hasOwnLog, long bound, Func<nint, (nint Database, nint Error)> open)
    {
        ExpiryCompactionFilter expiry = new(certainMs);
        nint options = RocksDatabaseSettings.Create(path, expiry, create, compact, hasOwnLog, bound);
        (nint database, nint error) = open(options);
        rocksdb_options_destroy(options);
        if (error != 0)
        {
            expiry.Dispose();
            ThrowOnError(error);
        }

        return new RocksDatabase(database, expiry) { _isCompacting = compact };
    }

    private static nint CreateMemoryOnlyOptions()
    {
        const int BlockCacheTier = 1;
        nint options = rocksdb_readoptions_create();
        rocksdb_readoptions_set_read_tier(options, BlockCacheTier);
        return options;
    }

    private static nint CreateWriteOptions()
    {
        nint options = rocksdb_writeoptions_create();
        rocksdb_writeoptions_disable_WAL(options, 1);
        return options;
    }

    private void Read(nint options, EntryVisitor read)
    {
        nint iterator = rocksdb_create_iterator(database, options);
        try
        {
            for (rocksdb_iter_seek_to_first(iterator); rocksdb_iter_valid(iterator) != 0; rocksdb_iter_next(iterator))
            {
                byte* key = rocksdb_iter_key(iterator, out nuint keyLength);
                byte* entry = rocksdb_iter_value(iterator, out nuint entryLength);
                if (!read(new ReadOnlySpan<byte>(key, (int)keyLength), new ReadOnlySpan<byte>(entry, (int)entryLength)))
                {
                    break;
                }
            }

            rocksdb_iter_get_error(iterator, out nint error);
            ThrowOnError(error);
        }
        finally
        {
            rocksdb_iter_destroy(iterator);
        }
    }

    protected override void Release()
    {
        rocksdb_cancel_all_background_work(database, 1);
        rocksdb_close(database);
        rocksdb_readoptions_destroy(_readOptions);
        rocksdb_readoptions_destroy(_memoryOnly);
        rocksdb_writeoptions_destroy(_writeOptions);
        expiry.Dispose();
        _closed.SetResult();
    }
}

/// <summary>An error from RocksDB. Use <see cref="SafeMessage"/> in logs, because the message may contain a key.</summary>
internal sealed class RocksDbException(string message) : Exception(message)
{
    /// <summary>The result of a request that has met this error. Damage does not pass, unlike an error of the disk.</summary>
    public WriteResult ToResult() => Message is EntryKey.Damaged or ValueSecrets.Locked || Message.StartsWith("Corruption", StringComparison.Ordinal)
        ? WriteResult.Damaged(SafeMessage)
        : WriteResult.Unavailable(SafeMessage);

    /// <summary>
    /// The message without keys, for logs. A few of RocksDB's messages about corruption contain a key, which is a credential. Of these
    /// messages, only the part before the first colon is kept.
    /// </summary>
    public string SafeMessage
    {
        get
        {
            bool mayNameKey = Message.Contains("key", StringComparison.OrdinalIgnoreCase);
            int end = Message.IndexOf(':', StringComparison.Ordinal);
            return mayNameKey && end > 0 ? Message[..end] : mayNameKey ? "RocksDB error" : Message;
        }
    }
}
