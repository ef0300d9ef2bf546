using System.Collections.Concurrent;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>Requests to be used again, so that a new one allocates no memory. Thread-safe.</summary>
internal sealed class RequestPool(bool completeInline)
{
    private const int KeepMax = 1024;

    private readonly ConcurrentBag<Request> _free = [];
    private int _count;

    public Request Rent()
    {
        if (!_free.TryTake(out Request? request))
        {
            return new Request(this, completeInline);
        }

        Interlocked.Decrement(ref _count);
        return request;
    }

    public void Return(Request request)
    {
        if (Volatile.Read(ref _count) < KeepMax)
        {
            Interlocked.Increment(ref _count);
            _free.Add(request);
        }
    }
}
