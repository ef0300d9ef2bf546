using System.Text;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Scripting;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>Runs a <see cref="LockRelease"/> without Lua. Its two commands pass the same checks as those of any script.</summary>
internal static class LockReleases
{
    private const int KeyAt = 3;
    private const int TokenAt = 4;

    private static readonly byte[] s_get = "GET"u8.ToArray();

    /// <summary>Returns null if Lua must run the script after all. Only Lua words an error as Redis does, with the line of the script.</summary>
    /// <param name="call">An EVAL or EVALSHA with one key, whose script may write.</param>
    public static async ValueTask<Reply?> TryRunAsync(Call call, LockRelease release)
    {
        if (
            call.Arguments.Count <= TokenAt
            || Admit(call, s_get) is not { } get
            || Admit(call, Encoding.ASCII.GetBytes(release.DeleteCommand)) is not { } delete
        )
        {
            return null;
        }

        var stored = await call.RunNestedAsync(get);
        if (stored.Kind != ReplyKind.String)
        {
            return stored.Kind == ReplyKind.Null ? ReplyOf(release.IfMissing) : null;
        }

        if (!stored.Bytes.Span.SequenceEqual(call.Arguments[TokenAt].Span))
        {
            return ReplyOf(release.IfOther);
        }

        var count = await call.RunNestedAsync(delete);
        return release.AnswersCount || count.Kind == ReplyKind.Error ? count : ReplyOf(release.IfReleased);
    }

    private static Reply ReplyOf(long? number) => number is { } known ? Reply.Integer(known) : Reply.Null;

    /// <summary>Returns the command for the script's key, or null if it would be refused, or if <c>rename-command</c> concerns it.</summary>
    private static Arguments? Admit(Call call, byte[] name)
    {
        var (command, isHidden) = call.Server.Names.Resolve(new([name, call.Arguments[KeyAt]]), isFromProxy: false);
        if (isHidden || !command.Is(0, name))
        {
            return null;
        }

        try
        {
            Admission.Check(call.Nested(command));
            return command;
        }
        catch (CommandException)
        {
            return null;
        }
    }
}
