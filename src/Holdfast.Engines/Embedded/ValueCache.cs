using Holdfast.Storage;

namespace Holdfast.Engines.Embedded;

/// <summary>Caches values in memory, in front of the database.</summary>
/// <remarks>
/// <para>The cache never returns a value that is older than an acknowledged write. A write removes its key from the cache. A value that was
/// read from disk is not cached if its shard had a commit during the read.</para>
/// <para>A value is cached when it is read for the second time. Values that are read at most once would displace useful values and cost
/// garbage collections. After the first read, only a hash of the key is kept. A write of a collection can replace its cached value.</para>
/// <para>With a million sessions, caching each value at its first read made the slowest 1 % of reads take 14 ms.</para>
/// </remarks>
/// <param name="capacityBytes">Memory to use at most, keys and bookkeeping included; 0 keeps nothing.</param>
internal sealed class ValueCache(long capacityBytes)
{
    private const int Shards = 16;
    private const int Remembered = 1 << 16;

    private readonly ValueCacheShard[] _shards = [.. Enumerable.Range(0, Shards).Select(_ => new ValueCacheShard(capacityBytes / Shards))];
    private readonly int[] _readOnce = new int[Remembered];

    /// <inheritdoc cref="ValueCacheShard.EntryMaxBytes"/>
    public long EntryMaxBytes => _shards[0].EntryMaxBytes;

    /// <inheritdoc cref="ValueCacheShard.BeginFlush"/>
    public void BeginFlush() => Array.ForEach(_shards, static shard => shard.BeginFlush());

    /// <inheritdoc cref="ValueCacheShard.BeginDeletes"/>
    public void BeginDeletes(long[] writeIds) => Array.ForEach(_shards, shard => shard.BeginDeletes(writeIds));

    /// <inheritdoc cref="ValueCacheShard.EndWrites"/>
    public void EndWrites() => Array.ForEach(_shards, static shard => shard.EndWrites());

    public ValueCacheShard ShardOf(in SessionKey key) => _shards[(uint)key.GetHashCode() % Shards];

    /// <summary>True if the key was read from disk recently, so its value should now be cached.</summary>
    public bool IsReadAgain(SessionKey key)
    {
        if (PageKey.IsOne(key.Utf8.Span))
        {
            return false; // the program caches the pages of collections itself, decrypted
        }

        int hash = key.GetHashCode() | 1; // never the empty slot's zero
        ref int slot = ref _readOnce[(uint)hash >> 16];
        if (Volatile.Read(ref slot) == hash)
        {
            return true;
        }

        Volatile.Write(ref slot, hash);
        return false;
    }
}
