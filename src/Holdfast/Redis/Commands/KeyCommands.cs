using Holdfast.Operations;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;
using Holdfast.Values;

namespace Holdfast.Redis.Commands;

/// <summary>The commands for keys of any kind.</summary>
internal static class KeyCommands
{
    private const Operation Move = Operation.Read | Operation.Write | Operation.Delete;

    public static readonly Command[] Rows =
    [
        new("EXISTS", -2, Keys.All, Operation.Read, call => CountAsync(call, call.Transaction.ExistsAsync)),
        new("TOUCH", -2, Keys.All, Operation.Read, call => CountAsync(call, call.Transaction.ExistsAsync)),
        new("TYPE", 2, Keys.First, Operation.Read, TypeAsync),
        new(
            "DEL",
            -2,
            Keys.All,
            Operation.Delete,
            call => CountAsync(call, call.Transaction.LogOutAsync),
            Traits.Plain | Traits.KeyByKey
        ),
        new(
            "UNLINK",
            -2,
            Keys.All,
            Operation.Delete,
            call => CountAsync(call, call.Transaction.LogOutAsync),
            Traits.Plain | Traits.KeyByKey
        ),
        new("RENAME", 3, Keys.FirstTwo, Move, RenameAsync, Traits.Plain | Traits.KeyByKey),
        new(
            "RENAMENX",
            3,
            Keys.FirstTwo,
            Move,
            async call => Reply.Integer(await MoveAsync(call, replaces: false)),
            Traits.KeyByKey
        ),
        new("COPY", -3, Keys.FirstTwo, Operation.Read | Operation.Write, CopyAsync),
    ];

    /// <summary>What TYPE answers.</summary>
    public static string TypeOf(Item? item) =>
        item?.Kind switch
        {
            null => "none",
            EntryKind.Bytes => DistributedCacheText.Unpack(item.Bytes) is null ? "string" : "hash",
            EntryKind.Hash => "hash",
            EntryKind.Set => "set",
            _ => "list",
        };

    private static async ValueTask<Reply> CountAsync(Call call, Func<SessionKey, ValueTask<bool>> holdsFor)
    {
        var count = 0;
        for (var key = 0; key < call.KeyCount; key++)
        {
            count += await holdsFor(call.KeyAt(key)) ? 1 : 0;
        }

        return Reply.Integer(count);
    }

    private static async ValueTask<Reply> TypeAsync(Call call) =>
        Reply.Status(TypeOf(await call.Transaction.ReadAsync(call.Key)));

    private static async ValueTask<Reply> RenameAsync(Call call)
    {
        await MoveAsync(call, replaces: true);
        return Reply.Ok;
    }

    private static async ValueTask<bool> MoveAsync(Call call, bool replaces)
    {
        var (from, to) = (call.Key, call.KeyAt(1));
        var item = await call.Transaction.ReadAsync(from) ?? throw Errors.NoSuchKey();
        if (from == to)
        {
            return false;
        }

        if (await call.Transaction.IsLoggedOutAsync(to))
        {
            throw Errors.LoggedOut();
        }

        return await TryPutAsync(call, to, item, replaces, Intent.MoveTo) && await call.Transaction.LogOutAsync(from);
    }

    private static async ValueTask<Reply> CopyAsync(Call call)
    {
        var arguments = call.Arguments;
        var (database, replaces) = (call.Client.Database, false);
        for (var index = 3; index < arguments.Count; index++)
        {
            if (arguments.Is(index, "DB"u8) && index + 1 < arguments.Count)
            {
                database = DatabaseCommands.DatabaseAt(call, ++index);
            }
            else
            {
                replaces = arguments.Is(index, "REPLACE"u8) ? true : throw Errors.Syntax();
            }
        }

        var to = Databases.KeyOf(database, call.NameOfKey(1));
        if (to == call.Key)
        {
            throw new CommandException("ERR source and destination objects are the same");
        }

        return Reply.Integer(
            await call.Transaction.ReadAsync(call.Key) is { } item && await TryPutAsync(call, to, item, replaces, Intent.None)
        );
    }

    private static async ValueTask<bool> TryPutAsync(Call call, SessionKey key, Item item, bool replaces, Intent intent)
    {
        if (!replaces && await call.Transaction.ExistsAsync(key))
        {
            return false;
        }

        call.Transaction.Put(key, item.Kind, item.Bytes, item.EndsAtMs, intent);
        return true;
    }
}
