using System.Collections.Concurrent;
using System.Globalization;
using Holdfast.Limiting;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Watching.History;

namespace Holdfast.Watching;

/// <summary>Tells an application with a wrong password from a stranger: Holdfast has served keys to its address before, and serves none now. Thread-safe.</summary>
/// <remarks>A new password often comes with a restart, so the instances share the addresses in the history of keys.</remarks>
internal sealed class Applications(KeyHistory history, IEntryStore store)
{
    private const int MaxAddresses = 256;

    /// <summary>Only names a record of the history, and is no stored key.</summary>
    private static readonly SessionKey s_record = new("\0applications"u8.ToArray());

    private readonly ConcurrentDictionary<string, Application> _known = new();

    /// <summary>The dictionary's own count takes all of its locks.</summary>
    private int _count;
    private volatile bool _hasNewAddress;
    private volatile bool _hasRefused;
    private long? _mergedAtMs;

    /// <summary>For a request with a key from a client that has logged in.</summary>
    public void NoteServed(string address)
    {
        if (!_known.TryGetValue(address, out var application))
        {
            (application, _hasNewAddress) = (TryAdd(address), true);
        }

        if (application is { IsServed: false })
        {
            application.IsServed = true;
        }
    }

    /// <summary>For a wrong password, and for a request with a key but without a login.</summary>
    /// <param name="password">Empty without one. Only a short hash of it is kept, in memory.</param>
    public void NoteRefused(string address, ReadOnlySpan<byte> password = default)
    {
        HashCode hash = default;
        hash.AddBytes(password);
        _hasRefused = true;
        _known.GetValueOrDefault(address)?.Update(store.NowMs, refused: hash.ToHashCode());
    }

    /// <summary>The addresses that are refused again and again.</summary>
    public List<string> ListLockedOut() =>
        [.. _known.Where(known => known.Value.Update(store.NowMs, refused: null)).Select(known => known.Key).Order()];

    /// <summary>Merges the addresses with the stored ones, and forgets those that were not served for a day. Call it from one thread.</summary>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public async Task TendAsync(CancellationToken cancellationToken)
    {
        var nowMs = store.NowMs;
        var pauseMs = _hasNewAddress ? Spans.MinuteMs / 4 : history.RetentionMs / 2;
        if (_mergedAtMs is { } lastMs ? nowMs - lastMs > pauseMs : _hasNewAddress || _hasRefused)
        {
            var stored = (await history.ReadIntactAsync([s_record], RecordKind.Served, cancellationToken))[0];
            (_hasNewAddress, _mergedAtMs) = (false, nowMs);
            Merge(stored?.By ?? "");
            Forget(nowMs);
            if (!_known.IsEmpty)
            {
                var addresses = _known.Select(known => FormattableString.Invariant($"{known.Key}={known.Value.ServedAtMs}"));
                history.Add(s_record, new(RecordKind.Served, nowMs) { By = string.Join(',', addresses) });
            }
        }
    }

    private void Merge(string stored)
    {
        foreach (var item in stored.Split(','))
        {
            if (
                item.Split('=') is [var address, var time]
                && long.TryParse(time, CultureInfo.InvariantCulture, out var servedAtMs)
                && (_known.GetValueOrDefault(address) ?? TryAdd(address)) is { } application
            )
            {
                application.ServedAtMs = Math.Max(application.ServedAtMs, servedAtMs);
            }
        }
    }

    /// <summary>It also makes room, because the addresses of containers come and go.</summary>
    private void Forget(long nowMs)
    {
        _ = ListLockedOut(); // brings the times up to date
        var latestFirst = _known.ToArray().OrderByDescending(known => known.Value.ServedAtMs);
        foreach (var (rank, (address, application)) in latestFirst.Index())
        {
            if (
                (rank >= MaxAddresses / 2 || nowMs - application.ServedAtMs > TimeSpan.MillisecondsPerDay)
                && _known.TryRemove(address, out _)
            )
            {
                Interlocked.Decrement(ref _count);
            }
        }
    }

    private Application? TryAdd(string address)
    {
        if (Volatile.Read(ref _count) < MaxAddresses && _known.TryAdd(address, new()))
        {
            Interlocked.Increment(ref _count);
        }

        return _known.GetValueOrDefault(address);
    }

    private sealed class Application
    {
        /// <summary>An application repeats its password, and several can share an address. Who tries more than these is guessing.</summary>
        private const int MaxPasswords = 3;

        private readonly Lock _lock = new();
        private readonly HashSet<int> _passwords = [];
        private Recurrence _refusals;

        /// <summary>Requests only set this flag, so that they need no clock and no lock.</summary>
        public bool IsServed { get; set; }

        public long ServedAtMs { get; set; }

        /// <summary>Returns whether it is locked out.</summary>
        /// <param name="refused">The hash of a password that has just been refused.</param>
        public bool Update(long nowMs, int? refused)
        {
            lock (_lock)
            {
                if (IsServed)
                {
                    (IsServed, ServedAtMs, _refusals) = (false, nowMs, default);
                    _passwords.Clear();
                }

                if (refused is { } password && _passwords.Add(password) && _passwords.Count > MaxPasswords)
                {
                    _passwords.Clear();
                    _refusals = default;
                }

                var now = TimeSpan.FromMilliseconds(nowMs);
                _refusals = refused is not null ? _refusals.Add(now) : _refusals;
                return _refusals.IsActive(now);
            }
        }
    }
}
