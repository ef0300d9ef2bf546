using Holdfast.Storage;

namespace Holdfast.Move.Out;

/// <summary>The keys whose copies in Redis may be outdated. Changed keys go before those that were only read. Thread-safe.</summary>
internal sealed class MirrorQueue
{
    public const int MaxBytes = 16 * 1024 * 1024;

    private const int OverheadBytes = 64;

    private readonly Lock _lock = new();
    private readonly Lane _changed = new();
    private readonly Lane _read = new();

    /// <summary>True at the start, because the last process has lost its queue.</summary>
    private volatile bool _needsSweep = true;

    /// <summary>Whether the copy lacks changes that are not in the queue.</summary>
    public bool NeedsSweep
    {
        get => _needsSweep;
        set => _needsSweep = value;
    }

    public void NoteChanged(SessionKey key)
    {
        lock (_lock)
        {
            _needsSweep |= !_changed.TryAdd(key);
        }
    }

    public void NoteRead(SessionKey key)
    {
        lock (_lock)
        {
            _read.TryAdd(key);
        }
    }

    public List<SessionKey> Take(int count)
    {
        lock (_lock)
        {
            return [.. _changed.Drain().Concat(_read.Drain()).Take(count)];
        }
    }

    private sealed class Lane
    {
        private readonly Queue<SessionKey> _order = [];
        private readonly HashSet<SessionKey> _keys = [];
        private long _bytes;

        public bool TryAdd(SessionKey borrowed)
        {
            if (!_keys.Contains(borrowed) && _bytes < MaxBytes)
            {
                SessionKey key = new(borrowed.Utf8.ToArray());
                _keys.Add(key);
                _order.Enqueue(key);
                _bytes += key.Utf8.Length + OverheadBytes;
            }

            return _keys.Contains(borrowed);
        }

        public IEnumerable<SessionKey> Drain()
        {
            while (_order.TryDequeue(out var key))
            {
                _keys.Remove(key);
                _bytes -= key.Utf8.Length + OverheadBytes;
                yield return key;
            }
        }
    }
}
