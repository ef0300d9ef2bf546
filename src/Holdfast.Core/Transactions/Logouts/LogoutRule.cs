using Holdfast.Storage;

namespace Holdfast.Transactions.Logouts;

/// <summary>
/// The commits give the order, except that a save which was held up never undoes a later logout. A write that is sent after the
/// logout's reply is stored, unless the logout is final. This class does no I/O.
/// docs/internals/design/transactions.md has the reasons.
/// </summary>
internal static class LogoutRule
{
    /// <summary>A write of this age was held up.</summary>
    public static readonly TimeSpan LateAfter = TimeSpan.FromMilliseconds(50);

    public static bool IsLate(TimeSpan age) => age >= LateAfter;

    /// <summary>Returns the tombstone that a delete leaves, or null if the delete is no logout.</summary>
    /// <param name="slot">The key after its delete.</param>
    /// <param name="drains">Whether the request has read the key, and found no string. An item that is still on its way must be stored.</param>
    public static TombstoneKind? TombstoneOfDelete(KeySlot slot, bool drains) => drains ? null : TombstoneAfter([slot]);

    /// <summary>A save fits before a logout only if the logout's replies hold for any value of these keys.</summary>
    public static TombstoneKind TombstoneAfter(ReadOnlySpan<KeySlot> slots)
    {
        foreach (var slot in slots)
        {
            if (slot is not ({ Dependency: Dependency.None } or { Dependency: Dependency.Existence, Basis: not null }))
            {
                return TombstoneKind.Observed;
            }
        }

        return TombstoneKind.Logout;
    }

    /// <summary>Whether the write of a key could undo a logout. A lock cannot, nor a request that has first looked at the key.</summary>
    /// <param name="isBatch">True if the slot may hold the writes of several commands. It is then enough that one of them is a save.</param>
    public static bool IsSave(KeySlot slot, bool isBatch) =>
        slot.Change == ChangeKind.Put
        && (slot.Order.Intent & (isBatch ? Intent.Save : Intent.Save | Intent.Create | Intent.Look)) == Intent.Save;

    /// <summary>Whether a write is so old that the tombstone of a later logout may have expired. It then fails.</summary>
    public static bool IsTooOld(TimeSpan age) => age.TotalMilliseconds > Tombstone.RetentionMs;

    /// <param name="fitsFromMs">The whole request, with its replies, fits before a logout that is later than this. Null if it fits nowhere.</param>
    /// <param name="uncertainty">How much earlier the save may have arrived. A logout within that time cannot drop it, and refuses it.</param>
    public static Verdict Judge(Tombstone tombstone, Arrival save, long? fitsFromMs, bool isHeldUp, TimeSpan uncertainty)
    {
        var placeMs = tombstone.Kind == TombstoneKind.Observed ? tombstone.ReplacedAtMs : tombstone.ArrivedAtMs;
        if (IsHeldByOperator(tombstone, save.LatestMs) || (fitsFromMs is { } fromMs && IsAfter(placeMs, fromMs, save.NowMs)))
        {
            return Verdict.Drop;
        }

        return isHeldUp && IsAfter(tombstone.ArrivedAtMs, save.LatestMs - (long)uncertainty.TotalMilliseconds, save.NowMs)
            ? Verdict.Refuse
            : Verdict.Store;
    }

    public static bool IsHeldByOperator(Tombstone tombstone, long timeMs) =>
        tombstone.Kind == TombstoneKind.Operator && tombstone.ArrivedAtMs > timeMs;

    /// <summary>A logout that finds no key may repeat one that has just deleted it. It must read a tombstone of up to this age.</summary>
    public static long LookBackMs(bool hasFoundKey) => hasFoundKey ? 0 : (long)LateAfter.TotalMilliseconds;

    /// <summary>The tombstone that replaces an earlier one. If that one was read, saves can still be placed before it.</summary>
    public static Tombstone Replace(Tombstone? earlier, Tombstone next) =>
        (earlier, next.Kind) switch
        {
            ({ Kind: TombstoneKind.Logout } logout, TombstoneKind.Observed) => next with { ReplacedAtMs = logout.ArrivedAtMs },
            ({ } observed, TombstoneKind.Observed) => next with { ReplacedAtMs = observed.ReplacedAtMs },
            _ => next,
        };

    /// <summary>Whether a logout arrived after a time. A tombstone from the future does not count: the clock was set back since.</summary>
    public static bool IsAfter(long logoutMs, long timeMs, long nowMs) => logoutMs > timeMs && logoutMs <= nowMs;
}
