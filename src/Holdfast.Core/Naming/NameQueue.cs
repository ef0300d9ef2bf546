using Holdfast.Storage;
using Holdfast.Storage.Systems;

namespace Holdfast.Naming;

/// <summary>The keys that were read, and whose names are yet to be stored. When it is full, a key waits for its next read. Thread-safe.</summary>
internal sealed class NameQueue
{
    private static readonly long s_maxBytes = MemoryBudget.OfProcess.Fit(16 * 1024 * 1024);
    private const int OverheadBytes = 128;
    private const int BatchKeys = 500;

    private readonly Queue<SessionKey> _order = [];
    private readonly HashSet<SessionKey> _keys = [];
    private TaskCompletionSource _hasKeys = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _bytes;

    public void Add(SessionKey borrowed)
    {
        lock (_keys)
        {
            if (_bytes < s_maxBytes && !_keys.Contains(borrowed))
            {
                SessionKey key = new(borrowed.Utf8.ToArray());
                _keys.Add(key);
                _order.Enqueue(key);
                _bytes += key.Utf8.Length + OverheadBytes;
                _hasKeys.TrySetResult();
            }
        }
    }

    /// <summary>Waits for a key, and returns the oldest ones. One call at a time.</summary>
    public async Task<List<SessionKey>> TakeAsync(CancellationToken cancellationToken)
    {
        await _hasKeys.Task.WaitAsync(cancellationToken);
        lock (_keys)
        {
            List<SessionKey> taken = [];
            while (taken.Count < BatchKeys && _order.TryDequeue(out var key))
            {
                taken.Add(key);
                _keys.Remove(key);
                _bytes -= key.Utf8.Length + OverheadBytes;
            }

            _hasKeys = _order.Count > 0 ? _hasKeys : new(TaskCreationOptions.RunContinuationsAsynchronously);
            return taken;
        }
    }
}
