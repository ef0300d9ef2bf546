using Holdfast.Storage;

namespace Holdfast.Transactions.Ending;

/// <summary>Ends some sessions in one commit. Each counts as a logout of its own, because a bulk delete would raise the alarm.</summary>
internal sealed class OperatorLogout(SessionService service, SessionKey[] keys) : SingleRequest(service)
{
    /// <summary>Whether each of the keys was a session whose logout is final.</summary>
    public bool IsFinal { get; private set; }

    protected override async ValueTask RunCommandAsync()
    {
        foreach (var key in keys)
        {
            await Transaction.LogOutWithoutCountAsync(key, TombstoneKind.Operator);
            Transaction.EndCommand();
        }

        IsFinal = Array.TrueForAll(keys, key => Transaction.FindSlot(key)?.FinalLogout is not null);
    }
}
