using System.Diagnostics.Metrics;
using Holdfast.Messaging.Shared;
using Holdfast.Observing;
using Holdfast.Options;
using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Messaging;

/// <summary>Publish and subscribe for one instance. It chooses the bus, and waits for it as a command waits for the storage. Thread-safe.</summary>
/// <remarks>A message takes one bus, and a subscriber listens to all that may be in use. So the end of a move loses and repeats nothing.</remarks>
public sealed class Broker
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <summary>The first attempt gets this time, even if <c>redis.storage_wait</c> is shorter.</summary>
    private static readonly TimeSpan s_shortestTimeout = TimeSpan.FromSeconds(5);

    private readonly SharedBus? _shared;
    private readonly IOldBus? _old;

    /// <summary>Null if all messages stay within this process.</summary>
    private readonly Sender? _sender;
    private readonly IMessageBudget _budget;
    private readonly MessageMetrics _metrics;
    private readonly TimeSpan _storageWait;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly OnceAMinute _lossWarning;

    public Broker(
        RedisOptions options,
        IEntryStore store,
        IMessageBudget budget,
        IMeterFactory meters,
        TimeProvider time,
        ILogger logger,
        IOldBus? oldBus = null
    )
    {
        (_storageWait, _time, _logger, _lossWarning) = (options.StorageWait, time, logger, new(time));
        _budget = budget;
        _metrics = new(meters, () => Subscriptions.Subscribers);
        RecordStore entries = new(store) { DoubtTimer = time };
        if (store.MessageSecrets is [_, ..] secrets)
        {
            _shared = new(Subscriptions, entries, secrets, time, logger);
        }

        _old = oldBus;
        _sender = _shared is null && _old is null ? null : new(SendNowAsync, NoteLost, _budget);
        Events = new(
            KeyEventClasses.Parse(options.NotifyKeyspaceEvents ?? "")!,
            store,
            entries,
            isShared: _shared is not null,
            this,
            time,
            logger
        );
    }

    public Subscriptions Subscriptions { get; } = new();

    public KeyEvents Events { get; }

    /// <summary>Gets the keys that the event <c>expired</c> removes.</summary>
    public IUserObserver? Users { get; init; }

    /// <summary>They last as long as the service.</summary>
    public IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> Loops()
    {
        if (_sender is not null)
        {
            yield return ("messages", _sender.RunAsync);
        }

        if (_shared is not null)
        {
            yield return ("subscriptions", _shared.RunAsync);
        }

        yield return ("key events", Events.RunAsync);
    }

    /// <inheritdoc cref="Subscriber(IMessageBudget, Action{DropReason})"/>
    public Subscriber CreateSubscriber(Action<DropReason> dropped) => new(_budget, reason =>
        {
            _metrics.CountDrop(reason);
            dropped(reason);
        });

    /// <summary>The old store of a move if messages take its bus now; otherwise null.</summary>
    /// <exception cref="StoreFailedException">That is not known now.</exception>
    public async ValueTask<IOldBus?> FindOldBusAsync(CancellationToken cancellationToken) =>
        _old is not null && await _old.IsInUseAsync(cancellationToken) ? _old : null;

    /// <exception cref="StoreFailedException">The bus has failed.</exception>
    public async ValueTask<IAudience> FindAudienceAsync(CancellationToken cancellationToken) =>
        await FindOldBusAsync(cancellationToken) is { } old
            ? await old.FindAudienceAsync(Subscriptions, cancellationToken)
            : await (_shared?.FindAudienceAsync(cancellationToken) ?? new(Subscriptions));

    /// <summary>The messages have their place in the order when this returns its task, which never fails.</summary>
    public Task<WriteResult> SendAsync(IReadOnlyList<Message> messages)
    {
        _metrics.CountSent(messages.Count);
        if (_shared is not null || _old is { MayBeInUse: true })
        {
            return _sender!.SendAsync(messages);
        }

        Subscriptions.Deliver(messages);
        return Task.FromResult(WriteResult.Ok);
    }

    /// <summary>Completes when the publishers of all instances know the change. After a failure, the heartbeat tells them later.</summary>
    /// <inheritdoc cref="Subscriptions.Change(Subscriber, IEnumerable{KeyValuePair{Topic, bool}})"/>
    public async Task ChangeAsync(Subscriber subscriber, IReadOnlyDictionary<Topic, bool> changes, CancellationToken stopped)
    {
        var shared = changes.Keys.Any(topic => !topic.IsProbe) ? _shared : null;
        if (shared is not null)
        {
            await RetryAsync(token => shared.CatchUpAsync().WaitAsync(token), stopped);
        }

        // The old store must have stopped sending for a topic before the client hears that it has unsubscribed.
        if (
            _old is { MayBeInUse: true }
            && await RetryAsync(token => _old.MirrorAsync(subscriber, changes, token), stopped) is { Reason: { } reason }
        )
        {
            _logger.SubscriberCutOff(reason);
            subscriber.Drop(DropReason.Gap);
        }

        Subscriptions.Change(subscriber, changes);
        if (shared is not null)
        {
            await RetryAsync(token => shared.AnnounceAsync().WaitAsync(token), stopped);
        }
    }

    /// <summary>Lets the subscribers connect again when the bus of a move out comes into use. Runs until the service stops.</summary>
    public async Task FollowMoveOutAsync(Task switched, CancellationToken stopping)
    {
        await switched.WaitAsync(stopping);
        Subscriptions.DropAll(DropReason.Gap);
        if (
            Events.Classes.Letters is [_, ..] letters
            && await RetryAsync(token => _old!.AddKeyEventsAsync(letters, token), stopping) is { Reason: { } reason }
        )
        {
            _logger.KeyEventsNotPassedOn(letters, reason);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, _time, stopping);
    }

    /// <summary>Ends all subscriptions of a connection.</summary>
    public void Remove(Subscriber subscriber)
    {
        var topics = subscriber.Topics.Ending();
        Subscriptions.Change(subscriber, topics);
        subscriber.Dispose();
        if (topics.Keys.Any(topic => !topic.IsProbe))
        {
            _shared?.AnnounceSoon();
        }
    }

    private async ValueTask<IMessageBus> FindBusAsync(CancellationToken cancellationToken) =>
        await FindOldBusAsync(cancellationToken) ?? _shared ?? (IMessageBus)Subscriptions;

    /// <summary>A stop gives the messages one more attempt.</summary>
    private Task<WriteResult> SendNowAsync(IReadOnlyList<Message> messages, CancellationToken stopping) =>
        RetryAsync(async token => await (await FindBusAsync(token)).SendAsync(messages, token), CancellationToken.None, stopping);

    /// <summary>Repeats work while the storage is away.</summary>
    /// <param name="stopped">Ends the attempt.</param>
    /// <param name="lastAttempt">Lets no further attempt begin.</param>
    private async Task<WriteResult> RetryAsync(
        Func<CancellationToken, Task> work,
        CancellationToken stopped,
        CancellationToken lastAttempt = default
    )
    {
        using CancellationTokenSource timeout = new(_storageWait > s_shortestTimeout ? _storageWait : s_shortestTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopped);
        await using var hurry = lastAttempt.Register(() => timeout.CancelAfter(s_shortestTimeout));
        var began = _time.GetTimestamp();
        var result = WriteResult.Unavailable("the storage has not answered in time");
        try
        {
            while (true)
            {
                try
                {
                    await work(either.Token);
                    return WriteResult.Ok;
                }
                catch (StoreFailedException failure)
                {
                    result = failure.Result;
                }

                if (!result.IsOutage() || lastAttempt.IsCancellationRequested || _time.GetElapsedTime(began) >= _storageWait)
                {
                    return result;
                }

                await Task.Delay(s_pause, _time, either.Token);
            }
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            return result;
        }
    }

    private void NoteLost(int count, WriteResult failure)
    {
        _metrics.CountLost(count);
        if (_lossWarning.TryTake())
        {
            _logger.MessagesLost(failure.Reason ?? failure.Status.ToString());
        }
    }
}
