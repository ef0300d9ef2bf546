using Holdfast.Storage;

namespace Holdfast.Transactions.Logouts;

/// <summary>A commit's condition on one tombstone, and the new tombstone if the commit is a logout. This type does no I/O.</summary>
/// <param name="Writes">The writes that the tombstone may drop.</param>
public readonly record struct TombstoneGuard(SessionKey Key, KeySlot[] Writes, Arrival Arrival)
{
    /// <summary>Null until the tombstone was read and found. Until then, the commit assumes that none is in its way.</summary>
    private Reading? Read { get; init; }

    public bool IsFinal => !Tombstone.IsKey(Key);

    /// <summary>The tombstone that the commit leaves; null for none.</summary>
    public TombstoneKind? Leaves { get; init; }

    /// <summary>The final tombstone that the commit stores; null for none.</summary>
    private FinalPut? Final { get; init; }

    /// <inheritdoc cref="Tombstone.Connection"/>
    public long Connection { get; init; }

    /// <inheritdoc cref="LogoutRule.LookBackMs" path="/summary"/>
    public long LookBackMs { get; init; }

    /// <summary>A creation removes a final tombstone, so that locks keep working.</summary>
    public bool IsRemoved => Writes is [var write] && write.Order.Has(Intent.Create) && IsFinal;

    /// <summary>What the last read has found.</summary>
    public Tombstone? Found => Read?.Tombstone;

    /// <summary>The guard of a logout that leaves a final tombstone.</summary>
    public static TombstoneGuard OfFinalLogout(SessionKey key, Arrival arrival, TimeSpan ttl) =>
        new(key, [], arrival)
        {
            Leaves = TombstoneKind.Final,
            Final = new(new(TombstoneKind.Final, arrival.NowMs), arrival.NowMs + (long)ttl.TotalMilliseconds),
        };

    /// <summary>Returns the guard with the store's answer, and disposes of the answer's value.</summary>
    public TombstoneGuard After(Entry? entry, long nowMs)
    {
        using var value = entry?.Value;
        return this with { Read = value is null ? null : new(entry!.Value, Tombstone.Decode(value.ToMemory().Span), nowMs) };
    }

    /// <summary>Returns the guard of a save that a final tombstone has let pass. The first such save notes its time there.</summary>
    /// <param name="list">The latest one that has the key; null for none.</param>
    public TombstoneGuard AfterReuse(Tombstone passed, EndedList? list) =>
        passed.ReusedAtMs > 0
            ? this
            : this with
            {
                Final = new(
                    passed with
                    {
                        ReusedAtMs = Arrival.EarliestMs,
                    },
                    Math.Max(Read?.Basis.EndsAtMs ?? 0, list?.EndsAtMs ?? 0)
                ),
            };

    /// <summary>The change of the tombstone's entry. Its condition fails if another logout has come in between.</summary>
    public Change ToChange() => IsFinal ? ToFinalChange() : ToTimedChange();

    private long UncertaintyMs()
    {
        var longest = TimeSpan.Zero;
        foreach (var write in Writes)
        {
            longest = write.Order.Arrival.Uncertainty > longest ? write.Order.Arrival.Uncertainty : longest;
        }

        return (long)longest.TotalMilliseconds;
    }

    private Change ToFinalChange()
    {
        if (IsRemoved)
        {
            return new(ChangeKind.Delete, Key);
        }

        // A logout changes the session in the same commit as the tombstone, so the session's lock covers a mere check.
        var change = Final is var (tombstone, untilMs)
            ? Tombstones.FinalPutOf(Key, tombstone, untilMs)
            : new(ChangeKind.Check, Key) { IsRecord = true };
        var condition =
            Leaves is not null ? Condition.Always
            : Read is null ? Condition.Absent
            : Condition.SameValue;
        return change with { Condition = condition, Basis = Read?.Basis ?? default };
    }

    private Change ToTimedChange()
    {
        // Each side takes the bound that favours the write, so a clock's error never drops a write that came after the logout.
        var timeMs = Leaves is null ? Arrival.LatestMs - UncertaintyMs() : Arrival.EarliestMs;
        timeMs += Leaves == TombstoneKind.Operator ? Tombstone.OperatorLeadMs : 0;
        if (
            Read is var (basis, found, readAtMs)
            && (LogoutRule.IsAfter(found.ArrivedAtMs, timeMs, readAtMs) || LogoutRule.IsHeldByOperator(found, timeMs))
        )
        {
            // The later tombstone stays. A write that it has spared must still notice the next logout.
            var condition = Array.Exists(Writes, write => write.Stores) ? Condition.SameValue : Condition.Always;
            return new(ChangeKind.Check, Key, condition) { Basis = basis };
        }

        // The logout of another connection may in truth be the later one. It must still stop this connection's saves.
        var hidesOther = Found is { } other && other.Connection != Connection && other.ArrivedAtMs > timeMs - LookBackMs;
        return new(Leaves is null ? ChangeKind.Check : ChangeKind.Put, Key, Read is null ? Condition.Absent : Condition.SameValue)
        {
            Basis = Read?.Basis ?? default,
            IgnoresUpToMs = Read is null ? timeMs - LookBackMs + Tombstone.RetentionMs : 0,
            Value = Leaves is { } kind
                ? LogoutRule.Replace(Found, new(kind, timeMs, Connection: hidesOther ? 0 : Connection)).Encode()
                : default,
            EndsAtMs = timeMs + Tombstone.RetentionMs,
        };
    }

    private sealed record FinalPut(Tombstone Tombstone, long UntilMs);

    private sealed record Reading(Entry Basis, Tombstone Tombstone, long AtMs);
}
