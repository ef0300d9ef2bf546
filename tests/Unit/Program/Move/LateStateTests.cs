using Holdfast.Move;
using Holdfast.Move.Out;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Tests.Move;

/// <summary>An instance whose knowledge of a move out is missing or old never serves the store that was left.</summary>
public sealed class LateStateTests
{
    private readonly Store _store = new();

    [Theory]
    [InlineData(false, "in")]
    [InlineData(true, "Unavailable")]
    public async Task Without_the_state_an_instance_serves_unless_there_are_witnesses(bool hasLeft, string answer)
    {
        _store.Entries[MovingInstance.KeyOf("ada")] = "in"u8.ToArray();
        await _store.CommitAsync(hasLeft ? Witnesses.Puts : [], default);
        _store.HidesState = true;

        await using var instance = await MovingInstance.StartAsync(_store, old: null);

        Assert.Equal(answer, await instance.ReadAsync("ada"));
    }

    [Fact]
    public async Task An_instance_that_has_missed_the_arming_finds_the_fence()
    {
        DepartureState state = new(1, "id", "redis://new:6379", DeparturePhase.Mirroring);
        using MoveRecord ofFrozen = new(_store, _ => { });
        using MoveRecord ofOther = new(_store, _ => { });
        await ofFrozen.UpdateAsync(_ => MoveState.None with { Out = state }, default);
        DepartureRecord other = new(state, ofOther, _store);

        _store.NowMs += TimeSpan.MillisecondsPerMinute;
        await other.AdvanceAsync(DeparturePhase.Mirroring, DeparturePhase.Armed);
        await other.FenceAsync();

        Assert.True(await new DepartureRecord(state, ofFrozen, _store).HasSwitchedAsync());
    }

    private sealed class Store : IEntryStore
    {
        public Dictionary<SessionKey, byte[]> Entries { get; } = [];

        public bool HidesState { get; set; }

        public long NowMs { get; set; }

        public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
            new(
                HidesState && key.Utf8.Span.EndsWith("holdfast-move"u8)
                    ? new EntryResult(StoreStatus.Unavailable, Reason: "its host is down")
                : Entries.TryGetValue(key, out var value) ? new(StoreStatus.Ok, new BytesValue(default, value, 0, 0, NowMs).Entry)
                : new(StoreStatus.NotFound)
            );

        public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
        {
            Array.ForEach(changes.ToArray(), put => Entries[put.Key] = put.Value.First.ToArray());
            return new(WriteResult.Ok);
        }
    }
}
