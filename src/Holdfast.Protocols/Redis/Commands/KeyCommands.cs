using Holdfast.Frameworks;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands for keys of any kind.</summary>
internal static class KeyCommands
{
    private const Operation Move = Operation.Read | Operation.Write | Operation.Delete;

    public static readonly Command[] Rows =
    [
        Exists("EXISTS"),
        Exists("TOUCH"),
        new("TYPE", 2, Keys.First, Operation.Read, TypeAsync),
        Delete("DEL"),
        Delete("UNLINK"),
        new("RENAME", 3, Keys.FirstTwo, Move, RenameAsync, Traits.NeedsNoCondition | Traits.KeyByKey) { ReplacedKey = 1 },
        new(
            "RENAMENX",
            3,
            Keys.FirstTwo,
            Move,
            async call => Reply.Integer(await MoveAsync(call, replaces: false)),
            Traits.KeyByKey
        ),
        new("COPY", -3, Keys.FirstTwo, Operation.Read | Operation.Write, CopyAsync) { ReplacedKey = 1 },
    ];

    private static Command Exists(string name) =>
        new(name, -2, Keys.All, Operation.Read, call => CountAsync(call, call.Transaction.ExistsAsync))
        {
            Reads = Reads.Metadata,
        };

    private static Command Delete(string name) =>
        new(
            name,
            -2,
            Keys.All,
            Operation.Delete,
            call => CountAsync(call, key => call.Transaction.LogOutAsync(key)),
            Traits.NeedsNoCondition | Traits.KeyByKey | Traits.Idempotent
        )
        {
            Reads = Reads.Metadata,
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
        Reply.Status((await call.Transaction.ReadAsync(call.Key))?.TypeName ?? "none");

    private static async ValueTask<Reply> RenameAsync(Call call)
    {
        await MoveAsync(call, replaces: true);
        return Reply.Ok;
    }

    private static async ValueTask<bool> MoveAsync(Call call, bool replaces)
    {
        var (from, to) = (call.Key, call.KeyAt(1));
        var value = await call.Transaction.ReadAsync(from) ?? throw Errors.NoSuchKey();
        if (from == to)
        {
            return false;
        }

        if (await call.Transaction.IsLoggedOutAsync(to, ValueView.Of(value)))
        {
            throw Errors.LoggedOut();
        }

        return await TryPutAsync(call, to, value, replaces, Intent.MoveTo)
            && await call.Transaction.LogOutAsync(from, isRenamed: true);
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
            await call.Transaction.ReadAsync(call.Key) is { } value
                && await TryPutAsync(call, to, await value.CopyAsync(), replaces, Intent.Edit)
        );
    }

    /// <summary>The key gets the expiry of the command's first key.</summary>
    private static async ValueTask<bool> TryPutAsync(Call call, SessionKey key, EntryValue value, bool replaces, Intent intent)
    {
        if (!replaces && await call.Transaction.ExistsAsync(key))
        {
            return false;
        }

        call.Transaction.Put(key, value, call.Transaction.ExpiryOf(call.Key), intent);
        call.Transaction.NoteExpiryCopied(call.Key, key);
        return true;
    }
}
