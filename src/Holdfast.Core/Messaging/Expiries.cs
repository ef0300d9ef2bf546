using System.Collections.Concurrent;
using System.Threading.Channels;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Messaging;

/// <summary>Finds the keys for the event <c>expired</c>: those that commands meet, and those that the store can list. Thread-safe.</summary>
/// <remarks>The instance that removes an entry sends its event. Only one can, so subscribers get the event once.</remarks>
/// <param name="isOn">Whether the event is on.</param>
/// <param name="found">Gets each expired key once, among all instances.</param>
public sealed class Expiries(IEntryStore store, Func<bool> isOn, Action<ExpiredKeys> found, TimeProvider time, ILogger logger)
{
    private const int MaxMissedKeys = 16 * 1024;
    private const int KeysPerLook = 128;

    private static readonly TimeSpan s_searchInterval = TimeSpan.FromSeconds(20);

    /// <summary>With the pause before it, a longer search breaks the promise of a minute.</summary>
    private static readonly TimeSpan s_longestSearch = TimeSpan.FromMinutes(1) - s_searchInterval;

    private readonly Channel<SessionKey> _missed = Channel.CreateBounded<SessionKey>(MaxMissedKeys);
    private readonly OnceAMinute _warning = new(time);
    private bool _cannotSearch;

    /// <summary>Keys that a command has met before the time of their expiry was confirmed. Spring asks for each key only once.</summary>
    private readonly ConcurrentDictionary<SessionKey, bool> _postponed = new();
    private bool _wasClockConfirmed = true;

    /// <summary>Null during a move.</summary>
    private IExpiredEntries? Entries => store.Capabilities.ExpiredEntries;

    /// <summary>Call this when the event is turned on or off.</summary>
    public void NoteClasses()
    {
        Entries?.KeepExpired(isOn());

        // A warning and no refusal: Spring Session turns the event on at its start, and touches its expired keys itself.
        var cannotSearch = isOn() && Entries is not null && store.Capabilities.Listing is not { CanList: true };
        if (!Interlocked.Exchange(ref _cannotSearch, cannotSearch) && cannotSearch)
        {
            logger.ExpiredEventsNeedListing();
        }
    }

    /// <summary>For keys that a commit is about to write or delete. The commit would remove all signs of their expiry.</summary>
    public async Task MeetAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken)
    {
        if (Entries is { } entries)
        {
            Report(await entries.TakeAsync(keys, cancellationToken));
        }
    }

    /// <summary>For a key that a read has missed. The read does not wait.</summary>
    public void MeetLater(SessionKey key)
    {
        if (!_missed.Writer.TryWrite(new(key.Utf8.ToArray())))
        {
            Warn("reads miss keys faster than the storage can be asked about them");
        }
    }

    /// <summary>Runs until the service stops.</summary>
    public Task RunAsync(CancellationToken stopping) => Task.WhenAll(MeetMissedAsync(stopping), SearchAsync(stopping));

    private async Task MeetMissedAsync(CancellationToken stopping)
    {
        while (await _missed.Reader.WaitToReadAsync(stopping))
        {
            List<SessionKey> keys = [];
            while (keys.Count < KeysPerLook && _missed.Reader.TryRead(out var key))
            {
                keys.Add(key);
            }

            await MeetAsync(keys, stopping);
        }
    }

    private async Task SearchAsync(CancellationToken stopping)
    {
        while (true)
        {
            NoteClasses(); // the end of a move brings the feature
            await Task.Delay(s_searchInterval, time, stopping);
            await RetryPostponedAsync(stopping);
            var began = time.GetTimestamp();
            for (var hasMore = true; hasMore && isOn() && Entries is { } entries; )
            {
                var step = await entries.TakeListedAsync(stopping);
                Report(step);
                hasMore = step.HasMore;
            }

            if (time.GetElapsedTime(began) > s_longestSearch)
            {
                Warn("the search for expired keys takes longer than a minute. Keys that a command meets are not affected");
            }
        }
    }

    private async Task RetryPostponedAsync(CancellationToken stopping)
    {
        var isConfirmed = !isOn() || Entries is not { IsClockConfirmed: false };
        if (_wasClockConfirmed && !isConfirmed)
        {
            logger.ExpiredEventsLate(
                "the storage's clock may be ahead, as after a jump, a reboot or a restore. Check the clock. If it is right, "
                    + "the delay ends by itself within two days"
            );
        }

        _wasClockConfirmed = isConfirmed;
        foreach (var keys in _postponed.Keys.Chunk(KeysPerLook))
        {
            var taken = isOn() && Entries is { } entries ? await entries.TakeAsync(keys, stopping) : ExpiredKeys.None;
            Report(taken);
            if (taken.Result.Status != StoreStatus.Ok)
            {
                return;
            }

            foreach (var key in keys.Except(taken.Unconfirmed))
            {
                _postponed.TryRemove(key, out _);
            }
        }
    }

    private void Postpone(IReadOnlyList<SessionKey> keys)
    {
        foreach (var key in keys.Where(key => !_postponed.ContainsKey(key)))
        {
            if (_postponed.Count >= MaxMissedKeys)
            {
                Warn("too many expired keys wait until the storage's clock is confirmed. Check the clock");
                return;
            }

            _postponed.TryAdd(new(key.Utf8.ToArray()), true);
        }
    }

    private void Report(ExpiredKeys taken)
    {
        Postpone(taken.Unconfirmed);
        if (taken.Keys.Count > 0)
        {
            found(taken);
        }

        if (taken.Result.Reason is { } reason)
        {
            Warn(reason);
        }
    }

    private void Warn(string reason)
    {
        if (_warning.TryTake())
        {
            logger.ExpiredEventsLate(reason);
        }
    }
}
