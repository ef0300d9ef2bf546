using Holdfast.Storage;
using Holdfast.Threading;

namespace Holdfast.Transactions.Logouts;

/// <summary>Places the commands of a transaction in the order of one key's writes and logouts. The <see cref="LogoutRule"/> judges by it.</summary>
/// <param name="Intent">All that the commands so far have asked of the key.</param>
/// <param name="Arrival">That of the first save since the key's last logout. Without such a save, that of the logout or of the first write.</param>
/// <param name="Leaves">The tombstone that the key's logout leaves; null for none.</param>
public readonly record struct KeyOrder(Intent Intent, ArrivalTime Arrival, TombstoneKind? Leaves)
{
    public static KeyOrder Untouched => new(Intent.None, new(long.MaxValue), Leaves: null);

    /// <summary>Whether the commands have asked for at least one of these things.</summary>
    public bool Has(Intent any) => (Intent & any) != 0;

    public KeyOrder AfterWrite(Intent intent, ArrivalTime arrival)
    {
        var earliest = Math.Min(Arrival.Latest, arrival.Latest);
        var order = (isSave: intent == Intent.Save, hasSave: Has(Intent.Save)) switch
        {
            // Some frameworks delete a session before they save it. That is no logout, and leaves no tombstone.
            (isSave: true, hasSave: false) => this with { Arrival = arrival, Leaves = null },
            (isSave: true, hasSave: true) => this with { Arrival = new(earliest, Longer(Arrival, arrival)) },
            (isSave: false, hasSave: false) => this with { Arrival = Arrival with { Latest = earliest } },
            (isSave: false, hasSave: true) => this,
        };
        return order with { Intent = Intent | intent };
    }

    /// <param name="tombstone">Null for a delete that leaves none.</param>
    public KeyOrder AfterLogout(TombstoneKind? tombstone, ArrivalTime arrival) =>
        new((Intent & ~Intent.Save) | Intent.LogOut, arrival, Leaves == TombstoneKind.Logout ? Leaves : tombstone ?? Leaves);

    /// <summary>A script or a MULTI has read or watched the key.</summary>
    /// <param name="isOwnLock">True if a script has found the client's own token in the key.</param>
    public KeyOrder AfterLook(bool isOwnLock) => this with { Intent = Intent | Intent.Look | (isOwnLock ? Intent.Unlock : 0) };

    private static TimeSpan Longer(ArrivalTime one, ArrivalTime other) =>
        one.Uncertainty > other.Uncertainty ? one.Uncertainty : other.Uncertainty;
}
