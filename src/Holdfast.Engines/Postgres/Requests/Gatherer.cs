using System.Diagnostics;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>
/// A queue with several connections behind it. If all connections are free, the requests of one socket round are sent together. Later
/// requests form the next batch, which waits for the running statement. A large or old batch takes another connection instead.
/// </summary>
/// <remarks>
/// Small batches cost a third of the throughput. Waiting for the end of the round gives 1.16 times the rate of GET with 32
/// clients. Continuing a request on the thread that reads the reply gives one client 1.35 times the rate. <c>SocketThreading</c>
/// has the method.
/// <para>
/// Other trials had pages with EXPIRE from 32 clients, in the set-up of bench/results/recommended.md on two cores. They took
/// turns for three to seven rounds, with tiered compilation off. Letting reads and commits take turns gained 21 %, but each read
/// would wait for the standby.
/// SCHED_BATCH with own socket threads gained 23 %, but on a busy web server each command would wait for a time slice. One
/// statement for all renewals of a batch gained 13 % at most.
/// </para>
/// </remarks>
internal sealed class Gatherer<TRequest, TResult>
    where TRequest : PostgresRequest<TResult>
{
    // Limits of a batch. Its last request may exceed them.
    private const int BatchKeys = 128;
    private const long BatchBytes = 4 * 1024 * 1024;

    private const long QueuedBytesMax = 64 * 1024 * 1024;

    /// <summary>With this much for each request, at most 16,384 wait.</summary>
    private const long LeastBytes = 4 * 1024;

    /// <summary>A statement costs far more than a row, so a smaller batch is not worth a second connection.</summary>
    private const int CrowdKeys = 32;

    /// <summary>Longer than a commit on a busy server. Otherwise load would split the batches, and so add to itself.</summary>
    private static readonly TimeSpan s_crowdPatience = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private readonly Queue<TRequest> _queue = [];
    private readonly Stack<ISender<TRequest>> _idle;
    private readonly bool _completesInline;
    private readonly Func<ValueTask>? _endOfRound;
    private readonly ITimer _patience;
    private TaskCompletionSource? _closing;
    private long _queuedBytes;
    private int _queuedKeys;

    /// <summary>The senders that are not idle.</summary>
    private int _busy;

    private bool _isPatienceRunning;

    /// <param name="senders">One for each connection.</param>
    /// <param name="endOfRound"><see cref="PostgresStoreOptions.EndOfRound"/>.</param>
    public Gatherer(
        IEnumerable<ISender<TRequest>> senders,
        bool completesInline,
        TimeProvider time,
        Func<ValueTask>? endOfRound = null
    )
    {
        (_idle, _completesInline, _endOfRound) = (new(senders.Reverse()), completesInline, endOfRound);
        _patience = time.CreateTimer(_ => Dispatch(isOverdue: true), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Returns false if the queue is full or closed. An empty queue takes a request of any size.</summary>
    public bool TryAdd(TRequest request)
    {
        lock (_lock)
        {
            if (_closing is not null || (_queue.Count > 0 && _queuedBytes + CostOf(request) > QueuedBytesMax))
            {
                return false;
            }

            _queue.Enqueue(request);
            (_queuedBytes, _queuedKeys) = (_queuedBytes + CostOf(request), _queuedKeys + request.Keys);
        }

        Dispatch(isOverdue: false);
        return true;
    }

    /// <summary>Refuses further requests. Completes when the waiting ones are done.</summary>
    public async Task CloseAsync()
    {
        lock (_lock)
        {
            _closing ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        Dispatch(isOverdue: false);
        await _closing.Task.ConfigureAwait(false);
        await _patience.DisposeAsync().ConfigureAwait(false);
    }

    private static long CostOf(TRequest request) => Math.Max(request.Bytes, LeastBytes);

    /// <summary>A bug fails its own requests, and costs no connection.</summary>
    private static async ValueTask SendAsync(ISender<TRequest> sender, List<TRequest> batch)
    {
        try
        {
            await sender.SendAsync(batch).ConfigureAwait(false);
        }
        catch (Exception bug)
        {
            batch.ForEach(request => request.TrySetException(bug));
        }
    }

    /// <summary>Starts an idle sender if the queue is worth one. Call it after each change, without the lock.</summary>
    private void Dispatch(bool isOverdue)
    {
        ISender<TRequest>? sender = null;
        bool isFirst;
        lock (_lock)
        {
            isFirst = _busy == 0;
            bool couldSend = _queue.Count > 0 && _idle.Count > 0;
            if (couldSend && (isFirst || isOverdue || _queuedKeys >= CrowdKeys))
            {
                (sender, _busy) = (_idle.Pop(), _busy + 1);
            }

            if (_isPatienceRunning != (couldSend && sender is null))
            {
                _isPatienceRunning = !_isPatienceRunning;
                _patience.Change(_isPatienceRunning ? s_crowdPatience : Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            }

            if (_busy == 0)
            {
                _closing?.TrySetResult();
            }
        }

        if (sender is not null)
        {
            _ = _completesInline ? ServeAsync(sender, isFirst) : Task.Run(() => ServeAsync(sender, isFirst));
        }
    }

    private async Task ServeAsync(ISender<TRequest> sender, bool isFirst)
    {
        Activity.Current = null; // a batch belongs to no caller's trace
        ValueTask round = isFirst && _endOfRound is not null ? _endOfRound() : default;
        if (!round.IsCompleted)
        {
            Dispatch(isOverdue: false); // starts the patience, in case the socket thread hangs
        }

        await round.ConfigureAwait(false);

        for (bool isStart = true; TakeBatchOrRest(sender, isStart) is [_, ..] batch; isStart = false)
        {
            // The requests before a large one do not wait for its statement.
            if (batch is [_, .., { Keys: > BatchKeys }])
            {
                await SendAsync(sender, batch[..^1]).ConfigureAwait(false);
                batch.RemoveRange(0, batch.Count - 1);
            }

            await SendAsync(sender, batch).ConfigureAwait(false);
        }
    }

    /// <summary>If the batch is empty, the sender is idle from now on.</summary>
    private List<TRequest> TakeBatchOrRest(ISender<TRequest> sender, bool isStart)
    {
        List<TRequest> batch = [];
        lock (_lock)
        {
            (bool isDue, int keys, long bytes) = (isStart || _busy == 1 || _queuedKeys >= CrowdKeys, 0, 0);
            while (isDue && keys < BatchKeys && bytes < BatchBytes && _queue.TryDequeue(out TRequest? request))
            {
                (_queuedBytes, _queuedKeys) = (_queuedBytes - CostOf(request), _queuedKeys - request.Keys);
                if (!request.Task.IsCompleted)
                {
                    batch.Add(request);
                    (keys, bytes) = (keys + request.Keys, bytes + request.Bytes);
                }
            }

            if (batch.Count == 0)
            {
                _idle.Push(sender);
                _busy--;
            }
        }

        Dispatch(isOverdue: false);
        return batch;
    }
}
