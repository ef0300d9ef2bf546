using System.Diagnostics.CodeAnalysis;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>The requests that wait for the commit thread. That thread sleeps without spinning, and is woken only if it sleeps.</summary>
/// <remarks>It is woken outside the lock. Otherwise it would find the lock taken, and need a second wake-up.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "A caller may still set the event after the commit thread has ended.")]
internal sealed class WriteQueue(int capacity)
{
    private readonly Lock _lock = new();

    /// <summary>The commit thread holds this lock except while it sleeps. Whoever holds it may do that thread's work.</summary>
    private readonly Lock _writer = new();

    private readonly Queue<WriteRequest> _requests = new();
    private readonly AutoResetEvent _wakeUp = new(initialState: false);
    private bool _isTakerAsleep;
    private volatile bool _isClosed;

    public bool IsClosed => _isClosed;

    /// <summary>Returns null, or the reason why the request was not added.</summary>
    /// <param name="wakes">False if the caller will call <see cref="TryBorrowWriter"/> or <see cref="Wake"/> soon.</param>
    public string? Add(WriteRequest request, bool wakes = true)
    {
        bool mustWake;
        lock (_lock)
        {
            if (_isClosed || _requests.Count >= capacity)
            {
                return _isClosed ? "the store is closing" : "too many writes wait for the disk";
            }

            _requests.Enqueue(request);
            mustWake = wakes && _isTakerAsleep;
            _isTakerAsleep &= !mustWake;
        }

        if (mustWake)
        {
            _wakeUp.Set();
        }

        return null;
    }

    /// <summary>Wakes the commit thread if it sleeps although requests wait.</summary>
    public void Wake()
    {
        bool mustWake;
        lock (_lock)
        {
            mustWake = _isTakerAsleep && _requests.Count > 0;
            _isTakerAsleep &= !mustWake;
        }

        if (mustWake)
        {
            _wakeUp.Set();
        }
    }

    /// <summary>The commit thread calls this first.</summary>
    public void BecomeWriter() => _writer.Enter();

    /// <summary>If the commit thread sleeps, this keeps it from working until <see cref="ReturnWriter"/>.</summary>
    public bool TryBorrowWriter() => !_isClosed && !_writer.IsHeldByCurrentThread && _writer.TryEnter();

    public void ReturnWriter() => _writer.Exit();

    /// <summary>Takes all waiting requests if each of them is quick, and otherwise none.</summary>
    public void TakeIfAll(List<WriteRequest> taken, int most, Predicate<WriteRequest> isQuick)
    {
        lock (_lock)
        {
            if (_requests.Count > most)
            {
                return;
            }

            foreach (WriteRequest request in _requests)
            {
                if (!isQuick(request))
                {
                    return;
                }
            }

            while (_requests.TryDequeue(out WriteRequest? request))
            {
                if (request.TryTake())
                {
                    taken.Add(request);
                }
            }
        }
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
            _writer.Exit();
            _wakeUp.WaitOne(timeout);
            _writer.Enter();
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
