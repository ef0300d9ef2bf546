using System.Threading.Channels;

namespace Holdfast.Postgres.Requests;

/// <summary>
/// A queue with several connections behind it. If all connections are free, the requests of one socket round are sent together. Later
/// requests form the next batch, which waits for the running statement. A large or old batch takes another connection instead.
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

    /// <summary>A statement costs far more than a row, so a smaller batch is not worth a second connection.</summary>
    private const int CrowdKeys = 16;

    private static readonly TimeSpan s_crowdPatience = TimeSpan.FromMilliseconds(2);

    private readonly TimeProvider _time;
    private readonly Func<ValueTask>? _endOfRound;
    private readonly Channel<TRequest> _queue;
    private readonly Task _serving;
    private long _queuedBytes;
    private int _queuedKeys;
    private int _busy;
    private TaskCompletionSource? _crowd;

    /// <param name="senders">One for each connection.</param>
    /// <param name="endOfRound"><see cref="PostgresStoreOptions.EndOfRound"/>.</param>
    public Gatherer(
        IEnumerable<ISender<TRequest>> senders,
        bool completesInline,
        TimeProvider time,
        Func<ValueTask>? endOfRound = null
    )
    {
        (_time, _endOfRound) = (time, endOfRound);
        _queue = Channel.CreateUnbounded<TRequest>(new() { AllowSynchronousContinuations = completesInline });
        _serving = Task.WhenAll(senders.Select(ServeAsync));
    }

    /// <summary>Returns false if the queue is full or closed. An empty queue takes a request of any size.</summary>
    public bool TryAdd(TRequest request)
    {
        long cost = CostOf(request);
        long queued = Interlocked.Add(ref _queuedBytes, cost);
        Interlocked.Add(ref _queuedKeys, request.Keys);
        if ((queued <= QueuedBytesMax || queued == cost) && _queue.Writer.TryWrite(request))
        {
            if (Volatile.Read(ref _queuedKeys) >= CrowdKeys)
            {
                Interlocked.Exchange(ref _crowd, null)?.TrySetResult();
            }

            return true;
        }

        Uncount(request);
        return false;
    }

    /// <summary>Refuses further requests. Completes when the waiting ones are done.</summary>
    public Task CloseAsync()
    {
        _queue.Writer.TryComplete();
        return _serving;
    }

    private static long CostOf(TRequest request) => Math.Max(request.Bytes, LeastBytes);

    private void Uncount(TRequest request)
    {
        Interlocked.Add(ref _queuedBytes, -CostOf(request));
        Interlocked.Add(ref _queuedKeys, -request.Keys);
    }

    /// <summary>Returns false when the queue is closed and empty.</summary>
    private async ValueTask<bool> WaitForRequestsAsync()
    {
        ValueTask<bool> waiting = _queue.Reader.WaitToReadAsync();
        bool wasIdle = !waiting.IsCompleted;
        bool isOpen = await waiting.ConfigureAwait(false);

        // The first request wakes all senders on the thread that is still receiving the others. Only one waits for that thread.
        if (isOpen && wasIdle && _endOfRound is not null && Interlocked.CompareExchange(ref _busy, 1, 0) == 0)
        {
            await _endOfRound().ConfigureAwait(false);
            Interlocked.Decrement(ref _busy);
        }

        return isOpen;
    }

    private async Task ServeAsync(ISender<TRequest> sender)
    {
        List<TRequest> batch = [];
        while (await WaitForRequestsAsync().ConfigureAwait(false))
        {
            if (Volatile.Read(ref _busy) > 0 && Volatile.Read(ref _queuedKeys) < CrowdKeys)
            {
                TaskCompletionSource crowd = new();
                Volatile.Write(ref _crowd, crowd);
                await crowd.Task.WaitAsync(s_crowdPatience, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            (int keys, long bytes) = (0, 0);
            while (keys < BatchKeys && bytes < BatchBytes && _queue.Reader.TryRead(out TRequest? request))
            {
                Uncount(request);
                if (!request.Task.IsCompleted)
                {
                    batch.Add(request);
                    (keys, bytes) = (keys + request.Keys, bytes + request.Bytes);
                }
            }

            if (batch.Count > 0)
            {
                Interlocked.Increment(ref _busy);

                // The requests before a large one do not wait for its statement.
                if (batch is [_, .., { Keys: > BatchKeys }])
                {
                    await sender.SendAsync(batch[..^1]).ConfigureAwait(false);
                    batch.RemoveRange(0, batch.Count - 1);
                }

                await sender.SendAsync(batch).ConfigureAwait(false);
                Interlocked.Decrement(ref _busy);
                batch.Clear();
            }
        }
    }
}
