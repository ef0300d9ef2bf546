using Holdfast.Access;
using Holdfast.Operations;
using Holdfast.Pages;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands with which another Holdfast copies this one in a move. Redis does not have them.</summary>
/// <remarks>Each takes a cursor, as SCAN does, and needs its rights for all keys.</remarks>
internal static class ExportCommands
{
    private const int KeysPerPage = 250;
    private const int PagesPerReply = 256;
    private const int UsualPageBytes = 8 * 1024;

    public static readonly Command[] Rows =
    [
        new("EXPORTKEYS", 2, Keys.None, Operation.Read | Operation.List, ExportKeysAsync, Traits.NotInScripts),
        new("EXPORTSEALED", 2, Keys.None, Operation.Read | Operation.List, ExportSealedAsync, Traits.NotInScripts),
        new("EXPORTPAGES", 3, Keys.None, Operation.Read | Operation.List, ExportPagesAsync, Traits.NotInScripts),
    ];

    /// <summary>No <c>redis.conf</c> can name these commands, so they must not get around its rules.</summary>
    public static bool Include(Command command) => command.Operation == (Operation.Read | Operation.List);

    /// <summary>Answers the next cursor, the names, and the number of entries that were passed over because their keys are not stored.</summary>
    /// <remarks>Without listing, the names are null, and all entries are passed over.</remarks>
    private static async ValueTask<Reply> ExportKeysAsync(Call call)
    {
        var (cursor, database) = (Admit(call), call.Client.Database);
        if (call.Server.Sessions.Store.Capabilities.Listing is not { CanList: true })
        {
            return Page(
                0,
                Reply.NullArray,
                Reply.Integer(await call.Server.Sessions.Listing.CountAsync(call.Transaction, database))
            );
        }

        var page = await call.Server.Sessions.Listing.ListAsync(call.Transaction, database, cursor, KeysPerPage);
        var names = page.Keys.Select(listed => Databases.NameOf(listed.Key));
        return Page(page.Cursor, Reply.Strings(names), Reply.Integer(page.Unlisted));
    }

    /// <summary>Answers the next cursor and the entries. Each has its name, its end and its bytes.</summary>
    private static async ValueTask<Reply> ExportSealedAsync(Call call)
    {
        var (cursor, service) = (Admit(call), call.Server.Sessions);
        var database = call.Client.Database;

        // After a start, the store offers no export until it knows that it is in no move. A read of any key waits for that.
        await call.Transaction.Calls.ExistsAsync(Databases.KeyOf(database, "any"u8.ToArray()));
        var export = service.Store.Capabilities.SealedExport
            ?? throw Errors.NotOffered("this Holdfast has not finished its own move", "Run 'holdfast move finish' there first.");
        var page = await call.Transaction.Calls.AskAsync(
            token => export.ExportAsync(database, cursor, token),
            page => page.Result
        );
        var entries = page.Entries.Select(entry =>
            Reply.Array(Reply.String(entry.Name), Reply.Integer(entry.EndsAtMs), Reply.String(entry.Bytes))
        );
        return Page(page.Cursor, Reply.Array([.. entries]));
    }

    /// <summary>
    /// Takes the id in a sealed root. Answers the next cursor, the number and the encrypted bytes of some pages, and the collection's last
    /// number, which is -1 for an unknown id, and for a collection that no client has used since a repair.
    /// </summary>
    private static async ValueTask<Reply> ExportPagesAsync(Call call)
    {
        var (cursor, collection, calls) = (Admit(call), call.IntegerAt(2), call.Transaction.Calls);
        using var owner = calls.EntryOf(await calls.ReadAsync(OwnerKey.Of(collection)), default)?.Value;
        var last =
            owner is null || call.Server.Sessions.Repaired.NeedsCheck(collection)
                ? -1
                : PageOwner.Decode(owner.ToMemory().Span).LastNumber;
        if (cursor > last)
        {
            return Page(0, Reply.Array([]), Reply.Integer(last));
        }

        // A page can have one item of the largest size. The first page always comes, and the others while there is room.
        long room = PageUpload.BytesPerCommit;
        var numbers = Enumerable.Sequence(cursor, Math.Min(cursor + PagesPerReply - 1, last), 1).ToList();
        var read = await calls.ReadManyAsync(numbers.ConvertAll(number => PageKeys.Page(collection, number)), (index, length) =>
            index == 0 || length <= UsualPageBytes || Interlocked.Add(ref room, -length) >= 0
        );
        var taken = numbers.Zip(read.Entries.TakeWhile(entry => entry?.Value != BytesValue.Omitted)).ToList();
        Reply[] pages =
        [
            .. from page in taken
            where page.Second is not null
            select Reply.Array(Reply.Integer(page.First), Reply.String(page.Second!.Value.Value.ToMemory().ToArray())),
        ];
        read.DisposeValues();
        return Page(cursor + taken.Count > last ? 0 : cursor + taken.Count, Reply.Array(pages), Reply.Integer(last));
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
