using System.Security.Cryptography;
using Holdfast.Move.Old;
using Holdfast.Sessions;

namespace Holdfast.Move.Out;

/// <summary>
/// Compares both stores of a move out again and again, and enters the next phase when a sweep allows it. One process sweeps at a time,
/// and another takes over when its progress is no longer saved. Each failure is a <see cref="StoreFailedException"/>.
/// </summary>
internal sealed class Sweeper(IEntryStore store, OldStore redis, SweepPages pages, DepartureRecord record, TimeProvider time)
{
    private const long TakeOverMs = 5_000;
    private const long MinRestMs = 3_000;

    /// <summary>The rest after a sweep is so many times as long as the sweep.</summary>
    private const int RestFactor = 20;

    private static readonly TimeSpan s_saveInterval = TimeSpan.FromSeconds(1);

    private readonly string _process = RandomNumberGenerator.GetHexString(16);

    /// <summary>Sweeps for a second, if a sweep is due. Returns false if none is.</summary>
    public async Task<bool> TryRunAsync(CancellationToken stopping)
    {
        if (!IsDue(record.Current) || await record.ReadAsync() is var state && !IsDue(state))
        {
            return false;
        }

        var began = time.GetTimestamp();
        var sweep = state.Sweep;

        // The end of each kind of step is saved, even if the next kind fails again and again.
        while (
            sweep is { Steps: [var step, ..] }
            && step.Kind == state.Sweep!.Steps[0].Kind
            && time.GetElapsedTime(began) < s_saveInterval
        )
        {
            stopping.ThrowIfCancellationRequested();
            sweep = await pages.RunAsync(state, sweep, stopping);
        }

        if (sweep?.Run != (await redis.LookAsync()).Identity.Run)
        {
            sweep = await pages.PlanAsync(state.Phase, stopping);
        }

        sweep = sweep with { WorkMs = sweep.WorkMs + (long)time.GetElapsedTime(began).TotalMilliseconds };
        await record.UpdateAsync(now => (now.Phase, now.SavedAtMs) == (state.Phase, state.SavedAtMs) ? Save(now, sweep) : now);
        return true;
    }

    private bool IsDue(DepartureState state) =>
        state.Phase is not (DeparturePhase.Abandoned or >= DeparturePhase.Closing)
        && (
            state.Sweep is null
                ? store.NowMs >= state.NextSweepMs
                : state.Sweeper == _process || Math.Abs(store.NowMs - state.SavedAtMs) > TakeOverMs
        );

    private DepartureState Save(DepartureState state, SweepProgress sweep)
    {
        // A wish for another sweep counts only if it comes during this one.
        var isWished = state is { Sweep: not null, NextSweepMs: 0 };
        state = state with
        {
            Sweeper = _process,
            SavedAtMs = store.NowMs,
            NextSweepMs = isWished ? 0 : store.NowMs + Math.Max(MinRestMs, RestFactor * sweep.WorkMs),
        };
        if (sweep.Steps.Count > 0)
        {
            return state with { Sweep = sweep };
        }

        var next = sweep.Left > 0 ? DeparturePhase.Leftover : DeparturePhase.Closing;
        return state with { Sweep = null, LastSweep = sweep, Phase = state.IsForwarding ? next : state.Phase };
    }
}
