using System.Security.Cryptography;
using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Messaging.Shared;

/// <summary>
/// Passes messages between instances through their storage. An instance without subscribers does nothing in the background.
/// </summary>
/// <remarks>
/// Each secret has its own registry and log. While a secret is replaced, an instance takes part in those of both. LISTEN and
/// NOTIFY would not pass PgBouncer's transaction mode, take only 8,000 bytes, and lose messages during a reconnect. Connections
/// between instances would need new ports and a second login. A table for messages would need grants and a migration, while
/// entries already have batches, receipts and failover.
/// </remarks>
internal sealed class SharedBus : IMessageBus
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan s_heartbeat = TimeSpan.FromMilliseconds(Member.HeartbeatMs);

    /// <summary>A commit in doubt is given up after this time, so that the next one can try.</summary>
    private static readonly TimeSpan s_writeTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_signOffTimeout = TimeSpan.FromSeconds(1);

    private readonly Subscriptions _subscriptions;
    private readonly SharedLog[] _logs;
    private readonly Registry[] _registries;
    private readonly RecordStore _entries;
    private readonly SharedRun _reading;
    private readonly SharedRun _announcing;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _lock = new();

    /// <summary>Is complete while this instance has subscribers, or the storage may have its row.</summary>
    private volatile TaskCompletionSource _membership = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="secrets">The previous one first.</param>
    public SharedBus(Subscriptions subscriptions, RecordStore entries, string[] secrets, TimeProvider time, ILogger logger)
    {
        (_subscriptions, _time, _logger) = (subscriptions, time, logger);
        OnceAMinute warning = new(time);
        var id = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
        byte[][] fingerprints = [.. secrets.Select(Registry.FingerprintOf)];
        _entries = entries;
        _logs = [.. secrets.Select(secret => new SharedLog(entries, secret, fingerprints))];
        _registries = [.. secrets.Select(secret => new Registry(entries, id, secret, fingerprints, WarnOfOtherSecret))];
        _reading = new(ReadAsync);
        _announcing = new(WriteAsync);

        void WarnOfOtherSecret()
        {
            if (warning.TryTake())
            {
                logger.OtherListingKey();
            }
        }
    }

    public async ValueTask<IAudience> FindAudienceAsync(CancellationToken cancellationToken) =>
        await ReadAudienceAsync(cancellationToken);

    public async ValueTask SendAsync(IReadOnlyList<Message> messages, CancellationToken cancellationToken)
    {
        var audience = await ReadAudienceAsync(cancellationToken);
        if (messages.Where(message => audience.MayReceive(message.Channel)).ToList() is [_, ..] wanted)
        {
            await SharedLog.AppendAsync(_entries, _logs, wanted, cancellationToken);
            if (_subscriptions.HasShared)
            {
                _ = TryAsync(CatchUpAsync); // the subscribers of this instance need not wait for the next poll
            }
        }
    }

    /// <summary>Delivers all messages so far. After that, a new subscription gets none that is older, and an old one has them all.</summary>
    public Task CatchUpAsync() => _reading.RunAsync();

    /// <summary>Tells the other instances of this one's subscriptions. After that, they send what the subscribers need.</summary>
    public Task AnnounceAsync()
    {
        lock (_lock)
        {
            _membership.TrySetResult();
        }

        return _announcing.RunAsync();
    }

    /// <summary>As <see cref="AnnounceAsync"/>, for a caller that does not wait. After a failure, the next heartbeat makes up for it.</summary>
    public void AnnounceSoon() => _ = TryAsync(AnnounceAsync);

    /// <summary>Reads the log and renews this instance's row while it has subscribers, until the service stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        // The first of both to end does so by a stop or by a bug.
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task[] loops = [RepeatAsync(_reading, s_pollInterval, ending.Token), RepeatAsync(_announcing, s_heartbeat, ending.Token)];
        var first = await Task.WhenAny(loops);
        await ending.CancelAsync();
        if (_membership.Task.IsCompleted)
        {
            // After a stop, the subscribers have left. They would count until the row is silent.
            await _announcing
                .RunAsync()
                .WaitAsync(s_signOffTimeout, _time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await first;
    }

    private static async Task TryAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (StoreFailedException)
        {
            // The store reports its failures, and the next round tries again.
        }
    }

    private async Task RepeatAsync(SharedRun run, TimeSpan interval, CancellationToken stopping)
    {
        while (true)
        {
            await _membership.Task.WaitAsync(stopping);
            await Task.Delay(interval, _time, stopping);
            await TryAsync(run.RunAsync).WaitAsync(stopping);
        }
    }

    private async Task<SharedAudience> ReadAudienceAsync(CancellationToken cancellationToken)
    {
        var members = await Task.WhenAll(_registries.Select(registry => registry.ReadAsync(cancellationToken)));
        return new([.. members.SelectMany(some => some).DistinctBy(topics => topics.Member.Id)], _entries.NowMs);
    }

    private async Task ReadAsync()
    {
        foreach (var log in _logs)
        {
            await log.FollowAsync(() => _subscriptions.HasShared, _subscriptions.Deliver, NoteGap, CancellationToken.None);
        }
    }

    private async Task WriteAsync()
    {
        using CancellationTokenSource timeout = new(s_writeTimeout, _time);
        var hasRow = false;
        try
        {
            foreach (var registry in _registries)
            {
                hasRow |= await registry.WriteAsync(_subscriptions, timeout.Token);
            }
        }
        catch (OperationCanceledException)
        {
            throw StoreFailedException.Of(WriteResult.Unavailable("the storage has not confirmed the subscriptions"));
        }

        lock (_lock)
        {
            if (!hasRow && !_subscriptions.HasShared && _membership.Task.IsCompleted)
            {
                _membership = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }
    }

    private void NoteGap()
    {
        _logger.MessagesMissed();
        _subscriptions.DropAll(DropReason.Gap);
    }
}
