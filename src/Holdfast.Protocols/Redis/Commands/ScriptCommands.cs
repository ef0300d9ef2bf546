using System.Text;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Scripting;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands for Lua scripts. They need no rights themselves: each command of a script is checked.</summary>
internal static class ScriptCommands
{
    private const int DigestLength = 40;

    private static readonly Subcommands s_subcommands = new(
        [new("LOAD", 3, LoadAsync), new("EXISTS", -3, Exist), new("FLUSH", -2, Flush), new("KILL", 2, Kill)],
        "DEBUG",
        "Debug scripts on a Redis."
    );

    public static readonly Command[] Rows =
    [
        new(
            "EVAL",
            -3,
            Keys.None,
            Operation.None,
            call => EvaluateAsync(call, byDigest: false, isReadOnly: false),
            Traits.NotInScripts | Traits.RunsScript
        )
        {
            OnSuccess = LoginNotes.NoteScript,
        },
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
            Traits.NotInScripts | Traits.RunsScript
        )
        {
            OnSuccess = LoginNotes.NoteScript,
        },
        new(
            "EVALSHA_RO",
            -3,
            Keys.None,
            Operation.None,
            call => EvaluateAsync(call, byDigest: true, isReadOnly: true),
            Traits.NotInScripts
        ),
        new("SCRIPT", s_subcommands, Traits.NotInScripts),
    ];

    private static async ValueTask<Reply> EvaluateAsync(Call call, bool byDigest, bool isReadOnly)
    {
        if (byDigest && call.Arguments[1].Length != DigestLength)
        {
            throw NoScript();
        }

        var keyCount = call.IntegerAt(2);
        if (keyCount < 0 || keyCount > call.Arguments.Count - 3)
        {
            throw new CommandException(
                $"ERR Number of keys can't be {(keyCount < 0 ? "negative" : "greater than number of args")}"
            );
        }

        var script = byDigest
            ? Find(call, call.Arguments[1]) ?? throw NoScript()
            : await ScriptLoader.LoadAsync(call, call.Arguments[1]);
        if (isReadOnly && script.IsReadOnly is false)
        {
            throw new CommandException("ERR Can not execute a script with write flag using *_ro command.");
        }

        isReadOnly |= script.IsReadOnly is true;
        if (
            !isReadOnly
            && keyCount == 1
            && script.Release is { } release
            && await LockReleases.TryRunAsync(call, release) is { } reply
        )
        {
            return reply;
        }

        ScriptHost host = new(call, isReadOnly);
        return await call.Server.ScriptThreads.RunAsync(meter => host.Run(script, (int)keyCount, meter));
    }

    private static CommandException NoScript() => new("NOSCRIPT No matching script. Please use EVAL.");

    private static Script? Find(Call call, ReadOnlyMemory<byte> digest) =>
        digest.Length == DigestLength ? call.Server.Scripts.Find(Encoding.Latin1.GetString(digest.Span)) : null;

    private static async ValueTask<Reply> LoadAsync(Call call) =>
        Reply.String((await ScriptLoader.LoadAsync(call, call.Arguments[2])).Digest);

    private static Reply Exist(Call call) =>
        Reply.Array([.. call.Arguments.From(2).Select(digest => Reply.Integer(Find(call, digest) is not null))]);

    private static Reply Flush(Call call)
    {
        var arguments = call.Arguments;
        if (arguments.Count > 3 || (arguments.Count == 3 && arguments.WordAt(2) is not ("SYNC" or "ASYNC")))
        {
            throw new CommandException("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        }

        call.Server.Scripts.Clear();
        return Reply.Ok;
    }

    /// <summary>A script ends by itself at its limit, and blocks nobody until then.</summary>
    private static Reply Kill(Call call) => throw new CommandException("NOTBUSY No scripts in execution right now.");
}
