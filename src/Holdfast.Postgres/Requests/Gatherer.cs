using System.Threading.Channels;

namespace Holdfast.Postgres.Requests;

/// <summary>
/// A queue with several connections behind it. A free connection takes a request at once. Requests that arrive while all are
/// busy form the next batch.
/// </summary>
internal sealed class Gatherer<TRequest, TResult>
    where TRequest : Request<TResult>
{
    // Limits of a batch. Its last request may exceed them.
    private const int BatchKeys = 128;
    private const long BatchBytes = 4 * 1024 * 1024;

    private const long QueuedBytesMax = 64 * 1024 * 1024;

    /// <summary>With this much for each request, at most 16,384 wait.</summary>
    private const long LeastBytes = 4 * 1024;

    private readonly Channel<TRequest> _queue;
    private readonly Task _serving;
    private long _queuedBytes;

    /// <param name="senders">One for each connection.</param>
    public Gatherer(IEnumerable<ISender<TRequest>> senders, bool completesInline)
    {
        _queue = Channel.CreateUnbounded<TRequest>(new() { AllowSynchronousContinuations = completesInline });
        _serving = Task.WhenAll(senders.Select(ServeAsync));
    }

    /// <summary>Returns false if the queue is full or closed. An empty queue takes a request of any size.</summary>
    public bool TryAdd(TRequest request)
    {
        long cost = CostOf(request);
        long queued = Interlocked.Add(ref _queuedBytes, cost);
        if ((queued <= QueuedBytesMax || queued == cost) && _queue.Writer.TryWrite(request))
        {
            return true;
        }

        Interlocked.Add(ref _queuedBytes, -cost);
        return false;
    }

    /// <summary>Refuses further requests. Completes when the waiting ones are done.</summary>
    public Task CloseAsync()
    {
        _queue.Writer.TryComplete();
        return _serving;
    }

    private static long CostOf(TRequest request) => Math.Max(request.Bytes, LeastBytes);

    private async Task ServeAsync(ISender<TRequest> sender)
    {
        List<TRequest> batch = [];
        while (await _queue.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            (int keys, long bytes) = (0, 0);
            while (keys < BatchKeys && bytes < BatchBytes && _queue.Reader.TryRead(out TRequest? request))
            {
                Interlocked.Add(ref _queuedBytes, -CostOf(request));
                if (!request.Task.IsCompleted)
                {
                    batch.Add(request);
                    (keys, bytes) = (keys + request.Keys, bytes + request.Bytes);
                }
            }

            if (batch.Count > 0)
            {
                await sender.SendAsync(batch).ConfigureAwait(false);
                batch.Clear();
            }
        }
    }
}
