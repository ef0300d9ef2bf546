namespace Holdfast.Messaging;

/// <summary>One connection's subscriptions, and the messages that it has yet to send. Any thread may add a message or drop it.</summary>
/// <param name="dropped">Is called once, with the reason, when the subscriber would miss a message. The connection must then end.</param>
public sealed class Subscriber(IMessageBudget budget, Action<DropReason> dropped) : IDisposable
{
    /// <summary>The hard limit that Redis has by default.</summary>
    public const int MaxQueuedBytes = 32 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly Queue<Delivery> _queue = [];
    private readonly CancellationTokenSource _ended = new();
    private TaskCompletionSource? _arrival;
    private Task? _needed;
    private long _bytes;
    private long _takenBytes;
    private long _reserved;
    private bool _hasEnded;

    /// <summary>Only <see cref="Subscriptions"/> changes them, on the connection's behalf.</summary>
    public TopicSet Topics { get; } = new();

    /// <summary>Is cancelled when the connection has no more use for messages.</summary>
    public CancellationToken Ended => _ended.Token;

    public bool IsDropped { get; private set; }

    public int Queued
    {
        get
        {
            lock (_lock)
            {
                return _queue.Count;
            }
        }
    }

    /// <summary>So many queued messages are older than the last change of the topics. They must leave before its confirmation.</summary>
    public int QueuedBeforeChange { get; private set; }

    public void Add(Delivery delivery)
    {
        lock (_lock)
        {
            if (_hasEnded)
            {
                return;
            }

            // An empty queue takes a message of any size that a client can publish.
            var bytes = _bytes + delivery.Message.Size;
            if ((bytes <= MaxQueuedBytes || _bytes == 0) && budget.TryCover(ref _reserved, bytes))
            {
                _bytes = bytes;
                _queue.Enqueue(delivery);
                Wake();
                return;
            }
        }

        Drop(DropReason.TooSlow);
    }

    /// <summary>The old store of a move can have sent messages for a new topic already. From the first of them on, all must wait.</summary>
    /// <param name="hadTopic">Whether the subscriber had a topic before the change.</param>
    public void NoteChange(Func<Topic, bool> hadTopic)
    {
        lock (_lock)
        {
            QueuedBeforeChange = _queue.TakeWhile(delivery => hadTopic(delivery.Topic)).Count();
        }
    }

    /// <summary>The message still counts in the budget until <see cref="NoteSent"/>.</summary>
    public bool TryTake(out Delivery delivery)
    {
        lock (_lock)
        {
            if (!_queue.TryDequeue(out delivery))
            {
                return false;
            }

            _takenBytes += delivery.Message.Size;
            QueuedBeforeChange = Math.Max(QueuedBeforeChange - 1, 0);
            return true;
        }
    }

    public void NoteSent()
    {
        lock (_lock)
        {
            (_bytes, _takenBytes) = (_bytes - _takenBytes, 0);
            budget.TryCover(ref _reserved, _bytes);
            if (_queue is { Count: 0, Capacity: > 1024 })
            {
                _queue.TrimExcess();
            }
        }
    }

    /// <summary>Completes when a message is queued, or the subscriber is dropped.</summary>
    public Task WhenNeededAsync()
    {
        lock (_lock)
        {
            return _queue.Count > 0 || _hasEnded ? Task.CompletedTask : _needed ??= WaitAsync();
        }

        // Task.WhenAny on the source's own task would leave a simulation's thread.
        async Task WaitAsync() => await (_arrival = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
    }

    public void Drop(DropReason reason)
    {
        if (TryEnd(isDropped: true))
        {
            dropped(reason);
        }
    }

    /// <remarks><see cref="_ended"/> has no timer to release, and other threads may still use its token.</remarks>
    public void Dispose()
    {
        TryEnd(isDropped: false);
        _ended.Cancel();
    }

    private bool TryEnd(bool isDropped)
    {
        lock (_lock)
        {
            if (_hasEnded)
            {
                return false;
            }

            (_hasEnded, IsDropped, _bytes, _takenBytes, QueuedBeforeChange) = (true, isDropped, 0, 0, 0);
            _queue.Clear();
            budget.TryCover(ref _reserved, 0);
            Wake();
            return true;
        }
    }

    private void Wake()
    {
        _arrival?.SetResult();
        (_arrival, _needed) = (null, null);
    }
}

/// <summary>Why a subscriber is disconnected. As on Redis, that is how a client learns that it has missed messages.</summary>
public enum DropReason
{
    /// <summary>It does not read its messages.</summary>
    TooSlow,

    /// <summary>Messages were lost on their way to this instance. The log has the cause.</summary>
    Gap,

    /// <summary>Its token was revoked.</summary>
    NotLoggedIn,
}
