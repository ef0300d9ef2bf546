using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move.Out;

/// <summary>The state and the fence of one attempt to move out. Each failure is a <see cref="StoreFailedException"/>.</summary>
internal sealed class DepartureRecord(DepartureState first, MoveRecord record, IEntryStore store)
{
    private const long MaxAgeMs = 10_000;

    private readonly SessionKey _fence = RecordFamilies.MoveOutFence.KeyOf(first.Id);

    /// <summary>As last read. An attempt that another has replaced is abandoned.</summary>
    public DepartureState Current =>
        record.Current?.Out is { } state && state.Id == first.Id ? state : first.Enter(DeparturePhase.Abandoned);

    /// <summary>An instance that was frozen or cut off may have missed the arming.</summary>
    public bool MayBeFenced => Current.Phase != DeparturePhase.Mirroring || record.AgeMs > MaxAgeMs;

    /// <summary>The condition of a commit that must come before the switch.</summary>
    public Change IsUnfenced => Marks.Absent(_fence);

    public Task<DepartureState> ReadAsync() => UpdateAsync(state => state);

    /// <inheritdoc cref="MoveRecord.UpdateAsync"/>
    public async Task<DepartureState> UpdateAsync(Func<DepartureState, DepartureState> change)
    {
        await record.UpdateAsync(
            move =>
                move?.Out is { } state && state.Id == first.Id && change(state) is var next && next != state
                    ? move with
                    {
                        Out = next,
                    }
                    : move,
            CancellationToken.None
        );
        return Current;
    }

    public Task<DepartureState> AdvanceAsync(DeparturePhase from, DeparturePhase to) =>
        UpdateAsync(state => state.Phase == from ? state.Enter(to) : state);

    /// <summary>Records the evictions of Redis up to now.</summary>
    public async Task NoteEvictionsAsync(OldStore redis)
    {
        while (true)
        {
            var before = Current;
            var info = await redis.ReadInfoAsync("default");
            var after = Evictions.Observe(before.Evictions, info, before.IsForwarding);
            if (after == before.Evictions || before.Phase == DeparturePhase.Abandoned)
            {
                return;
            }

            // If another look was saved meanwhile, this one may be older, and would pass for a cleared counter.
            var saved = await UpdateAsync(state =>
                state.Evictions == before.Evictions ? state with { Evictions = after } : state
            );
            if (saved.Evictions == after)
            {
                return;
            }
        }
    }

    /// <summary>A store without atomic commits writes the witnesses first.</summary>
    public async Task FenceAsync() =>
        (await store.CommitAsync((Change[])[.. Witnesses.Puts, Marks.Put(_fence)], CancellationToken.None)).ThrowIfFailed();

    /// <summary>Whether Redis is the source of truth. Whoever finds the fence first records that.</summary>
    public async ValueTask<bool> HasSwitchedAsync()
    {
        if (!Current.IsForwarding && MayBeFenced && !(await store.CheckAsync(IsUnfenced, CancellationToken.None)).IsOkOrThrow())
        {
            await AdvanceAsync(DeparturePhase.Armed, DeparturePhase.HandingOver);
        }

        return Current.IsForwarding;
    }
}
