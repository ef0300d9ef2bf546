using Holdfast.Sessions;

namespace Holdfast.Operations;

/// <summary>Lets transactions that have met in a conflict take turns on their keys, in the order in which they ask. Thread-safe.</summary>
/// <remarks>
/// A turn joins the queues of all its keys in one step, so no two turns can wait for each other. Queues go by the hash of a key: two keys
/// with one hash only wait without need.
/// </remarks>
internal sealed class KeyTurns
{
    private readonly Dictionary<int, Turn> _last = [];
    private volatile bool _isAnyTaken;

    /// <summary>Whether a transaction has or awaits a turn on the key. A write must then queue up too, or it could starve that one.</summary>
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

    /// <summary>Completes when all earlier turns on these keys have ended. Dispose of the result to end this one.</summary>
    public async Task<IDisposable> TakeAsync(IEnumerable<SessionKey> keys)
    {
        Turn turn = new(this, [.. keys.Select(key => key.GetHashCode())]);
        HashSet<Task> earlier = [];
        lock (_last)
        {
            foreach (var hash in turn.Hashes)
            {
                if (_last.TryGetValue(hash, out var before))
                {
                    earlier.Add(before.Ended.Task);
                }

                _last[hash] = turn;
                _isAnyTaken = true;
            }
        }

        await Task.WhenAll(earlier).ConfigureAwait(ConfigureAwaitOptions.ForceYielding); // a conflict ends on the store's writing thread
        return turn;
    }

    private sealed class Turn(KeyTurns turns, HashSet<int> hashes) : IDisposable
    {
        public HashSet<int> Hashes => hashes;

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose()
        {
            lock (turns._last)
            {
                foreach (var hash in hashes.Where(hash => turns._last.GetValueOrDefault(hash) == this))
                {
                    turns._last.Remove(hash);
                }

                turns._isAnyTaken = turns._last.Count > 0;
            }

            Ended.TrySetResult();
        }
    }
}
