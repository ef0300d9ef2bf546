using Holdfast.Sessions;

namespace Holdfast.Transactions.Logouts;

/// <summary>The stored state and the planned change of one tombstone. This class does no I/O.</summary>
/// <param name="writes">The writes that the tombstone may drop.</param>
internal sealed class TombstoneSlot(SessionKey key, KeySlot[] writes, Arrival arrival)
{
    private Entry _basis;
    private long _readAtMs;

    public SessionKey Key => key;

    public KeySlot[] Writes => writes;

    public bool IsFinal => !Tombstone.IsKey(key);

    /// <summary>The tombstone that the commit leaves; null for none.</summary>
    public TombstoneKind? Leaves { get; init; }

    /// <inheritdoc cref="Tombstone.Connection"/>
    public long Connection { get; init; }

    /// <inheritdoc cref="LogoutRule.LookBackMs" path="/summary"/>
    public long LookBackMs { get; init; }

    /// <summary>A creation removes a final tombstone, so that locks keep working.</summary>
    public bool IsRemoved => IsFinal && writes is [var write] && (write.Intent & Intent.Create) != 0;

    /// <summary>What the last read has found. Before the first read, the commit assumes that no tombstone is in its way.</summary>
    public Tombstone? Found { get; private set; }

    /// <summary>Takes the store's answer, and disposes of its value.</summary>
    public void Take(Entry? entry, long nowMs)
    {
        _readAtMs = nowMs;
        using var value = entry?.Value;
        (_basis, Found) = (entry ?? default, value is null ? null : Tombstone.Decode(value.ToMemory().Span));
    }

    /// <summary>The change of the tombstone's entry. Its condition fails if another logout has come in between.</summary>
    public Change ToChange(TimeSpan finalTtl) => IsFinal ? ToFinalChange(finalTtl) : ToTimedChange();

    private long UncertaintyMs() =>
        (long)(writes is [var only] ? only.Uncertainty : writes.Max(write => write.Uncertainty)).TotalMilliseconds;

    private Change ToFinalChange(TimeSpan ttl)
    {
        if (Leaves is not null)
        {
            return Tombstones.FinalPutOf(key, arrival.NowMs + (long)ttl.TotalMilliseconds);
        }

        return IsRemoved
            ? new(ChangeKind.Delete, key)
            : new(ChangeKind.Check, key, Found is null ? Condition.Absent : Condition.Present);
    }

    private Change ToTimedChange()
    {
        // Each side takes the bound that favours the write, so a clock's error never drops a write that came after the logout.
        var timeMs = Leaves is null ? arrival.LatestMs - UncertaintyMs() : arrival.EarliestMs;
        timeMs += Leaves == TombstoneKind.Operator ? Tombstone.OperatorLeadMs : 0;
        if (
            Found is { } found
            && (LogoutRule.IsAfter(found.ArrivedAtMs, timeMs, _readAtMs) || LogoutRule.IsHeldByOperator(found, timeMs))
        )
        {
            // The later tombstone stays. A write that it has spared must still notice the next logout.
            return new(
                ChangeKind.Check,
                key,
                Array.Exists(writes, write => write.Stores) ? Condition.SameValue : Condition.Always
            )
            {
                Basis = _basis,
            };
        }

        // The logout of another connection may in truth be the later one. It must still stop this connection's saves.
        var hidesOther = Found is { } other && other.Connection != Connection && other.ArrivedAtMs > timeMs - LookBackMs;
        return new(
            Leaves is null ? ChangeKind.Check : ChangeKind.Put,
            key,
            Found is null ? Condition.Absent : Condition.SameValue
        )
        {
            Basis = _basis,
            IgnoresUpToMs = Found is null ? timeMs - LookBackMs + Tombstone.RetentionMs : 0,
            Value = Leaves is { } kind
                ? LogoutRule.Replace(Found, new(kind, timeMs, Connection: hidesOther ? 0 : Connection)).Encode()
                : default,
            EndsAtMs = timeMs + Tombstone.RetentionMs,
        };
    }
}
