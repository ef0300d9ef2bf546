using System.Collections.Concurrent;

namespace Holdfast.Watching.Sampling;

/// <summary>Keeps the items whose hash is below a limit, and halves that limit when it is full. Thread-safe.</summary>
internal sealed class HashSample<T>(int capacity)
    where T : class
{
    private readonly ConcurrentDictionary<ulong, T> _items = new();
    private readonly Lock _changing = new();
    private volatile int _halvings;
    private int _count;

    /// <summary>For how many items each kept one stands.</summary>
    public long Weight => 1L << _halvings;

    public IEnumerable<T> Items => _items.Select(pair => pair.Value);

    public bool Covers(ulong hash) => hash <= ulong.MaxValue >> _halvings;

    public T? Find(ulong hash) => _items.GetValueOrDefault(hash);

    public void Add(ulong hash, T item)
    {
        lock (_changing)
        {
            _count += Covers(hash) && _items.TryAdd(hash, item) ? 1 : 0;
            while (_count > capacity)
            {
                _halvings++;
                Remove(pair => !Covers(pair.Key));
            }
        }
    }

    public void Remove(ulong hash)
    {
        lock (_changing)
        {
            _count -= _items.TryRemove(hash, out _) ? 1 : 0;
        }
    }

    /// <summary>Removes items, and doubles the limit if few are left.</summary>
    public void Prune(Predicate<T> isOver)
    {
        lock (_changing)
        {
            Remove(pair => isOver(pair.Value));
            _halvings -= _halvings > 0 && _count < capacity / 8 ? 1 : 0;
        }
    }

    private void Remove(Func<KeyValuePair<ulong, T>, bool> goes) => _count -= _items.Where(goes).Count(_items.TryRemove);
}
