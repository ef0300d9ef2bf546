using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move.Out;

/// <summary>
/// Compares both stores of a move out again and again, and enters the next phase when a sweep allows it. Each failure is a
/// <see cref="StoreFailedException"/>.
/// </summary>
internal sealed class Sweeper(
    IEntryStore store,
    OldStore redis,
    SweepPages pages,
    RoomCheck room,
    DepartureRecord record,
    TimeProvider time
)
{
    private const long MinRestMs = 3_000;

    private readonly WalkLease _lease = new();

    /// <summary>Sweeps for a second, if a sweep is due. Returns false if none is.</summary>
    public async Task<bool> TryRunAsync(CancellationToken stopping)
    {
        if (!IsDue(record.Current) || await record.ReadAsync() is var state && !IsDue(state))
        {
            return false;
        }

        var began = time.GetTimestamp();
        var sweep = state.Sweep;
        if (sweep is { Steps: [{ Kind: SweepKind.List or SweepKind.Scan }, ..] })
        {
            await room.DemandIfEvictingAsync(stopping);
        }

        // The end of each kind of step is saved, even if the next kind fails again and again.
        while (
            sweep is { Steps: [var step, ..] }
            && step.Kind == state.Sweep!.Steps[0].Kind
            && time.GetElapsedTime(began) < WalkLease.SaveInterval
        )
        {
            stopping.ThrowIfCancellationRequested();
            sweep = await pages.RunAsync(state, sweep, stopping);
        }

        await record.NoteEvictionsAsync(redis);
        if (sweep is null || !await pages.IsValidAsync(sweep))
        {
            sweep = await pages.PlanAsync(state.Phase, stopping);
        }

        sweep = sweep with { WorkMs = sweep.WorkMs + (long)time.GetElapsedTime(began).TotalMilliseconds };
        await record.UpdateAsync(now => (now.Phase, now.SavedAtMs) == (state.Phase, state.SavedAtMs) ? Save(now, sweep) : now);
        return true;
    }

    private bool IsDue(DepartureState state) =>
        state.Phase is not (DeparturePhase.Abandoned or >= DeparturePhase.Closing)
        && (state.Sweep is null ? store.NowMs >= state.NextSweepMs : _lease.MayWalk(state.Sweeper, state.SavedAtMs, store.NowMs));

    private DepartureState Save(DepartureState state, SweepProgress sweep)
    {
        // A wish for another sweep counts only if it comes during this one.
        var isWished = state is { Sweep: not null, NextSweepMs: 0 };
        state = state with
        {
            Sweeper = _lease.Process,
            SavedAtMs = store.NowMs,
            NextSweepMs = isWished ? 0 : store.NowMs + Math.Max(MinRestMs, WalkLease.RestFactor * sweep.WorkMs),
        };
        if (sweep.Steps.Count > 0)
        {
            return state with { Sweep = sweep };
        }

        state = state with { Sweep = null, LastSweep = sweep };
        var next = sweep.Left > 0 ? DeparturePhase.Leftover : DeparturePhase.Closing;
        return state is { IsForwarding: true, IsSwept: true } && sweep.Lost == 0 ? state with { Phase = next } : state;
    }
}
