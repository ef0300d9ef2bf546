using System.Text;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands that gather other commands into one transaction.</summary>
internal static class TransactionCommands
{
    private const Traits Control = Traits.NeverQueued | Traits.NotInScripts;

    public static readonly Command[] Rows =
    [
        new("MULTI", 1, Keys.None, Operation.None, Multi, Control),
        new("EXEC", 1, Keys.None, Operation.None, ExecAsync, Control | Traits.EndsTransaction | Traits.AbortsIfRefused),
        new("DISCARD", 1, Keys.None, Operation.None, Discard, Control | Traits.EndsTransaction),
        new("WATCH", -2, Keys.All, Operation.Read, WatchAsync, Control | Traits.Alone | Traits.NeedsCondition)
        {
            Reads = Reads.Metadata,
        },
        new("UNWATCH", 1, Keys.None, Operation.None, Unwatch, Traits.NotInScripts),
    ];

    /// <summary>Ends or spoils the transaction of a command that could neither run nor be queued. Returns the command's reply.</summary>
    public static Reply NoteRefused(Call call, Reply error)
    {
        if (call.Command?.Has(Traits.AbortsIfRefused) is not true)
        {
            call.Client.Pending.Spoil();
            return error;
        }

        call.Client.Pending.Clear();
        var reason = error.Bytes.Span.StartsWith("ERR "u8) ? error.Bytes["ERR ".Length..] : error.Bytes;
        return Reply.Error($"EXECABORT Transaction discarded because of: {Encoding.Latin1.GetString(reason.Span)}");
    }

    private static Reply Multi(Call call)
    {
        if (call.Client.Pending.Queued is not null)
        {
            throw new CommandException("ERR MULTI calls can not be nested");
        }

        call.Client.Pending.Begin();
        return Reply.Ok;
    }

    private static async ValueTask<Reply> ExecAsync(Call call)
    {
        var pending = call.Client.Pending;
        var queued = pending.Queued ?? throw new CommandException("ERR EXEC without MULTI");
        if (pending.IsSpoiled)
        {
            throw new CommandException(Errors.SpoiledTransaction);
        }

        ExpectKeys(call, queued);
        foreach (var watch in pending.Watches)
        {
            if (!watch.IsRead || watch.IsWritten || await call.Transaction.ReadStampAsync(watch.Key) != watch.Seen)
            {
                call.Transaction.LazyReads?.Forget();
                return Reply.NullArray;
            }

            call.Transaction.NoteSeen(watch.Key);
        }

        var replies = new Reply[queued.Count];
        for (var index = 0; index < replies.Length; index++)
        {
            replies[index] = await call.RunNestedAsync(queued[index]);
            call.Transaction.Hold(replies[index].Size);
        }

        return Reply.Array(replies);
    }

    /// <summary>After a SELECT, the names are those of other keys.</summary>
    private static void ExpectKeys(Call call, List<Arguments> queued)
    {
        foreach (var watch in call.Client.Pending.Watches)
        {
            call.Transaction.Expect(watch.Key, Reads.Metadata);
        }

        foreach (var nested in queued.Select(call.Nested).TakeWhile(nested => nested.Command!.Name != "SELECT"))
        {
            nested.ExpectKeys();
        }
    }

    private static Reply Discard(Call call) =>
        call.Client.Pending.Queued is null ? throw new CommandException("ERR DISCARD without MULTI") : Reply.Ok;

    private static async ValueTask<Reply> WatchAsync(Call call)
    {
        if (call.Client.Pending.Queued is not null)
        {
            throw new CommandException("ERR WATCH inside MULTI is not allowed");
        }

        foreach (var watch in call.AllKeys.Select(call.Client.Pending.Watch).Where(watch => !watch.IsRead))
        {
            watch.Seen = await call.Transaction.ReadStampAsync(watch.Key);
            watch.IsRead = true;
        }

        call.Transaction.LazyReads?.Forget();
        return Reply.Ok;
    }

    /// <summary>Within EXEC there is nothing to do: the watches have been checked, and end with it.</summary>
    private static Reply Unwatch(Call call)
    {
        if (call.Client.Pending.Queued is null)
        {
            call.Client.Pending.Clear();
        }

        return Reply.Ok;
    }
}
