using System.Buffers;
using Holdfast.Move.Old;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions;
using Holdfast.Transactions.Requests;
using Holdfast.Values;

namespace Holdfast.Move;

/// <summary>A large collection for which the new store has no room. It exists and can be deleted, but no command gets its items.</summary>
internal sealed class UncopiedCollection(OldEntry found, long nowMs) : SessionValue, ILazyEntry
{
    public override int Length => 0;

    public override int TtlSecondsLeft => SessionTtl.Until(found.EndsAtMs, nowMs).Seconds;

    public override Entry Entry => new(OldContent.KindOf(found.Type)!.Value.ToPaged(), this, found.EndsAtMs, Version: 0);

    public EntryValue Open(Transaction transaction) => throw NoRoom();

    public ValueTask<long> ReadVersionAsync(Transaction transaction) => throw NoRoom();

    public override void CopyTo(IBufferWriter<byte> destination) { }

    private static AttemptException NoRoom() => new(Attempt.Of(new(StoreOperation.Read, Arrivals.NoRoom().Result)));
}
