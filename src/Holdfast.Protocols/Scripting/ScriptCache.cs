namespace Holdfast.Protocols.Scripting;

/// <summary>The compiled scripts of all clients. When it is full, those that were not used for the longest time leave.</summary>
public sealed class ScriptCache(long mostBytes)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, LinkedListNode<Script>> _byDigest = new(StringComparer.OrdinalIgnoreCase);
    private readonly LinkedList<Script> _byUse = [];
    private long _bytes;

    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _byDigest.Count;
            }
        }
    }

    public Script? Find(string digest)
    {
        lock (_lock)
        {
            if (_byDigest.TryGetValue(digest, out var node))
            {
                _byUse.Remove(node);
                _byUse.AddLast(node);
            }

            return node?.Value;
        }
    }

    /// <summary>Returns whether other scripts had to leave.</summary>
    public bool Add(Script script)
    {
        lock (_lock)
        {
            if (_byDigest.ContainsKey(script.Digest))
            {
                return false;
            }

            _byDigest.Add(script.Digest, _byUse.AddLast(script));
            _bytes += SizeOf(script);
            var isFull = _bytes > mostBytes;
            while (_bytes > mostBytes)
            {
                var oldest = _byUse.First!.Value;
                _byUse.RemoveFirst();
                _byDigest.Remove(oldest.Digest);
                _bytes -= SizeOf(oldest);
            }

            return isFull;
        }
    }

    public void Clear()
    {
        lock (_lock)
        {
            _byDigest.Clear();
            _byUse.Clear();
            _bytes = 0;
        }
    }

    /// <summary>A generous estimate: dense code is far larger than its text.</summary>
    private static long SizeOf(Script script) => 2048 + (32L * script.SourceBytes);
}
