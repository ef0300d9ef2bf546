using System.Text;
using Holdfast.Observing;
using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Messaging;

/// <summary>Knows which key events are on, in all instances, and sends them. Thread-safe.</summary>
/// <remarks>
/// The storage keeps the value from <c>CONFIG SET</c>, because Spring sends that command only when Spring starts. The value holds until
/// the setting changes.
/// </remarks>
public sealed class KeyEvents
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromSeconds(1);
    private static readonly SessionKey s_key = RecordFamilies.Messages.KeyOf("key-events");

    private readonly KeyEventClasses _configured;
    private readonly IEntryStore _store;
    private readonly RecordStore _entries;
    private readonly bool _isShared;
    private readonly Broker _broker;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _lock = new();
    private volatile KeyEventClasses _classes = KeyEventClasses.None;
    private long _sets;

    /// <param name="isShared">Whether another instance can change them.</param>
    public KeyEvents(
        KeyEventClasses configured,
        IEntryStore store,
        RecordStore entries,
        bool isShared,
        Broker broker,
        TimeProvider time,
        ILogger logger
    )
    {
        (_configured, _store, _entries, _isShared, _broker, _time, _logger) = (
            configured,
            store,
            entries,
            isShared,
            broker,
            time,
            logger
        );
        Expiries = new(store, () => Classes.SendsExpired, SendExpired, time, logger);
        if (store.WhyUnsupported(default, Need.Messages) is not { } limitation)
        {
            Use(configured, "redis.notify_keyspace_events");
        }
        else if (configured != KeyEventClasses.None)
        {
            logger.KeyEventsUnsupported(limitation.Explain("key events"));
        }
    }

    public KeyEventClasses Classes => _classes;

    public Expiries Expiries { get; }

    /// <summary>The messages for a delete that has been committed.</summary>
    public IEnumerable<Message> MessagesOfDelete(SessionKey key) => KeyEvent.MessagesFor(Classes, KeyEvent.Del, key);

    /// <summary>Nobody waits for these events, so a storage that takes no writes holds up no read.</summary>
    /// <remarks>The store has removed the entries, so the history needs a record of each.</remarks>
    private void SendExpired(ExpiredKeys taken)
    {
        foreach (var (key, entry) in taken.Keys.Zip(taken.Entries))
        {
            _broker.Users?.AddRecord(_broker.Users.PutOf(key, KeyRecord.Of(entry)));
        }

        _ = _broker.SendAsync([.. taken.Keys.SelectMany(key => KeyEvent.MessagesFor(Classes, KeyEvent.Expired, key))]);
    }

    /// <summary>Reads what <c>CONFIG SET</c> has last said on any instance.</summary>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        var sets = Volatile.Read(ref _sets);
        var stored = (await _entries.ReadAsync([s_key], cancellationToken))[0].Bytes;
        var said =
            Encoding.ASCII.GetString(stored ?? []).Split(' ') is [var letters, var setting] && setting == _configured.Letters
                ? KeyEventClasses.Parse(letters)
                : null;
        lock (_lock)
        {
            if (sets == _sets) // otherwise the read may be older than a CONFIG SET of this instance
            {
                Use(said ?? _configured, said is null ? "redis.notify_keyspace_events" : "CONFIG SET");
            }
        }
    }

    /// <summary>Completes when all instances that can read the storage have the new classes.</summary>
    /// <param name="client">Its address, for the log.</param>
    /// <exception cref="StoreFailedException">The storage or the old store of a move has failed.</exception>
    public async Task SetAsync(KeyEventClasses classes, string client, CancellationToken cancellationToken)
    {
        if (await _broker.FindOldBusAsync(cancellationToken) is { } old)
        {
            await old.AddKeyEventsAsync(classes.Letters, cancellationToken);
        }

        await LoadAsync(cancellationToken);
        if (classes == Classes)
        {
            return;
        }

        var bytes = Encoding.ASCII.GetBytes($"{classes.Letters} {_configured.Letters}");
        await _entries.TryCommitAsync([OwnRecord.Put(s_key, bytes, endsAtMs: 0)], cancellationToken);
        lock (_lock)
        {
            _sets++;
            Use(classes, $"CONFIG SET from {client}");
        }

        await Task.Delay(_isShared ? 1.25 * s_pollInterval : TimeSpan.Zero, _time, cancellationToken);
    }

    /// <summary>Follows the classes and looks for expired keys, until the service stops.</summary>
    public Task RunAsync(CancellationToken stopping) =>
        _store.Supports(Need.Messages)
            ? Task.WhenAll(FollowAsync(stopping), Expiries.RunAsync(stopping))
            : Task.Delay(Timeout.InfiniteTimeSpan, _time, stopping);

    private async Task FollowAsync(CancellationToken stopping)
    {
        while (true)
        {
            try
            {
                await LoadAsync(stopping);
                if (!_isShared)
                {
                    return;
                }
            }
            catch (StoreFailedException)
            {
                // The store reports its failures.
            }

            await Task.Delay(s_pollInterval, _time, stopping);
        }
    }

    private void Use(KeyEventClasses classes, string source)
    {
        if (classes == _classes)
        {
            return;
        }

        _classes = classes;
        Expiries.NoteClasses();
        _logger.KeyEventsChanged(classes.Letters, source);
        if (classes.NamesMore)
        {
            _logger.KeyEventsIncomplete(classes.Letters);
        }
    }
}
