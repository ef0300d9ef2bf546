using Holdfast.Storage;

namespace Holdfast.Transactions;

/// <summary>The watches of all clients. Thread-safe.</summary>
public sealed class Watches
{
    private readonly Dictionary<SessionKey, HashSet<Watch>> _byKey = [];
    private volatile bool _hasAny;

    public void Add(Watch watch)
    {
        lock (_byKey)
        {
            _byKey.TryAdd(watch.Key, []);
            _byKey[watch.Key].Add(watch);
            _hasAny = true;
        }
    }

    public void Remove(Watch watch)
    {
        lock (_byKey)
        {
            if (_byKey.TryGetValue(watch.Key, out var watches) && watches.Remove(watch) && watches.Count == 0)
            {
                _byKey.Remove(watch.Key);
            }

            _hasAny = _byKey.Count > 0;
        }
    }

    /// <summary>Call this after a commit, and before it is answered.</summary>
    public void NoteWritten(in SessionKey key)
    {
        if (!_hasAny)
        {
            return;
        }

        lock (_byKey)
        {
            foreach (var watch in _byKey.GetValueOrDefault(key) ?? Enumerable.Empty<Watch>())
            {
                watch.IsWritten = true;
            }
        }
    }
}
