using Holdfast.Values;
using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>The library <c>redis</c>.</summary>
internal static class RedisLibrary
{
    private const int Notice = 2;
    private const int Warning = 3;
    private const string WrongArguments = "ERR wrong number or type of arguments";

    public static LuaTable Create() =>
        new Library("redis.")
            .With("call", Call)
            .With("pcall", call => call.Return(RunCommand(call)))
            .With("error_reply", call => call.Return(ErrorOf(OnlyString(call) is { } text ? WithCode(text) : WrongArguments)))
            .With("status_reply", StatusReply)
            .With("sha1hex", Digest)
            .With("log", Log)
            .With("setresp", SetProtocol)
            .With("replicate_commands", call => call.Return(true))
            .With("set_repl", SetReplication)
            .With("breakpoint", call => call.Return(false))
            .With("debug", call => call.Return())
            .With("LOG_DEBUG", 0)
            .With("LOG_VERBOSE", 1)
            .With("LOG_NOTICE", Notice)
            .With("LOG_WARNING", Warning)
            .With("REPL_NONE", 0)
            .With("REPL_AOF", 1)
            .With("REPL_SLAVE", 2)
            .With("REPL_REPLICA", 2)
            .With("REPL_ALL", 3)
            .With("REDIS_VERSION", "7.0.15")
            .With("REDIS_VERSION_NUM", 0x07000F)
            .Without("acl_check_cmd")
            .Seal();

    public static LuaTable ErrorOf(string text) => LuaValues.TableWith("err", text);

    private static ScriptError Fail(Invocation call, string text) => call.Raise(ErrorOf($"ERR {text}"));

    private static string? OnlyString(Invocation call) => call.Count == 1 ? call[0].AsString() : null;

    /// <summary>The first of several words is the code of an error.</summary>
    private static string WithCode(string text)
    {
        text = (text.StartsWith('-') ? text[1..] : text).TrimEnd('\r', '\n');
        return text.Contains(' ') ? text : $"ERR {text}";
    }

    private static int StatusReply(Invocation call) =>
        call.Return(OnlyString(call) is { } text ? LuaValues.TableWith("ok", text) : ErrorOf(WrongArguments));

    private static int Call(Invocation call)
    {
        var reply = RunCommand(call);
        return reply.AsTable()?["err"].AsString() is null ? call.Return(reply) : throw call.Raise(reply);
    }

    private static LuaValue RunCommand(Invocation call)
    {
        if (call.Count == 0)
        {
            return ErrorOf("ERR Please specify at least one argument for this redis lib call");
        }

        var command = new ReadOnlyMemory<byte>[call.Count];
        for (var index = 0; index < command.Length; index++)
        {
            var argument = call[index];
            var text = argument.Type == LuaValueType.Number ? Numbers.ToText(argument.Read<double>(), 17) : argument.AsString();
            if (text is null)
            {
                return ErrorOf("ERR Lua redis lib command arguments must be strings or integers");
            }

            command[index] = LuaValues.Encode(text, call.Meter);
        }

        var reply = call.Run.Host.Call(command, call.Run);
        call.Meter.Check();
        return reply;
    }

    private static int Digest(Invocation call) =>
        call.Count == 1
            ? call.Return(ScriptDigest.Of(LuaValues.Encode(call[0].ToText() ?? "", call.Meter)))
            : throw Fail(call, "wrong number of arguments");

    private static int Log(Invocation call)
    {
        if (call.Count < 2)
        {
            throw Fail(call, "redis.log() requires two arguments or more.");
        }

        var level = (int)(call[0].ToNumber() ?? throw Fail(call, "First argument must be a number (log level)."));
        if (level is < 0 or > Warning)
        {
            throw Fail(call, "Invalid debug level.");
        }

        if (level >= Notice) // Redis drops the lower levels too, unless it is told otherwise
        {
            call.Run.Host.ReportDroppedLog();
        }

        return call.Return();
    }

    private static int SetProtocol(Invocation call)
    {
        var version = call.Count == 1 ? call[0].ToNumber() : throw Fail(call, "redis.setresp() requires one argument.");
        call.Run.IsResp3 = version is 2 or 3 ? version == 3 : throw Fail(call, "RESP version must be 2 or 3.");
        return call.Return();
    }

    /// <summary>There is no replica, and every write is stored, so the flags change nothing.</summary>
    private static int SetReplication(Invocation call)
    {
        var flags = call.Count == 1 ? call[0].ToNumber() : throw Fail(call, "redis.set_repl() requires two arguments.");
        return flags is < 0 or > 3
            ? throw Fail(call, "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.")
            : call.Return();
    }
}
