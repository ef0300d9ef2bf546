using System.Text;
using Holdfast.Operations;
using Holdfast.Redis.Protocol;
using Holdfast.Redis.Scripts;
using Holdfast.Scripting;

namespace Holdfast.Redis.Commands;

/// <summary>The commands for Lua scripts. They need no rights themselves: each command of a script is checked.</summary>
internal static class ScriptCommands
{
    private const int DigestLength = 40;

    public static readonly Command[] Rows =
    [
        new(
            "EVAL",
            -3,
            Keys.None,
            Operation.None,
            call => EvaluateAsync(call, byDigest: false, isReadOnly: false),
            Traits.NotInScripts
        ),
        new(
            "EVAL_RO",
            -3,
            Keys.None,
            Operation.None,
            call => EvaluateAsync(call, byDigest: false, isReadOnly: true),
            Traits.NotInScripts
        ),
        new(
            "EVALSHA",
            -3,
            Keys.None,
            Operation.None,
            call => EvaluateAsync(call, byDigest: true, isReadOnly: false),
            Traits.NotInScripts
        ),
        new(
            "EVALSHA_RO",
            -3,
            Keys.None,
            Operation.None,
            call => EvaluateAsync(call, byDigest: true, isReadOnly: true),
            Traits.NotInScripts
        ),
        new("SCRIPT", -2, Keys.None, Operation.None, ScriptAsync, Traits.NotInScripts),
    ];

    private static async ValueTask<Reply> EvaluateAsync(Call call, bool byDigest, bool isReadOnly)
    {
        var keyCount = call.IntegerAt(2);
        if (keyCount < 0 || keyCount > call.Arguments.Count - 3)
        {
            throw new CommandException(
                $"ERR Number of keys can't be {(keyCount < 0 ? "negative" : "greater than number of args")}"
            );
        }

        var script = byDigest
            ? Find(call, call.Arguments[1]) ?? throw new CommandException("NOSCRIPT No matching script. Please use EVAL.")
            : await ScriptLoader.LoadAsync(call, call.Arguments[1]);
        if (isReadOnly && script.IsReadOnly is false)
        {
            throw new CommandException("ERR Can not execute a script with write flag using *_ro command.");
        }

        ScriptHost host = new(call, isReadOnly || script.IsReadOnly is true);
        return await call.Server.ScriptThreads.RunAsync(meter => host.Run(script, (int)keyCount, meter));
    }

    private static Script? Find(Call call, ReadOnlyMemory<byte> digest) =>
        digest.Length == DigestLength ? call.Server.Scripts.Find(Encoding.Latin1.GetString(digest.Span)) : null;

    private static async ValueTask<Reply> ScriptAsync(Call call)
    {
        var arguments = call.Arguments;
        switch (arguments.WordAt(1))
        {
            case "LOAD" when arguments.Count == 3:
                return Reply.String((await ScriptLoader.LoadAsync(call, arguments[2])).Digest);
            case "EXISTS" when arguments.Count > 2:
                return Reply.Array([.. arguments.From(2).Select(digest => Reply.Integer(Find(call, digest) is not null))]);
            case "FLUSH" when arguments.Count == 2 || (arguments.Count == 3 && arguments.WordAt(2) is "SYNC" or "ASYNC"):
                call.Server.Scripts.Clear();
                return Reply.Ok;
            case "FLUSH":
                throw new CommandException("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
            case "KILL" when arguments.Count == 2: // a script ends by itself at its limit, and blocks nobody until then
                throw new CommandException("NOTBUSY No scripts in execution right now.");
            case "LOAD" or "EXISTS" or "KILL":
                throw Errors.WrongArity(call.Command!, arguments.WordAt(1).ToLowerInvariant());
            default:
                throw Errors.NotOffered("SCRIPT has only LOAD, EXISTS, FLUSH and KILL", "Debug scripts on a Redis.");
        }
    }
}
