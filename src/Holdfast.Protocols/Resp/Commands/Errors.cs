using Holdfast.Access;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>The errors that several commands have. Where Redis has the error, the text is its text, because clients compare it.</summary>
public static class Errors
{
    public const string NotAnInteger = "ERR value is not an integer or out of range";

    public const string NotAnsweredYet = "LOADING the storage has not answered yet";

    public const string SpoiledTransaction = "EXECABORT Transaction discarded because of previous errors.";

    public static CommandException Loading() => new(NotAnsweredYet, Outcome.Unavailable);

    public static string OutOfRange(long least, long most) => $"ERR value is out of range, value must between {least} and {most}";

    public static CommandException Syntax() => new("ERR syntax error");

    public static CommandException WrongKind() => new("WRONGTYPE Operation against a key holding the wrong kind of value");

    public static CommandException NoSuchKey() => new("ERR no such key");

    public static CommandException LoggedOut()
    {
        const string Cause = "the new name of a session is that of a session which has logged out";
        const string Remedy = "Give the session a new id.";
        return new($"ERR {Cause}. {Remedy}", refusal: new(RefusalKind.Limit, Cause, Remedy));
    }

    /// <param name="subcommand">In small letters, for a command that has such.</param>
    public static CommandException WrongArity(CommandSpec command, string? subcommand = null) =>
        new(
            $"ERR wrong number of arguments for '{command.Name.ToLowerInvariant()}{(subcommand is null ? "" : "|")}{subcommand}' command"
        );

    public static CommandException NotLoggedIn() =>
        new("NOAUTH Authentication required", Outcome.NotLoggedIn, Refusal.NotLoggedIn);

    /// <summary>For a command that the reader has skipped. It counts the limit's refusal.</summary>
    public static CommandException Skipped(RespResult reason, Limits limits, bool isLoggedIn)
    {
        if (!isLoggedIn)
        {
            return NotLoggedIn();
        }

        if (reason == RespResult.Dropped)
        {
            return Of(OperationException.Busy(limits.BufferedBytes));
        }

        if (reason == RespResult.NeverFits)
        {
            return Of(OperationException.NeverFits(limits.BufferedBytes));
        }

        limits.CommandValueBytes.CountRefusal();
        return Of(OperationException.TooLong("value", limits.CommandValueBytes, Outcome.ValueTooLarge));
    }

    /// <summary>For bytes that are no command.</summary>
    public static CommandException Malformed(string problem, Refusal? foreignProtocol = null) =>
        new(
            $"ERR Protocol error: {problem}",
            refusal: foreignProtocol
                ?? new(
                    RefusalKind.UnknownCommand,
                    "it is not the Redis protocol",
                    "Check the client's port, and whether it uses TLS."
                )
                {
                    IsOnlyWarning = true,
                }
        );

    /// <summary>The same failure with the text of its reply.</summary>
    public static CommandException Of(OperationException failure) =>
        new($"{failure.Code} {failure.Message}", failure.Outcome, failure.Refusal);

    public static CommandException Forbidden(Caller caller, Rights missing) =>
        new(
            $"NOPERM this caller does not have the right to {AccessList.ToText(missing)} this session",
            Outcome.Forbidden,
            Refusal.Forbidden(caller, missing)
        );

    /// <summary>Libraries try commands without keys, such as CONFIG and INFO, and work without them. Those are no refusals.</summary>
    public static CommandException ForbiddenCommand(Caller caller, CommandSpec command) =>
        new(
            $"NOPERM this user has no permissions to run the '{command.Name.ToLowerInvariant()}' command",
            Outcome.Forbidden,
            command.Operation == Operation.None
                ? null
                : new(
                    RefusalKind.Right,
                    $"the user {caller.Name} may not send {command.Name}",
                    "Check its line in the configuration of Redis."
                )
        );

    /// <summary>Not LOADING: clients would repeat the write, and so undo the logout.</summary>
    public static CommandException Overtaken() =>
        new("ERR the write was held up, and its key was deleted meanwhile: do not repeat it", Outcome.Overtaken);

    public static CommandException FlushTurnedOff() =>
        new("NOPERM FLUSHDB and FLUSHALL are turned off (redis.allow_flush)", Outcome.Forbidden, Refusal.FlushTurnedOff);

    public static CommandException FlushOfSessions(int database) =>
        new(
            $"NOPERM database {database} has live sessions, so nothing was flushed. To log everybody out, run 'holdfast sessions end-all'. "
                + "To let clients do that, set 'redis.allow_flush: true'",
            Outcome.Forbidden,
            Refusal.FlushOfSessions
        );

    public static CommandException ForbiddenChannel(Caller caller, Rights missing) =>
        new(
            $"NOPERM this caller does not have the right to {AccessList.ToText(missing)} this channel",
            Outcome.Forbidden,
            new(
                RefusalKind.Right,
                $"the caller {caller.Name} may not {AccessList.ToText(missing)} this channel",
                caller.IsRedisUser
                    ? "Check its commands and channels in the configuration of Redis."
                    : "The key prefixes in its line of the access file hold for channels too. Key events need the rights read and list."
            )
        );

    public static CommandException WhileSubscribed(CommandSpec command, string? subcommand)
    {
        var name = subcommand is null ? command.Name : $"{command.Name}|{subcommand}";
        return new(
            $"ERR Can't execute '{name.ToLowerInvariant()}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"
        );
    }

    public static CommandException UnknownSubcommandOrArity(CommandSpec command, Arguments arguments) =>
        new(
            $"ERR unknown subcommand or wrong number of arguments for '{UnknownCommands.Printable(arguments[1].Span)}'. "
                + $"Try {command.Name} HELP."
        );

    /// <summary>For what this engine or configuration cannot do.</summary>
    /// <param name="cause">Has nothing that a client sent.</param>
    public static CommandException NotOffered(string cause, string remedy, bool isOnlyWarning = false) =>
        new($"ERR {cause}. {remedy}", refusal: new(RefusalKind.UnknownCommand, cause, remedy) { IsOnlyWarning = isOnlyWarning });

    /// <param name="asked">Has nothing that a client sent.</param>
    public static CommandException Unsupported(Limitation reason, string asked) =>
        NotOffered(reason.CauseFor(asked), reason.Remedy);
}
