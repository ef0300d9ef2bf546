using System.Collections.Concurrent;
using System.Security.Cryptography;
using Holdfast.Move.Old;
using Holdfast.Options;
using Holdfast.Storage;

namespace Holdfast.Move.Out;

/// <summary>Begins and abandons moves out, and keeps the <see cref="Departure"/> of the present one running. Thread-safe.</summary>
internal sealed class Departures(MoveContext context) : IAsyncDisposable
{
    private const string MirrorLoop = "mirror";
    private const int RoundsOfPatience = 20;

    private static readonly TimeSpan s_mirrorPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    /// <summary>The last failure of each loop that has not succeeded since.</summary>
    private readonly ConcurrentDictionary<string, string> _problems = [];
    private volatile TaskCompletionSource<Departure> _current = NewSource();
    private volatile string? _unusable;
    private RefusingRoute? _refusing;

    /// <summary>Null without a move out.</summary>
    public Departure? Current => _current.Task is { IsCompleted: true, Result: var departure } ? departure : null;

    /// <summary>Completes once a move out is under way.</summary>
    public Task Begun => _current.Task;

    /// <summary>Why the copy waits.</summary>
    public string? Problem =>
        _unusable
        ?? (
            Current is { } departure
                ? DepartureReport.DescribeOutage(departure.Outage) ?? _problems.Values.FirstOrDefault()
                : null
        );

    public IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> Loops() =>
        [
            Loop(MirrorLoop, s_mirrorPause, (departure, _) => departure.MirrorAsync()),
            Loop("paged mirror", s_pause, (departure, stopping) => departure.MirrorPagedAsync(stopping)),
            Loop("sweep", s_pause, (departure, stopping) => departure.SweepAsync(stopping)),
            Loop("new primary", s_pause, async (departure, stopping) =>
            {
                await departure.AskSentinelsAsync(stopping);
                return false;
            }),
        ];

    /// <summary>Returns the route for a state that has just been read; null without a move out. One thread at a time may call this.</summary>
    public IRoute? Follow(DepartureState? state)
    {
        state = state is { Phase: DeparturePhase.Abandoned } ? null : state;
        if (Current is { } ended && !ended.Serves(state))
        {
            _current = NewSource();
            _problems.Clear();
            _ = Task.Run(() => ended.DisposeAsync().AsTask());
        }

        try
        {
            if (state is not null && Current is null)
            {
                _current.SetResult(Open(state));
            }

            _unusable = null;
            return Current?.Route;
        }
        catch (StoreFailedException failure)
        {
            _unusable = failure.Message;
            return state!.IsForwarding ? _refusing ??= new(failure.Message) : null;
        }
    }

    /// <summary>Begins a move out. If one has begun, this takes another URL of its Redis.</summary>
    /// <exception cref="StoreFailedException">It cannot be done now.</exception>
    /// <param name="replaces">True if the operator vouches for a Redis that Holdfast does not recognize.</param>
    public async Task BeginAsync(string secretUrl, bool replaces, CancellationToken cancellationToken)
    {
        var url = RedisUrl.TryParse(secretUrl, out var mistake)
            ?? throw new StoreFailedException(mistake ?? "the URL of the Redis is missing");
        if (url.Password is not null)
        {
            throw new StoreFailedException(DepartureReport.PasswordInUrl);
        }

        var move = await context.Record.ReadAsync(cancellationToken);
        if (move is { Phase: not MovePhase.Done } || (move is not { HasSource: true } && context.Options.From is not null))
        {
            throw new StoreFailedException("the move into this store has not ended: see 'holdfast move status'");
        }

        if (move is not { IsMovingOut: true })
        {
            DepartureState first = new(
                (move?.Out?.Number ?? 0) + 1,
                RandomNumberGenerator.GetHexString(16, lowercase: true),
                url.ToString(),
                DeparturePhase.Mirroring
            )
            {
                SecretUrl = secretUrl,
            };
            await using var trial = Open(first);
            await trial.CheckAsync(cancellationToken);
            move = await context.Record.UpdateAsync(
                state => state is { IsMovingOut: true } ? state : (state ?? MoveState.None) with { Out = first },
                cancellationToken
            );
            await Demand().OpenLedgersAsync(cancellationToken);
        }

        if (move!.Out!.SecretUrl != secretUrl)
        {
            await ChangeUrlAsync(move.Out, url.ToString(), secretUrl, replaces);
        }

        await Demand().LookAsync();
    }

    /// <inheritdoc cref="Departure.FinishAsync"/>
    public async Task FinishAsync(bool isForced, CancellationToken cancellationToken)
    {
        // A Redis that has just come back needs a moment. A sweep that fails is no obstacle, because keys are also handed over on use.
        for (
            var round = 0;
            (Demand().Outage ?? _problems.GetValueOrDefault(MirrorLoop)) is { } problem
                && context.Record.Current is { Out.IsForwarding: false };
            round++
        )
        {
            if (round == RoundsOfPatience)
            {
                throw new StoreFailedException($"nothing was switched, because the copy waits: {problem}");
            }

            await Task.Delay(s_pause, context.Time, cancellationToken);
        }

        await Demand().FinishAsync(isForced, cancellationToken);
    }

    /// <summary>Before the switch, this deletes the copy. Afterwards it gives up the sessions that Redis lacks.</summary>
    /// <returns>What the operator must know; null if the state says it.</returns>
    public async Task<string?> AbandonAsync(DepartureState state)
    {
        DepartureRecord record = new(state, context.Record, context.Store);
        await record.HasSwitchedAsync();
        var after = await record.UpdateAsync(now =>
            now.IsForwarding ? now : now.Enter(DeparturePhase.Abandoned) with { SecretUrl = null }
        );
        if (after.IsForwarding)
        {
            if (await FindOutageAsync(after) is { } outage)
            {
                throw new StoreFailedException(
                    $"nothing was changed, because only Redis has the logins and logouts since 'move finish', and {DepartureReport.DescribeOutage(outage.Message)}"
                );
            }

            await Demand().CutShortAsync();
            return null;
        }

        var start = $"The move to {state.Target} is given up, and Holdfast keeps all sessions.";
        try
        {
            await using var ended = Open(state);
            await ended.EraseCopyAsync();
            return $"{start} Their copies are deleted.";
        }
        catch (StoreFailedException failure)
        {
            return $"{start} Their copies could not be deleted: {failure.Message}. They will lack later logouts, so flush their databases there.";
        }
    }

    public ValueTask DisposeAsync() => Current?.DisposeAsync() ?? default;

    private static TaskCompletionSource<Departure> NewSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>For another user, a promoted replica, or a Redis that has restarted at another address.</summary>
    private async Task ChangeUrlAsync(DepartureState state, string target, string secretUrl, bool replaces)
    {
        await using var trial = Open(Changed(state));
        var found = await trial.IdentifyAsync();
        var isAnother = target != state.Target && state.Server?.IsContinuedBy(found) != true;
        if (isAnother)
        {
            await trial.DemandRightsAsync();
            if (!(replaces && state.IsForwarding) && await FindDoubtAsync(state, trial) is { } doubt)
            {
                var remedy = state.IsForwarding
                    ? "To use it all the same, add --replace. Users whose sessions it lacks are logged out, and old sessions in it undo logouts"
                    : "To move there instead, first run 'holdfast move abandon'";
                throw new StoreFailedException(
                    $"the move to {state.Target} has begun, and {target} is another Redis: {doubt}. {remedy}"
                );
            }
        }

        await new DepartureRecord(state, context.Record, context.Store).UpdateAsync(before =>
            Changed(before) with
            {
                HasReplacedRedis = before.HasReplacedRedis || (isAnother && before.IsForwarding),
            }
        );

        DepartureState Changed(DepartureState before) => before with { Target = target, SecretUrl = secretUrl };
    }

    /// <summary>Returns why a Redis with a new identity may not be the move's own after a restart, or null.</summary>
    private async Task<string?> FindDoubtAsync(DepartureState state, Departure trial)
    {
        if (!await trial.HasCopyAsync())
        {
            return "Holdfast does not find its copy there";
        }

        return await FindOutageAsync(state) is not { } outage || OldFailures.IsRefusal(outage)
            ? "the first one still runs, and may have later logouts"
            : null;
    }

    /// <summary>Returns null if the Redis answers. A new connection fails at once, where an open one would wait for its timeout.</summary>
    private async Task<StoreFailedException?> FindOutageAsync(DepartureState state)
    {
        try
        {
            await using var probe = Open(state);
            await probe.IdentifyAsync();
            return null;
        }
        catch (StoreFailedException failure)
        {
            return failure;
        }
    }

    private Departure Demand() => Current ?? throw new StoreFailedException(_unusable ?? MoveReport.NoMove);

    private Departure Open(DepartureState state)
    {
        try
        {
            return new(state, context);
        }
        catch (IOException failure)
        {
            throw new StoreFailedException(failure.Message);
        }
    }

    /// <param name="step">Returns true if more work is waiting.</param>
    private (string, Func<CancellationToken, Task>) Loop(
        string name,
        TimeSpan pause,
        Func<Departure, CancellationToken, Task<bool>> step
    )
    {
        return (name, RunAsync);

        async Task RunAsync(CancellationToken stopping)
        {
            while (true)
            {
                var departure = await _current.Task.WaitAsync(stopping);
                var rest = s_pause;
                try
                {
                    rest = await step(departure, stopping) ? TimeSpan.Zero : pause;
                    _problems.TryRemove(name, out _);
                }
                catch (StoreFailedException failure)
                {
                    if (departure == Current && _problems.GetValueOrDefault(name) != failure.Message)
                    {
                        context.Logger.CopyWaits(_problems[name] = failure.Message);
                    }
                }

                await Task.Delay(rest, context.Time, stopping);
            }
        }
    }
}
