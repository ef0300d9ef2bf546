using Holdfast.Storage;

namespace Holdfast.Transactions.Requests;

/// <summary>Locks for transactions that have met a conflict or an outage. Each key has a queue, first come first served. Thread-safe.</summary>
/// <remarks>
/// A transaction joins the queues of all its keys in one step, so no two can wait for each other. Queues go by the hash of a key: two keys
/// with one hash only wait without need.
/// </remarks>
public sealed class KeyLocks
{
    private readonly Dictionary<int, LinkedList<Ticket>> _queues = [];
    private volatile bool _isAnyTaken;

    public bool IsAnyTaken => _isAnyTaken;

    public bool IsTaken(SessionKey key)
    {
        lock (_queues)
        {
            return _queues.ContainsKey(key.GetHashCode());
        }
    }

    /// <summary>A place in the queues of some keys. Dispose of it to release the locks, or to stop waiting for them.</summary>
    public sealed class Ticket : IDisposable
    {
        private readonly KeyLocks _locks;
        private readonly Dictionary<int, LinkedListNode<Ticket>> _places = [];
        private readonly TaskCompletionSource _granted = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _missing = 1;

        public Ticket(KeyLocks locks, IEnumerable<SessionKey> keys)
        {
            _locks = locks;
            HashSet<int> hashes = [.. keys.Select(key => key.GetHashCode())];
            lock (locks._queues)
            {
                foreach (var hash in hashes)
                {
                    _missing += locks._queues.TryAdd(hash, []) ? 0 : 1;
                    _places[hash] = locks._queues[hash].AddLast(this);
                    locks._isAnyTaken = true;
                }

                Advance();
            }
        }

        /// <summary>Completes when the ticket is the first in all its queues.</summary>
        public Task Granted => _granted.Task;

        /// <summary>Whether its transaction has met an outage, and so may keep the locks for long.</summary>
        public bool IsInOutage { get; set; }

        public bool IsBehindOutage
        {
            get
            {
                lock (_locks._queues)
                {
                    return _places.Values.Any(place => place.List!.First!.Value.IsInOutage);
                }
            }
        }

        /// <summary>As <see cref="Granted"/>, but completes in the caller's context. A wait with a timeout then stays within a simulation.</summary>
        public async Task WhenGrantedAsync() => await Granted;

        public bool Covers(SessionKey key) => _places.ContainsKey(key.GetHashCode());

        public void Dispose()
        {
            lock (_locks._queues)
            {
                foreach (var (hash, place) in _places)
                {
                    (place.Previous is null ? place.Next : null)?.Value.Advance();
                    _locks._queues[hash].Remove(place);
                    if (_locks._queues[hash].Count == 0)
                    {
                        _locks._queues.Remove(hash);
                    }
                }

                _places.Clear();
                _locks._isAnyTaken = _locks._queues.Count > 0;
            }
        }

        private void Advance()
        {
            Invariant.Check(_missing > 0);
            if (--_missing == 0)
            {
                _granted.SetResult();
            }
        }
    }
}
