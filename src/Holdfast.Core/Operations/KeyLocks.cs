using Holdfast.Sessions;

namespace Holdfast.Operations;

/// <summary>Locks for transactions that have met in a conflict. They are granted in the order in which they are asked for. Thread-safe.</summary>
/// <remarks>
/// A transaction joins the queues of all its keys in one step, so no two can wait for each other. Queues go by the hash of a key: two keys
/// with one hash only wait without need.
/// </remarks>
internal sealed class KeyLocks
{
    private readonly Dictionary<int, Holder> _last = [];
    private volatile bool _isAnyTaken;

    public bool IsAnyTaken => _isAnyTaken;

    /// <summary>Whether a transaction has or awaits the lock of a key. A write must then queue up too, or it could starve that one.</summary>
    public bool IsTaken(in SessionKey key)
    {
        if (!_isAnyTaken)
        {
            return false;
        }

        lock (_last)
        {
            return _last.ContainsKey(key.GetHashCode());
        }
    }

    /// <summary>Returns null if the lock is taken. Dispose of the result to release it.</summary>
    public IDisposable? TryTake(in SessionKey key)
    {
        var hash = key.GetHashCode();
        lock (_last)
        {
            if (_last.ContainsKey(hash))
            {
                return null;
            }

            _isAnyTaken = true;
            return _last[hash] = new Holder(this, [hash]);
        }
    }

    /// <summary>Completes when all earlier holders of these keys have released them. Dispose of the result to release them again.</summary>
    public async Task<IDisposable> TakeAsync(IEnumerable<SessionKey> keys)
    {
        Holder holder = new(this, [.. keys.Select(key => key.GetHashCode())]);
        HashSet<Task> earlier = [];
        lock (_last)
        {
            foreach (var hash in holder.Hashes)
            {
                if (_last.TryGetValue(hash, out var before))
                {
                    earlier.Add(before.Released.Task);
                }

                _last[hash] = holder;
                _isAnyTaken = true;
            }
        }

        // A conflict ends on the store's writing thread.
        await Task.WhenAll(earlier)
            .ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return holder;
    }

    private sealed class Holder(KeyLocks locks, HashSet<int> hashes) : IDisposable
    {
        public HashSet<int> Hashes => hashes;

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose()
        {
            lock (locks._last)
            {
                foreach (var hash in hashes.Where(hash => locks._last.GetValueOrDefault(hash) == this))
                {
                    locks._last.Remove(hash);
                }

                locks._isAnyTaken = locks._last.Count > 0;
            }

            Released.TrySetResult();
        }
    }
}
