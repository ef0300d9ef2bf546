using Holdfast.Sessions;

namespace Holdfast.Embedded.Commit;

/// <summary>The requests that wait for the commit thread. That thread sleeps without spinning, and is woken only if it sleeps.</summary>
internal sealed class WriteQueue(int capacity)
{
    private readonly Queue<WriteRequest> _requests = new();
    private bool _isTakerAsleep;
    private volatile bool _isClosed;

    public bool IsClosed => _isClosed;

    /// <summary>Returns null, or the reason why the request was not added.</summary>
    public string? Add(WriteRequest request)
    {
        lock (_requests)
        {
            if (_isClosed || _requests.Count >= capacity)
            {
                return _isClosed ? "the store is closing" : "too many writes wait for the disk";
            }

            _requests.Enqueue(request);
            WakeTaker();
            return null;
        }
    }

    /// <summary>Refuses further requests. Those that wait can still be taken.</summary>
    public void Close()
    {
        lock (_requests)
        {
            _isClosed = true;
            WakeTaker();
        }
    }

    /// <summary>Waits for a request, and takes the waiting ones whose callers have not given up.</summary>
    /// <param name="mostBytes">The last request may exceed it.</param>
    /// <returns>False if the queue is closed and has nothing left.</returns>
    public bool Take(List<WriteRequest> taken, int most, long mostBytes, TimeSpan patience)
    {
        lock (_requests)
        {
            if (_requests.Count == 0 && !_isClosed)
            {
                _isTakerAsleep = true;
                Monitor.Wait(_requests, patience);
                _isTakerAsleep = false;
            }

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

    private void WakeTaker()
    {
        if (_isTakerAsleep)
        {
            _isTakerAsleep = false;
            Monitor.Pulse(_requests);
        }
    }
}
