using System.Buffers;
using Holdfast.Sessions;

namespace Holdfast.Embedded;

/// <summary>Caches values in memory, in front of the database.</summary>
/// <remarks>
/// <para>The cache never returns a value that is older than an acknowledged write. A write removes its key from the cache. A value that was
/// read from disk is not cached if its shard had a commit during the read.</para>
/// <para>A value is cached when it is read for the second time. Values that are read at most once would displace useful values and cost
/// garbage collections. After the first read, only a hash of the key is kept.</para>
/// </remarks>
/// <param name="capacityBytes">Memory to use at most, keys and bookkeeping included; 0 keeps nothing.</param>
internal sealed class ValueCache(long capacityBytes)
{
    private const int Shards = 16;
    private const int Remembered = 1 << 16;

    private readonly ValueCacheShard[] _shards = [.. Enumerable.Range(0, Shards).Select(_ => new ValueCacheShard(capacityBytes / Shards))];
    private readonly int[] _readOnce = new int[Remembered];

    /// <summary>Removes all entries. Values that are being read from disk now will not be cached.</summary>
    public void Clear() => Array.ForEach(_shards, shard => shard.Clear());

    public ValueCacheShard ShardOf(in SessionKey key) => _shards[(uint)key.GetHashCode() % Shards];

    /// <summary>True if the key was read from disk recently, so its value should now be cached.</summary>
    public bool IsReadAgain(SessionKey key)
    {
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

/// <summary>A decrypted value. One per thread is kept for reuse: a read from the cache allocates nothing.</summary>
internal sealed class StoredSessionValue : SessionValue
{
    [ThreadStatic]
    private static StoredSessionValue? _reusable;

    private byte[]? _value;
    private int _length;
    private bool _isPooled;
    private int _ttlSecondsLeft;

    public override int Length => Value.Length;

    public override int TtlSecondsLeft => _ttlSecondsLeft;

    private ReadOnlySpan<byte> Value => _value is null ? throw new ObjectDisposedException(nameof(StoredSessionValue)) : _value.AsSpan(0, _length);

    /// <param name="value">Begins with the value.</param>
    /// <param name="isPooled">Whether the array goes back to the shared pool.</param>
    public static StoredSessionValue On(byte[] value, int length, bool isPooled, int ttlSecondsLeft)
    {
        StoredSessionValue stored = _reusable ?? new StoredSessionValue();
        _reusable = null;
        (stored._value, stored._length, stored._isPooled) = (value, length, isPooled);
        stored._ttlSecondsLeft = ttlSecondsLeft;
        return stored;
    }

    public override void CopyTo(IBufferWriter<byte> destination) => destination.Write(Value);

    protected override void Dispose(bool disposing)
    {
        if (_value is not null)
        {
            if (_isPooled)
            {
                ArrayPool<byte>.Shared.Return(_value);
            }

            _value = null;
            _reusable = this;
        }
    }
}
