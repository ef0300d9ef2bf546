using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Scripting;
using Lua;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>Runs a script for a client, and the script's commands in that client's transaction and with its rights.</summary>
internal sealed class ScriptHost(Call call, bool isReadOnly) : IScriptHost
{
    private static readonly Refusal s_droppedLog = new(
        RefusalKind.UnknownCommand,
        "a script calls redis.log, and Holdfast drops the text because it may have keys",
        "The script goes on. Remove the call, or lower its level to redis.LOG_VERBOSE."
    )
    {
        IsOnlyWarning = true,
    };

    /// <summary>Call this on a thread of <see cref="ScriptThreads"/>.</summary>
    public Reply Run(Script script, int keyCount, ScriptMeter meter)
    {
        var client = call.Client;
        var (database, isResp3) = (client.Database, client.IsResp3);
        var strings = call.Arguments.From(3);
        try
        {
            ScriptRun run = new(this, meter, TableOf(strings[..keyCount], meter), TableOf(strings[keyCount..], meter));
            var (result, error) = run.Run(script.Code);
            return error is null ? LuaReplies.ToReply(result, run) : LuaReplies.ToReply(error, script);
        }
        finally
        {
            (client.Database, client.IsResp3) = (database, isResp3);
        }
    }

    public LuaValue Call(ReadOnlyMemory<byte>[] command, ScriptRun run)
    {
        var (arguments, isHidden) = call.Server.Names.Resolve(new(command), isFromProxy: false);
        call.Client.IsResp3 = run.IsResp3;
        var before = run.Meter.AllocatedBytes;
        var reply = run.Meter.Wait(
            call.RunNestedAsync(arguments, (row, operation) => Admit(row, operation, arguments, isHidden))
        );
        run.Meter.Forgive(run.Meter.AllocatedBytes - before); // the transaction counts what a command keeps
        return LuaReplies.ToLua(reply.Kind == ReplyKind.Error ? Reword(reply, arguments) : reply, run);
    }

    public void ReportDroppedLog() => call.Report(s_droppedLog);

    private static LuaTable TableOf(ArraySegment<ReadOnlyMemory<byte>> strings, ScriptMeter meter)
    {
        LuaTable table = new(strings.Count, 0);
        for (var index = 0; index < strings.Count; index++)
        {
            table[index + 1] = LuaValues.Decode(strings[index].Span, meter);
        }

        return table;
    }

    /// <summary>Redis has other words for these errors in a script.</summary>
    private static Reply Reword(Reply error, Arguments arguments) =>
        CommandTable.Find(arguments[0].Span)?.Takes(arguments.Count) switch
        {
            null => Reply.Error("ERR Unknown Redis command called from script"),
            false => Reply.Error("ERR Wrong number of args calling Redis command from script"),
            true => error,
        };

    private void Admit(Command command, Operation operation, Arguments arguments, bool isHidden)
    {
        if (isHidden)
        {
            throw CommandNames.ErrorFor(command);
        }

        if (command.Has(Traits.NotInScripts))
        {
            throw new CommandException("ERR This Redis command is not allowed from script");
        }

        if ((operation & (Operation.Write | Operation.Delete | Operation.Renew | Operation.Flush | Operation.Publish)) == 0)
        {
            return;
        }

        if (isReadOnly)
        {
            throw new CommandException("ERR Write commands are not allowed from read-only scripts.");
        }

        call.Transaction.Hold(arguments.Size);
    }
}
