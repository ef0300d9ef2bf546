using Holdfast.Move.Old;
using Holdfast.Options;
using Holdfast.Storage;

namespace Holdfast.Move.Out;

/// <summary>One attempt to move out, on one instance. Each failure is a <see cref="StoreFailedException"/>.</summary>
/// <remarks>
/// The fence lies in Holdfast's store, and looking for it costs each request a read. So <c>move finish</c> first arms all
/// instances, and waits until each has confirmed that. docs/internals/design/moves.md has the reasons.
/// </remarks>
internal sealed class Departure : IAsyncDisposable
{
    private const int KeysPerRound = 1_000;

    /// <summary>The pages of each database in which <see cref="HasCopyAsync"/> looks for a key of the store.</summary>
    private const int SampledPages = 40;

    /// <summary>An instance that has not heard of the move yet reads its state every five seconds.</summary>
    private const int RoundsOfArming = 60;

    private static readonly TimeSpan s_armingPause = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan s_longestRest = TimeSpan.FromMinutes(1);

    private readonly DepartureState _first;
    private readonly MoveContext _context;
    private readonly MirrorQueue _queue = new();

    /// <summary>Paged collections wait apart, so that their copies hold up no logout.</summary>
    private readonly MirrorQueue _pagedQueue = new();

    private readonly OldStore _redis;
    private readonly DepartureRecord _record;
    private readonly Ledger _ledger;
    private readonly Courier _courier;
    private readonly SweepPages _pages;
    private readonly RoomCheck _room;
    private readonly Sweeper _sweeper;
    private readonly SourceWatch _sentinels;
    private readonly MirroringRoute _mirroring;
    private readonly HandingOverRoute _handingOver;
    private readonly ForwardingRoute _forwarding;
    private OldServer? _counted;

    /// <exception cref="IOException">A file of <c>move.tls</c> cannot be used.</exception>
    public Departure(DepartureState state, MoveContext context)
    {
        var (options, intake, store, record, _, time, logger) = _context = context;
        var url = RedisUrl.Parse(state.SecretUrl!);
        _first = state;
        _redis = new(url, options, intake.MostValueBytes, () => store.NowMs, time, isTarget: true) { Known = state.Server };
        _record = new(state, record, store);
        _ledger = new(state.Id, _redis);
        _redis.Ledger = _ledger.Key;
        _courier = new(store, _redis, _ledger, _record, intake, new(store, logger));
        _pages = new(store, _redis, _ledger, _courier, _queue, _record);
        _room = new(store, _redis, _ledger, _pages, _record);
        _sweeper = new(store, _redis, _pages, _room, _record, time);
        _sentinels = new(_redis, record, time, logger);
        _forwarding = new(_redis, store, intake with { MostCollectionBytes = long.MaxValue }, () =>
            throw new StoreFailedException($"{_redis.Name} has the key {_redis.Fence}: delete it")
        );
        _handingOver = new(store, _courier, _record, _forwarding);
        _mirroring = new(store, _queue, _courier, _record, _handingOver);
        Bus = new(_redis, () => Task.FromResult(Route), options.Timeout, time, logger);
    }

    public OldBus Bus { get; }

    /// <summary>The settings of Redis that can cost sessions, as last seen.</summary>
    public IReadOnlyList<string> Risks { get; private set; } = [];

    /// <inheritdoc cref="SharedCopies.Warning"/>
    public string? CutoverWarning => _record.Current.IsForwarding ? null : _redis.Copies.Warning;

    /// <summary>Why Redis has not answered the last look; null if it has.</summary>
    public string? Outage { get; private set; }

    /// <remarks>An abandoned move keeps its route only until <see cref="RouteChoice"/> has read that phase.</remarks>
    public IRoute Route =>
        _record.Current.Phase switch
        {
            DeparturePhase.Mirroring or DeparturePhase.Armed or DeparturePhase.Abandoned => _mirroring,
            DeparturePhase.HandingOver or DeparturePhase.Leftover => _handingOver,
            DeparturePhase.Closing or DeparturePhase.Done => _forwarding,
        };

    public bool Serves(DepartureState? state) => (state?.Id, state?.SecretUrl) == (_first.Id, _first.SecretUrl);

    /// <summary>The primary to which the URL leads.</summary>
    public async Task<OldServer> IdentifyAsync() => (await _redis.LookAsync()).Identity;

    /// <summary>Checks the Redis before the move is recorded. It opens no ledger, which a failure or a crash would leave behind.</summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        await DemandRightsAsync();
        await ForEachDatabaseAsync(_ledger.DemandEmptyAsync, cancellationToken);
        await _room.DemandAsync("nothing was copied, because ", cancellationToken);
    }

    public Task OpenLedgersAsync(CancellationToken cancellationToken) =>
        ForEachDatabaseAsync(database => _ledger.OpenAsync(database, mustBeEmpty: true), cancellationToken);

    public async Task DemandRightsAsync()
    {
        if ((await _redis.DescribeAsync()).IsHoldfast)
        {
            throw new StoreFailedException($"{_redis.Url} is a Holdfast: to move there, start that one with --from");
        }

        var needed = _context.Intake.Pages is null ? [MoveRights.WholeValues] : Enum.GetValues<MoveRights>();
        var answers = await Task.WhenAll(needed.Select(_redis.FindForbiddenCommandsAsync));
        if (answers.SelectMany(commands => commands).ToList() is [_, ..] forbidden)
        {
            throw new StoreFailedException($"{_redis.Name} forbids {string.Join(", ", forbidden)}: allow them to this user");
        }
    }

    /// <summary>Whether the Redis has the data of this move. A ledger proves that. After their removal, a key of the store must do.</summary>
    public async Task<bool> HasCopyAsync()
    {
        if (_record.Current.Phase < DeparturePhase.Closing)
        {
            return await _ledger.ListOpenAsync() is [_, ..];
        }

        // The old store of a move in has such keys too, but lacks the later logouts.
        if (_context.Record.Current is { HasSource: true } move && await (await _redis.ConnectAsync()).ExistsAsync(move.Fence))
        {
            return false;
        }

        foreach (
            var (database, _, _) in (await _redis.CountAsync()).Where(count =>
                _context.Intake.FindObstacle(count.Database) is null
            )
        )
        {
            OldPage? page = null;
            for (var pages = 0; pages < SampledPages && page is not { Cursor: 0 }; pages++)
            {
                page = await _redis.ListAsync(database, page?.Cursor ?? 0);
                var keys = page.Names.Select(name => Databases.KeyOf(database, name));
                if (await _courier.HasAnyAsync(keys.Where(key => _context.Store.Supports(key, Need.Key))))
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>Call this once a second, after a read of the state.</summary>
    public async Task LookAsync()
    {
        var hasSwitched = await _record.HasSwitchedAsync(); // the instance that set the fence may have been killed
        if (await LookAtRedisAsync() is not { } server)
        {
            return;
        }

        await _record.NoteEvictionsAsync(_redis);
        var hasRestarted = _record.Current.Server is { } known && known.Run != server.Run;
        if (hasRestarted && hasSwitched)
        {
            _context.Logger.TargetChanged(_redis.Url.ToString());
        }

        (var needsSweep, _queue.NeedsSweep, _pagedQueue.NeedsSweep) = (
            _queue.NeedsSweep || _pagedQueue.NeedsSweep || hasRestarted,
            false,
            false
        );
        var own = _context
            .ReadInstances()
            .Take(_record.Current.Phase == DeparturePhase.Armed ? 1 : 0)
            .Select(one => one.Id)
            .ToList();
        await _record.UpdateAsync(state =>
            state with
            {
                Server = server with { HasReplicas = server.HasReplicas || state.Server is { HasReplicas: true } },
                NextSweepMs = needsSweep ? 0 : state.NextSweepMs,
                ArmedInstances = own.TrueForAll(state.ArmedInstances.Contains)
                    ? state.ArmedInstances
                    : [.. state.ArmedInstances, .. own],
            }
        );
    }

    /// <inheritdoc cref="SourceWatch.AskSentinelsAsync"/>
    public Task AskSentinelsAsync(CancellationToken stopping) => _sentinels.AskSentinelsAsync(stopping);

    /// <summary>Copies keys from the queue. Returns true if more are waiting.</summary>
    public async Task<bool> MirrorAsync() => await MirrorAsync(_queue, _pagedQueue.NoteChanged) == KeysPerRound;

    /// <summary>Copies paged collections from their queue. It then rests, because each login may change them again.</summary>
    public async Task<bool> MirrorPagedAsync(CancellationToken stopping)
    {
        var began = _context.Time.GetTimestamp();
        await MirrorAsync(_pagedQueue, postpone: null);
        var rest = WalkLease.RestFactor * _context.Time.GetElapsedTime(began);
        await Task.Delay(rest < s_longestRest ? rest : s_longestRest, _context.Time, stopping);
        return false;
    }

    /// <inheritdoc cref="Sweeper.TryRunAsync"/>
    public async Task<bool> SweepAsync(CancellationToken stopping)
    {
        await CloseIfDueAsync();
        return await _sweeper.TryRunAsync(stopping);
    }

    /// <summary>Makes Redis the source of truth for all instances, if it is not yet. The hand-over follows by itself.</summary>
    public async Task FinishAsync(bool isForced, CancellationToken cancellationToken)
    {
        if (await _record.HasSwitchedAsync())
        {
            await _record.UpdateAsync(state => state with { NextSweepMs = 0 }); // the last keys may have been used since the last count
            return;
        }

        var hasLimit = await _room.DemandAsync("nothing was switched, because ", cancellationToken);
        await OpenLedgersAsync(cancellationToken);
        if (
            _redis.DatabaseCount < _context.Intake.DatabaseCount
            && _context.Store.Capabilities.Listing is null
            && _record.Current.LastSweep is null
        )
        {
            throw new StoreFailedException(
                $"nothing was switched, because {_redis.Name} has fewer databases than Holdfast, and only a complete copy shows "
                    + "that no key needs the others. Wait for 'holdfast move status' to show one, or raise 'databases' in Redis"
            );
        }

        await _record.NoteEvictionsAsync(_redis);
        if (hasLimit && _context.Store.Capabilities.Listing is null && !_record.Current.IsSwept)
        {
            throw new StoreFailedException(
                $"nothing was switched, because only a complete copy shows that the sessions fit into {_redis.Name}. "
                    + "Wait for 'holdfast move status' to show one. If Redis evicts keys, raise its maxmemory"
            );
        }

        if (!isForced && DepartureReport.FindLosses(_record.Current).ToList() is [_, ..] losses)
        {
            throw new StoreFailedException(
                $"nothing was switched, because {string.Join(". Also, ", losses)}. To switch all the same, add --force"
            );
        }

        // An instance may have lost Redis since it confirmed an earlier attempt.
        await _record.UpdateAsync(state => state.Phase == DeparturePhase.Armed ? state with { ArmedInstances = [] } : state);
        await _record.AdvanceAsync(DeparturePhase.Mirroring, DeparturePhase.Armed);
        for (var round = 0; FindUnarmed(await _record.ReadAsync()) is [_, ..] unarmed; round++)
        {
            if (round == RoundsOfArming)
            {
                throw new StoreFailedException(
                    $"nothing was switched, because these instances do not follow the move: {string.Join(", ", unarmed)}. "
                        + "Each must run, and reach Redis. 'holdfast move status' there says more. A dead one is forgotten after ten minutes"
                );
            }

            await Task.Delay(s_armingPause, _context.Time, cancellationToken);
        }

        Invariant.Check(_record.Current.Phase != DeparturePhase.Mirroring); // all instances look for the fence
        await _record.FenceAsync();
        await _record.HasSwitchedAsync();
    }

    /// <summary>After the switch. Ends the move without the sessions that Redis lacks.</summary>
    public async Task CutShortAsync()
    {
        var state = await _record.UpdateAsync(state =>
            AreCopiesCorrect(state) ? state.Enter(DeparturePhase.Closing) with { IsCutShort = true } : state
        );
        if (state.Phase != DeparturePhase.Closing)
        {
            throw new StoreFailedException(
                $"{state.Target} has the sessions since 'move finish', and there is no way back. "
                    + "To return, let this move end, and then start a Holdfast with an empty store and --from"
            );
        }

        await CloseIfDueAsync();

        static bool AreCopiesCorrect(DepartureState state) =>
            state
                is { Phase: DeparturePhase.Leftover }
                    or { Phase: DeparturePhase.HandingOver, Sweep.Steps: [{ Kind: not SweepKind.Correct }, ..] }
            || (
                state is { Phase: DeparturePhase.HandingOver, LastSweep: { IsAfterSwitch: true } last }
                && last.Run == state.Server?.Run
            );
    }

    /// <inheritdoc cref="Ledger.EraseAllAsync"/>
    public Task EraseCopyAsync() => _ledger.EraseAllAsync();

    public ValueTask DisposeAsync() => _redis.DisposeAsync();

    /// <summary>Returns the number of keys.</summary>
    private async Task<int> MirrorAsync(MirrorQueue queue, Action<SessionKey>? postpone)
    {
        var keys = queue.Take(KeysPerRound);
        try
        {
            await _courier.MirrorAsync(_record.Current.Phase <= DeparturePhase.Armed ? keys : [], _queue.NoteChanged, postpone);
            return keys.Count;
        }
        catch (StoreFailedException)
        {
            keys.ForEach(queue.NoteChanged);
            throw;
        }
    }

    private List<string> FindUnarmed(DepartureState state) =>
        [
            .. _context
                .ReadInstances()
                .Skip(1)
                .Where(one => state.Phase == DeparturePhase.Armed && !state.ArmedInstances.Contains(one.Id))
                .Select(one => one.Name),
        ];

    /// <summary>Visits the databases that need a ledger.</summary>
    private async Task ForEachDatabaseAsync(Func<int, Task> visit, CancellationToken cancellationToken)
    {
        _counted = null; // the operator may have changed an ACL
        await CountDatabasesAsync(await IdentifyAsync());
        foreach (var (database, _, _) in await _pages.CountAsync(cancellationToken))
        {
            await visit(database);
        }

        // Each count of such a store is a scan, so ask only where Redis has other keys.
        if (_context.Store.Capabilities.SlowListing is { } listing)
        {
            var occupied = (await _redis.CountAsync()).Select(count => count.Database).Except(await _ledger.ListOpenAsync());
            foreach (var database in occupied.Where(database => _context.Intake.FindObstacle(database) is null))
            {
                var (result, keys, _) = await listing.CountAsync(database, cancellationToken);
                if (result.IsOkOrThrow() && keys > 0)
                {
                    await visit(database);
                }
            }
        }
    }

    /// <summary>Only a restart of Redis changes their number.</summary>
    private async Task CountDatabasesAsync(OldServer server)
    {
        if (_counted is not { } counted || counted.Run != server.Run)
        {
            var count = await _ledger.CountDatabasesAsync(_context.Intake.DatabaseCount);
            (_redis.DatabaseCount, _counted) = (count < _context.Intake.DatabaseCount ? count : Databases.MaxCount, server);
        }
    }

    private async Task CloseIfDueAsync()
    {
        if (_record.Current.Phase == DeparturePhase.Closing)
        {
            await _ledger.CloseAllAsync();
            await _record.AdvanceAsync(DeparturePhase.Closing, DeparturePhase.Done);
        }
    }

    private async Task<OldServer?> LookAtRedisAsync()
    {
        try
        {
            _redis.Known = _record.Current.Server;
            var server = await IdentifyAsync();
            await CountDatabasesAsync(server);
            (Risks, Outage) = ([.. DepartureReport.FindRisks(await _redis.ReadInfoAsync("default"))], null);
            return server;
        }
        catch (StoreFailedException failure)
        {
            Outage = failure.Message;
            return null;
        }
    }
}
