using Holdfast.Sessions;

namespace Holdfast.Transactions.Ending;

/// <summary>Ends some sessions in one commit. Each counts as a logout of its own, because a bulk delete would raise the alarm.</summary>
internal sealed class OperatorLogout(SessionService service, SessionKey[] keys) : SingleRequest(service)
{
    protected override async ValueTask RunCommandAsync()
    {
        foreach (var key in keys)
        {
            await Transaction.LogOutWithoutCountAsync(key, TombstoneKind.Operator);
            Transaction.EndCommand();
        }
    }
}
