using Holdfast.Engines.Embedded.Renewals;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded;

/// <summary>
/// A part of the cache with one lock. If it is full, a hand goes around the entries. It removes the first one that was not read since the hand
/// last came by (the CLOCK algorithm).
/// </summary>
internal sealed class ValueCacheShard(long capacityBytes)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<SessionKey, CacheEntry> _entries = [];
    private readonly List<CacheEntry> _clock = [];

    /// <summary>The sessions of users by their write ids, because the index of users deletes them without their keys.</summary>
    private readonly Dictionary<long, CacheEntry> _owned = [];
    private int _hand;
    private long _bytes;
    private long _version;
    private bool _isWriting;

    /// <summary>Larger entries are not cached, because one of them would displace many small ones.</summary>
    public long EntryMaxBytes => capacityBytes / 4;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Returns the entry for a key. If there is no entry, pass the version to <see cref="AddIfUnchanged"/>.</summary>
    public CacheEntry? Find(in SessionKey key, out long version)
    {
        lock (_lock)
        {
            version = _version;
            if (_entries.TryGetValue(key, out CacheEntry? found))
            {
                found.Visited = true;
            }

            return found;
        }
    }

    /// <summary>
    /// Call this before readers can see a write. Removes the key's old value, and takes no value until <see cref="EndWrites"/>. The old value
    /// must not be returned once any reader has got the new one.
    /// </summary>
    public void BeginWrite(in SessionKey key)
    {
        lock (_lock)
        {
            _isWriting = true;
            if (_entries.Count > 0 && _entries.TryGetValue(key, out CacheEntry? old))
            {
                RemoveUnderLock(old);
            }
        }
    }

    /// <summary>As <see cref="BeginWrite"/>, for entries that have an <see cref="OwnerStamp"/>, and whose keys are unknown.</summary>
    public void BeginDeletes(long[] writeIds)
    {
        lock (_lock)
        {
            _isWriting = true;
            foreach (long writeId in writeIds)
            {
                if (_owned.TryGetValue(writeId, out CacheEntry? old))
                {
                    RemoveUnderLock(old);
                }
            }
        }
    }

    /// <summary>As <see cref="BeginWrite"/> for all keys.</summary>
    public void BeginFlush()
    {
        lock (_lock)
        {
            _isWriting = true;
            _entries.Clear();
            _clock.Clear();
            _owned.Clear();
            _bytes = 0;
        }
    }

    /// <summary>Call this when readers see the writes, on the thread that has begun them. Values that are being read now will not be cached.</summary>
    public void EndWrites()
    {
        if (_isWriting)
        {
            lock (_lock)
            {
                _version++;
                _isWriting = false;
            }
        }
    }

    /// <summary>For the thread that writes, after <see cref="EndWrites"/>.</summary>
    public void Add(CacheEntry entry) => AddIfUnchanged(entry, _version);

    /// <summary>
    /// Caches a value that was read from disk. If the shard had a commit since the read began, the value may be old and is not cached.
    /// </summary>
    public void AddIfUnchanged(CacheEntry entry, long version)
    {
        lock (_lock)
        {
            if (_isWriting || version != _version || entry.CostBytes > EntryMaxBytes || !_entries.TryAdd(entry.Key, entry))
            {
                return;
            }

            while (_bytes + entry.CostBytes > capacityBytes)
            {
                _hand = _hand < _clock.Count ? _hand : 0;
                CacheEntry next = _clock[_hand++];
                if (!next.Visited)
                {
                    RemoveUnderLock(next);
                }

                next.Visited = false;
            }

            entry.Place = _clock.Count;
            _clock.Add(entry);
            if (entry.State.Header.Owners is not null)
            {
                _owned[entry.State.WriteId] = entry;
            }

            _bytes += entry.CostBytes;
        }
    }

    /// <summary>The last entry takes the place of the removed one.</summary>
    private void RemoveUnderLock(CacheEntry entry)
    {
        _ = _entries.Remove(entry.Key);
        _ = entry.State.Header.Owners is not null && _owned.Remove(entry.State.WriteId);
        _bytes -= entry.CostBytes;
        _clock[^1].Place = entry.Place;
        _clock[entry.Place] = _clock[^1];
        _clock.RemoveAt(_clock.Count - 1);
    }
}

/// <summary>An entry of the cache. Readers may still use its value after the entry is removed.</summary>
internal sealed record CacheEntry(SessionKey Key, byte[] Value, EntryState State)
{
    // The memory of an entry besides its bytes: this object, its place in the list, two array headers, and a slot in the dictionary.
    private const int OverheadBytes = 224;

    // A stamp with its array, and a slot in the dictionary of write ids.
    private const int OwnerBytes = 128;

    public int CostBytes => Key.Utf8.Length + Value.Length + OverheadBytes + (State.Header.Owners is null ? 0 : OwnerBytes);

    /// <summary>True if the entry was read since the hand last came by.</summary>
    public bool Visited { get; set; }

    /// <summary>The index in the list that the hand goes around.</summary>
    public int Place { get; set; }
}
