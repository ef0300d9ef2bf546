using Holdfast.Access;
using Holdfast.Operations;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Sessions;
using Holdfast.Transactions;
using Holdfast.Values;

namespace Holdfast.Redis.Commands;

/// <summary>The commands with which another Holdfast copies this one in a move. Redis does not have them.</summary>
/// <remarks>Each takes a cursor, as SCAN does, and needs its rights for all keys.</remarks>
internal static class ExportCommands
{
    private const int KeysPerPage = 250;

    public static readonly Command[] Rows =
    [
        new("EXPORTKEYS", 2, Keys.None, Operation.Read | Operation.List, ExportKeysAsync, Traits.NotInScripts),
        new("EXPORTSEALED", 2, Keys.None, Operation.Read | Operation.List, ExportSealedAsync, Traits.NotInScripts),
    ];

    /// <summary>Answers the next cursor, the names, and the number of entries that were passed over because their keys are not stored.</summary>
    /// <remarks>Without listing, the names are null, and all entries are passed over.</remarks>
    private static async ValueTask<Reply> ExportKeysAsync(Call call)
    {
        var (cursor, database) = (Admit(call), call.Client.Database);
        if (call.Server.Sessions.Store.Capabilities.Listing is not { CanList: true })
        {
            return Page(0, Reply.NullArray, Reply.Integer(await call.Transaction.CountAsync(database)));
        }

        var page = await call.Transaction.ListAsync(database, cursor, KeysPerPage);
        var names = page.Keys.Select(listed => Databases.NameOf(listed.Key));
        return Page(page.Cursor, Reply.Strings(names), Reply.Integer(page.Unlisted));
    }

    /// <summary>Answers the next cursor and the entries. Each has its name, its end and its bytes.</summary>
    private static async ValueTask<Reply> ExportSealedAsync(Call call)
    {
        var (cursor, service) = (Admit(call), call.Server.Sessions);
        var export = service.Store.Capabilities.SealedExport
            ?? throw Errors.NotOffered("this Holdfast has not finished its own move", "Run 'holdfast move finish' there first.");
        var database = call.Client.Database;
        var page = await call.Transaction.Calls.AskAsync(
            token => export.ExportAsync(database, cursor, token),
            page => page.Result
        );
        var entries = page.Entries.Select(entry =>
            Reply.Array(Reply.String(entry.Name), Reply.Integer(entry.EndsAtMs), Reply.String(entry.Bytes))
        );
        return Page(page.Cursor, Reply.Array([.. entries]));
    }

    /// <summary>Returns the cursor. A caller with prefixes is refused, because its copy would be incomplete.</summary>
    private static long Admit(Call call)
    {
        var caller = call.Client.Login.TryFindCaller(out var found) ? found : throw Errors.NotLoggedIn();
        if (
            caller is not null
            && SessionService.FindMissingRights(caller, call.Command!.Operation, []) is var missing and not Rights.None
        )
        {
            throw Errors.Forbidden(caller, missing);
        }

        return ScanOptions.CursorAt(call, 1);
    }

    private static Reply Page(long cursor, params Reply[] parts) =>
        Reply.Array([Reply.String(Integers.Format(cursor)), .. parts]);
}
