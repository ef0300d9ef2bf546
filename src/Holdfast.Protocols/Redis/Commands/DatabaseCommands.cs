using Holdfast.Access;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands for whole databases.</summary>
internal static class DatabaseCommands
{
    /// <summary>A page looks at about so many entries, whatever COUNT hints: each page begins with a seek on the disk.</summary>
    private const int SmallestPage = 100;
    private const int LargestPage = 10_000;

    public static readonly Command[] Rows =
    [
        new("SELECT", 2, Keys.None, Operation.None, Select),
        new("DBSIZE", 1, Keys.None, Operation.None, CountAsync, Traits.WholeDatabase),
        new("SCAN", -2, Keys.None, Operation.List, ScanAsync, Traits.WholeDatabase),
        new("KEYS", 2, Keys.None, Operation.List, ListAllAsync, Traits.WholeDatabase),
        new("FLUSHDB", -1, Keys.None, Operation.Flush, call => FlushAsync(call, [call.Client.Database]), Traits.WholeDatabase),
        new("FLUSHALL", -1, Keys.None, Operation.Flush, call =>
            FlushAsync(call, Enumerable.Range(0, call.Server.Sessions.DatabaseCount))
        ),
    ];

    public static int DatabaseAt(Call call, int index) =>
        call.IntegerAt(index) switch
        {
            >= 0 and var database when database < call.Server.Sessions.DatabaseCount => (int)database,
            >= int.MinValue and <= int.MaxValue => throw new CommandException(
                "ERR DB index is out of range",
                refusal: NoSuchDatabase(call)
            ),
            _ => throw new CommandException(Errors.OutOfRange(int.MinValue, int.MaxValue), refusal: NoSuchDatabase(call)),
        };

    /// <summary>Redis has this error too, but phpredis hides it.</summary>
    private static Refusal NoSuchDatabase(Call call) =>
        new(
            RefusalKind.Limit,
            $"it names a database outside 0 to {call.Server.Sessions.DatabaseCount - 1}",
            "Give the application one of these, or raise redis.databases."
        );

    private static Reply Select(Call call)
    {
        var database = DatabaseAt(call, 1);
        if (database != 0)
        {
            call.Require(Databases.KeyOf(database, default), Need.Key, "other databases");
        }

        call.Client.Database = database;
        return Reply.Ok;
    }

    private static async ValueTask<Reply> CountAsync(Call call) =>
        Reply.Integer(await call.Server.Sessions.Listing.CountAsync(call.Transaction, call.Client.Database));

    private static async ValueTask<Reply> FlushAsync(Call call, IEnumerable<int> databases)
    {
        var arguments = call.Arguments;
        if (arguments.Count > 2 || (arguments.Count == 2 && arguments.WordAt(1) is not ("SYNC" or "ASYNC")))
        {
            throw Errors.Syntax();
        }

        foreach (var database in call.Server.Sessions.AllowsFlush is true ? [] : databases)
        {
            if (await call.Server.Sessions.LiveSessions.ExistAsync(call.Transaction, database))
            {
                throw Errors.FlushOfSessions(database);
            }
        }

        foreach (var database in databases)
        {
            await call.Server.Sessions.Listing.FlushAsync(call.Transaction, database);
        }

        return Reply.Ok;
    }

    private static async ValueTask<Reply> ScanAsync(Call call)
    {
        var cursor = ScanOptions.CursorAt(call, 1);
        var options = ScanOptions.Parse(call, 2, takesType: true);
        List<ReadOnlyMemory<byte>> names = [];
        return ScanOptions.Page(await AddPageAsync(call, cursor, options, names), names);
    }

    private static async ValueTask<Reply> ListAllAsync(Call call)
    {
        ScanOptions options = new(ScanOptions.PatternAt(call, 1), LargestPage, Type: null);
        List<ReadOnlyMemory<byte>> names = [];
        long cursor = 0;
        do
        {
            cursor = await AddPageAsync(call, cursor, options, names);
        } while (cursor != 0);

        return Reply.Strings(names);
    }

    /// <summary>Adds the names that match and that the caller may see. Returns the next cursor.</summary>
    private static async ValueTask<long> AddPageAsync(
        Call call,
        long cursor,
        ScanOptions options,
        List<ReadOnlyMemory<byte>> names
    )
    {
        if (call.Server.Sessions.Listing.Keys is not { CanList: true })
        {
            throw Errors.NotOffered(
                "Holdfast stores no key names, so it cannot list them",
                "Set listing.key_file. 'holdfast listing-key FILE' creates its file. The flag --listing does both."
            );
        }

        var caller = call.Client.Login.TryFindCaller(out var found) ? found : throw Errors.NotLoggedIn();
        var page = await call.Server.Sessions.Listing.ListAsync(
            call.Transaction,
            call.Client.Database,
            cursor,
            (int)Math.Clamp(options.Count, SmallestPage, LargestPage)
        );
        foreach (var (key, kind) in page.Keys)
        {
            var name = Databases.NameOf(key);
            var isAllowed = caller is null || SessionService.FindMissingRights(caller, Operation.List, name.Span) == Rights.None;
            if (
                isAllowed
                && options.Matches(name.Span)
                && (options.Type is null || await HasTypeAsync(call, key, kind, options.Type))
            )
            {
                call.Transaction.Hold(name.Length + Reply.OverheadBytes);
                names.Add(name);
            }
        }

        return page.Cursor;
    }

    /// <summary>Only its value tells whether a string is the hash of .NET's distributed cache.</summary>
    private static async ValueTask<bool> HasTypeAsync(Call call, SessionKey key, EntryKind kind, string type)
    {
        var value =
            kind == EntryKind.Bytes && type is "STRING" or "HASH"
                ? await call.Transaction.ReadAsync(key)
                : EntryValue.Decode(kind, default, call.Transaction);
        return (value?.TypeName ?? "none").Equals(type, StringComparison.OrdinalIgnoreCase);
    }
}
