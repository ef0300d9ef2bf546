using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>The changes of one caller for the commit thread, and the task that the caller awaits.</summary>
/// <remarks>
/// The commit thread reads the caller's memory, so a cancellation may complete the task only while the request is in the queue. The first call
/// of <see cref="TryTake"/> decides: the commit thread takes the request, or the cancellation drops it.
/// </remarks>
internal sealed class WriteRequest(ReadOnlyMemory<Change> changes) : TaskCompletionSource<WriteResult>
{
    private CancellationTokenRegistration _registration;
    private bool _isTaken;

    public ReadOnlySpan<Change> Changes => changes.Span;

    /// <summary>True if it may use the reserve of a full disk.</summary>
    public bool OnlyDeletes => !EndsGeneration && !WritesValue;

    public bool WritesValue
    {
        get
        {
            foreach (ref readonly Change change in Changes)
            {
                if (change.AddsData)
                {
                    return true;
                }
            }

            return Rewrites is not null;
        }
    }

    /// <summary>True if each of its puts saves the bytes that are stored. The puts then get slack, as renewals do.</summary>
    public bool OnlyRenews { get; init; }

    /// <summary>Null for a request with changes.</summary>
    public List<EntryRewrite>? Rewrites { get; init; }

    /// <summary>True to end the active generation of the journal first, so that a merge gives RocksDB all earlier writes.</summary>
    public bool EndsGeneration { get; init; }

    /// <summary>The result if the commit succeeds. The commit thread decides it.</summary>
    public WriteResult Outcome { get; set; } = WriteResult.Ok;

    /// <summary>The caller's task. Call this once, before the request is queued.</summary>
    public Task<WriteResult> Begin(CancellationToken cancellationToken)
    {
        _registration = cancellationToken.UnsafeRegister(static (request, token) => ((WriteRequest)request!).Cancel(token), this);
        return Task;
    }

    /// <summary>Takes the request for the commit thread. Returns false if the caller has cancelled the request.</summary>
    public bool TryTake() => !Interlocked.Exchange(ref _isTaken, true);

    /// <summary>Completes the caller's task. The continuation may run inside this call.</summary>
    public void Complete(WriteResult result)
    {
        _registration.Unregister();
        SetResult(result);
    }

    /// <summary>Completes a request that was never queued.</summary>
    public void Refuse(WriteResult result)
    {
        if (TryTake())
        {
            Complete(result);
        }
    }

    private void Cancel(CancellationToken token)
    {
        if (TryTake())
        {
            // The caller never continues on the thread that cancels.
            ThreadPool.UnsafeQueueUserWorkItem(
                static work => work.request.SetException(new OperationCanceledException(work.token)), (request: this, token), preferLocal: false);
        }
    }
}
