using Holdfast.Operations;
using Holdfast.Redis.Protocol;

namespace Holdfast.Redis.Commands;

/// <summary>The commands for keys of any kind, and for their lives.</summary>
internal static class KeyCommands
{
    public static readonly Command[] Rows =
    [
        new("EXISTS", 2, Keys.First, Operation.Read, ExistsAsync),
        new("TTL", 2, Keys.First, Operation.Read, TtlAsync),
        new("DEL", -2, Keys.All, Operation.Delete, DeleteAsync),
        new("UNLINK", -2, Keys.All, Operation.Delete, DeleteAsync),
        new("EXPIRE", 3, Keys.First, Operation.Renew, call => ExpireAsync(call, isMilliseconds: false))
        {
            OperationOf = RenewOrDelete,
        },
        new("PEXPIRE", 3, Keys.First, Operation.Renew, call => ExpireAsync(call, isMilliseconds: true))
        {
            OperationOf = RenewOrDelete,
        },
    ];

    private static async ValueTask<Reply> ExistsAsync(Call call) => Reply.Integer(await call.ReadAsync(call.Key) is not null);

    private static async ValueTask<Reply> TtlAsync(Call call) =>
        Reply.Integer(
            await call.ReadAsync(call.Key) switch
            {
                null => -2,
                { TtlSecondsLeft: 0 } => -1,
                var value => value.TtlSecondsLeft,
            }
        );

    /// <summary>A key that fails does not keep the others from being deleted.</summary>
    private static async ValueTask<Reply> DeleteAsync(Call call)
    {
        var outcome = Outcome.Done;
        for (var key = 0; key < call.KeyCount; key++)
        {
            var next = await call.Sessions.DeleteAsync(call.KeyAt(key), Precondition.None);
            outcome = outcome == Outcome.Done ? next : outcome;
        }

        call.Succeeded(outcome);
        return Reply.Integer(call.KeyCount); // the store does not tell whether they existed
    }

    private static async ValueTask<Reply> ExpireAsync(Call call, bool isMilliseconds) =>
        RenewOrDelete(call.Arguments) == Operation.Delete
            ? await DeleteAsync(call)
            : Reply.Integer(call.Succeeded(await call.Sessions.RenewAsync(call.Key, Lives.Parse(call, 2, isMilliseconds))));

    private static Operation RenewOrDelete(Arguments arguments) =>
        Lives.NumberOf(arguments[2]) <= 0 ? Operation.Delete : Operation.Renew;
}
