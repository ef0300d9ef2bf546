using Holdfast.Sessions;

namespace Holdfast.Operations.Waiting;

/// <summary>
/// Lets a write wait for the earlier ones of its key that are slow or wait, across connections. Otherwise a write that has waited could come
/// after the logout that followed it. Thread-safe.
/// </summary>
/// <remarks>A command waits only for earlier ones, here and on its connection. So no two commands wait for each other.</remarks>
internal sealed class WaitingWrites
{
    /// <summary>By the hash of the key: two keys with one hash only wait without need.</summary>
    private readonly Dictionary<int, List<Write>> _byKey = [];
    private volatile bool _hasAny;

    public bool IsEmpty => !_hasAny;

    /// <summary>Dispose of the result when the command has ended.</summary>
    public IDisposable Add(IEnumerable<SessionKey> keys, (long Time, long Place) arrival)
    {
        HashSet<int> keyHashes = [.. keys.Select(key => key.GetHashCode())];
        Write write = new(this, keyHashes, arrival);
        lock (_byKey)
        {
            foreach (var hash in keyHashes)
            {
                _byKey.TryAdd(hash, []);
                _byKey[hash].Insert(_byKey[hash].FindLastIndex(other => other.Arrival.CompareTo(arrival) < 0) + 1, write);
                _hasAny = true;
            }
        }

        return write;
    }

    public bool HasEarlier(in SessionKey key, (long Time, long Place) arrival) =>
        _hasAny && FindEarlier(key.GetHashCode(), arrival) is not null;

    /// <summary>Completes when no earlier write of these keys waits any more.</summary>
    public async Task WhenFirstAsync(
        IEnumerable<SessionKey> keys,
        (long Time, long Place) arrival,
        CancellationToken cancellationToken
    )
    {
        int[] keyHashes = [.. keys.Select(key => key.GetHashCode())]; // the caller may give up, and reuse the bytes
        foreach (var hash in keyHashes)
        {
            while (FindEarlier(hash, arrival) is { } earlier)
            {
                await earlier.Ended.Task.WaitAsync(cancellationToken);
                await Task.Yield(); // the earlier write has yet to send its reply
            }
        }
    }

    /// <summary>Returns the write right before, so that the end of one wakes only the next.</summary>
    private Write? FindEarlier(int keyHash, (long Time, long Place) arrival)
    {
        lock (_byKey)
        {
            return _byKey.GetValueOrDefault(keyHash)?.FindLast(write => write.Arrival.CompareTo(arrival) < 0);
        }
    }

    private sealed class Write(WaitingWrites writes, HashSet<int> keyHashes, (long Time, long Place) arrival) : IDisposable
    {
        public (long Time, long Place) Arrival => arrival;

        public TaskCompletionSource Ended { get; } = new();

        public void Dispose()
        {
            lock (writes._byKey)
            {
                foreach (var hash in keyHashes)
                {
                    if (writes._byKey[hash].Remove(this) && writes._byKey[hash].Count == 0)
                    {
                        writes._byKey.Remove(hash);
                    }
                }

                writes._hasAny = writes._byKey.Count > 0;
            }

            Ended.SetResult();
        }
    }
}
