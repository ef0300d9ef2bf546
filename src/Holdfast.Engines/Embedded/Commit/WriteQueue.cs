using System.Diagnostics.CodeAnalysis;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>The requests that wait for the commit thread. That thread sleeps without spinning, and is woken only if it sleeps.</summary>
/// <remarks>It is woken outside the lock. Otherwise it would find the lock taken, and need a second wake-up.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "A caller may still set the event after the commit thread has ended.")]
internal sealed class WriteQueue(int capacity)
{
    private readonly Lock _lock = new();
    private readonly Queue<WriteRequest> _requests = new();
    private readonly AutoResetEvent _wakeUp = new(initialState: false);
    private bool _isTakerAsleep;
    private volatile bool _isClosed;

    public bool IsClosed => _isClosed;

    /// <summary>Returns null, or the reason why the request was not added.</summary>
    public string? Add(WriteRequest request)
    {
        bool mustWake;
        lock (_lock)
        {
            if (_isClosed || _requests.Count >= capacity)
            {
                return _isClosed ? "the store is closing" : "too many writes wait for the disk";
            }

            _requests.Enqueue(request);
            (mustWake, _isTakerAsleep) = (_isTakerAsleep, false);
        }

        if (mustWake)
        {
            _wakeUp.Set();
        }

        return null;
    }

    /// <summary>Refuses further requests. Those that wait can still be taken.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
        }

        _wakeUp.Set();
    }

    /// <summary>Waits for a request, and takes the waiting ones whose callers have not given up. It can return early with none.</summary>
    /// <param name="mostBytes">The last request may exceed it.</param>
    /// <returns>False if the queue is closed and has nothing left.</returns>
    public bool Take(List<WriteRequest> taken, int most, long mostBytes, TimeSpan timeout)
    {
        if (TryFallAsleep())
        {
            _wakeUp.WaitOne(timeout);
        }

        lock (_lock)
        {
            _isTakerAsleep = false;
            long bytes = 0;
            while (taken.Count < most && bytes < mostBytes && _requests.TryDequeue(out WriteRequest? request))
            {
                if (request.TryTake())
                {
                    taken.Add(request);
                    foreach (ref readonly Change change in request.Changes)
                    {
                        bytes += change.Value.Length;
                    }
                }
            }

            return taken.Count > 0 || !_isClosed;
        }
    }

    private bool TryFallAsleep()
    {
        lock (_lock)
        {
            return _isTakerAsleep = _requests.Count == 0 && !_isClosed;
        }
    }
}
