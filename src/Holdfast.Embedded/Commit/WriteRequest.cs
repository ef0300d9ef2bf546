using System.Buffers;
using Holdfast.Sessions;

namespace Holdfast.Embedded.Commit;

/// <summary>The operation of a <see cref="WriteRequest"/>.</summary>
internal enum WriteKind
{
    Set,
    SetIfAbsent,
    SetIfPresent,
    Touch,

    /// <summary>As <see cref="Touch"/>, if the entry still has the request's value.</summary>
    Renew,
    Delete,
    DeleteIfPresent,
}

/// <summary>One write or delete for the commit thread, and the task that the caller awaits.</summary>
/// <remarks>
/// The commit thread reads the caller's memory, so a cancellation may complete the task only while the request is in the queue. The first call
/// of <see cref="TryTake"/> decides: the commit thread takes the request, or the cancellation drops it.
/// </remarks>
internal sealed record WriteRequest(WriteKind Kind, SessionKey Key, ReadOnlySequence<byte> Value = default, SessionTtl Ttl = default)
{
    private readonly TaskCompletionSource<WriteResult> _completion = new();
    private CancellationTokenRegistration _registration;
    private bool _isTaken;

    public bool IsDelete => Kind is WriteKind.Delete or WriteKind.DeleteIfPresent;

    public bool IsRenewal => Kind is WriteKind.Touch or WriteKind.Renew;

    /// <summary>Whether the outcome depends on the entry that is there.</summary>
    public bool IsConditional => Kind is not (WriteKind.Set or WriteKind.Delete);

    /// <summary>The result if the commit succeeds. The commit thread decides it.</summary>
    public WriteResult Outcome { get; set; } = WriteResult.Ok;

    /// <summary>The caller's task. Call this once, before the request is queued.</summary>
    public Task<WriteResult> Begin(CancellationToken cancellationToken)
    {
        _registration = cancellationToken.UnsafeRegister(static (request, token) => ((WriteRequest)request!).Cancel(token), this);
        return _completion.Task;
    }

    /// <summary>Takes the request for the commit thread. Returns false if the caller has cancelled the request.</summary>
    public bool TryTake() => !Interlocked.Exchange(ref _isTaken, true);

    /// <summary>Completes the caller's task. The continuation may run inside this call.</summary>
    public void Complete(WriteResult result)
    {
        _registration.Unregister();
        _completion.SetResult(result);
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
                static work => work._completion.SetException(new OperationCanceledException(work.token)), (_completion, token), preferLocal: false);
        }
    }
}
