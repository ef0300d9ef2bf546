using Holdfast.Peers;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Naming;

/// <summary>Makes keys listable in the background: those that clients read, and those of the previous secret. It counts the others.</summary>
/// <remarks>
/// A read only queues its key. The store then replaces the entry's bytes if they are unchanged, and keeps the version and the
/// expiry. An ordinary write could undo a logout, and would break a WATCH.
/// </remarks>
public sealed partial class NameUpkeep
{
    // Each rest lasts so many times as long as the work before it.
    private const int RestAfterPage = 4;
    private const int RestAfterWalk = 20;
    private const int RestWhenComplete = 1000;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);

    private readonly NameQueue _queue = new();
    private readonly Capabilities _store;
    private readonly NamingRules _rules;
    private readonly Func<IReadOnlyList<InstanceRow>?> _readInstances;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly OnceAMinute _warning;
    private volatile ListingReport? _report;

    private NameUpkeep(Capabilities store, Func<IReadOnlyList<InstanceRow>?> readInstances, TimeProvider time, ILogger logger)
    {
        (_store, _rules, _readInstances) = (store, store.KeyNames!.Rules!, readInstances);
        (_time, _logger, _warning) = (time, logger, new(time));
        _rules.NoteUnlisted = _queue.Add;
        FollowPeers();
    }

    /// <summary>Null until the first walk has ended.</summary>
    public ListingReport? Report => _report;

    public SecretPhase Phase => SecretPhases.Of(_readInstances());

    /// <summary>Call this before the store serves clients. Returns null for a store without names.</summary>
    /// <param name="readInstances">For <see cref="SecretPhases.Of"/>.</param>
    public static NameUpkeep? For(
        Capabilities store,
        Func<IReadOnlyList<InstanceRow>?> readInstances,
        TimeProvider time,
        ILogger logger
    ) => store.KeyNames?.Rules is null ? null : new(store, readInstances, time, logger);

    /// <summary>They last as long as the service.</summary>
    public IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> Loops()
    {
        yield return ("key names", StoreReadNamesAsync);
        yield return ("unlisted keys", KeepWalkingAsync);
        if (_rules.HasPrevious)
        {
            yield return ("listing key", FollowPeersAsync);
        }
    }

    private static TimeSpan Clamp(TimeSpan time, TimeSpan least, TimeSpan most) =>
        new(Math.Clamp(time.Ticks, least.Ticks, most.Ticks));

    [LoggerMessage(861, LogLevel.Warning, "Keys that lists leave out cannot be counted or made listable now: {Reason}")]
    private static partial void NamesNotStored(ILogger logger, string? reason);

    private void FollowPeers() => _rules.SealsWithPrevious = _rules.HasPrevious && Phase != SecretPhase.Agreed;

    private async Task FollowPeersAsync(CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(s_pause, _time, stopping);
            FollowPeers();
        }
    }

    private async Task StoreReadNamesAsync(CancellationToken stopping)
    {
        while (true)
        {
            var keys = await _queue.TakeAsync(stopping);
            while (
                Phase is SecretPhase.Unknown or SecretPhase.Disputed
                || Check(await _store.KeyNames!.StoreAsync(keys, stopping)) is { Status: not StoreStatus.Ok, IsPermanent: false }
            )
            {
                await Task.Delay(s_pause, _time, stopping);
            }
        }
    }

    /// <summary>It goes on when all keys are listed, because a move or an instance without the secret can add others.</summary>
    private async Task KeepWalkingAsync(CancellationToken stopping)
    {
        while (true)
        {
            var work = await WalkAsync(stopping);
            var rest = _report is { Unlisted: 0, NeedsPreviousKey: null }
                ? Clamp(work * RestWhenComplete, s_minute, s_hour)
                : Clamp(work * RestAfterWalk, s_pause, _report is null or { NeedsPreviousKey: true } ? s_minute : s_hour);
            await Task.Delay(rest, _time, stopping);
        }
    }

    /// <summary>Returns how long it has worked.</summary>
    private async Task<TimeSpan> WalkAsync(CancellationToken stopping)
    {
        var (work, since) = (TimeSpan.Zero, _time.GetTimestamp());
        var (unlisted, withoutTtl, ofPrevious, hasWaited) = (0L, 0L, 0L, _rules.SealsWithPrevious);
        if (Check(await KeyWalk.RunAsync(_store, database: null, VisitAsync, stopping)).Status == StoreStatus.Ok)
        {
            _rules.ExpectsUnknownSecrets = unlisted > 0;
            _report = new(unlisted, withoutTtl, ofPrevious, _rules.HasPrevious ? hasWaited || ofPrevious > 0 : null);
        }

        return work;

        async Task<WriteResult> VisitAsync(KeyPage page)
        {
            unlisted += page.Unlisted;
            withoutTtl += page.UnlistedWithoutTtl?.Count ?? 0;
            ofPrevious += page.OfPreviousSecret?.Count ?? 0;
            hasWaited |= _rules.SealsWithPrevious;
            if (page.OfPreviousSecret is { } keys && !_rules.SealsWithPrevious)
            {
                Check(await _store.KeyNames!.StoreAsync(keys, stopping)); // the next walk finds them again
            }

            var took = Clamp(_time.GetElapsedTime(since), TimeSpan.Zero, s_pause); // a longer time is a wait for the storage
            await Task.Delay(page.Cursor == 0 ? TimeSpan.Zero : took * RestAfterPage, _time, stopping);
            (work, since) = (work + took, _time.GetTimestamp());
            return WriteResult.Ok;
        }
    }

    /// <summary>The store reports an outage itself.</summary>
    private WriteResult Check(WriteResult result)
    {
        if (result.Status != StoreStatus.Ok && !result.IsOutage() && _warning.TryTake())
        {
            NamesNotStored(_logger, result.Reason);
        }

        return result;
    }
}
