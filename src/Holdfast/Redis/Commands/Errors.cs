using System.Text;
using Holdfast.Access;
using Holdfast.Operations;

namespace Holdfast.Redis.Commands;

/// <summary>The errors that several commands have.</summary>
internal static class Errors
{
    public const string NoLocksMessage = "ERR Holdfast has no locks: set redis.session.locking_enabled=0 in php.ini";

    public static CommandException NoLocks() => new(NoLocksMessage);

    public static CommandException NotLoggedIn() => new("NOAUTH Authentication required", Outcome.NotLoggedIn);

    public static CommandException Forbidden(Rights missing) =>
        new($"NOPERM this caller does not have the right to {AccessList.ToText(missing)} this session", Outcome.Forbidden);

    public static CommandException WrongArity(Command command) => new($"ERR wrong number of arguments for '{command.Name}'");

    public static CommandException KeyTooLong(Limit limit) => new($"ERR the key is longer than {limit.Setting} ({limit.Most})");

    public static CommandException ValueTooLarge(Limit limit) =>
        new($"ERR the value is longer than {limit.Setting} ({limit.Most})", Outcome.ValueTooLarge);

    public static CommandException Busy(Limit limit) => new($"ERR {limit.Setting} is used up, try again", Outcome.Busy);

    /// <summary>An error, and never a missing value: clients would log their users out.</summary>
    public static CommandException StorageFailed(Outcome outcome) =>
        outcome switch
        {
            Outcome.OutOfSpace => new("ERR the storage has no room for more values", outcome),
            Outcome.Unavailable => new("ERR storage unavailable, try again", outcome),
            _ => new("ERR internal error, see the log of Holdfast", Outcome.Fault),
        };

    public static CommandException Unknown(ReadOnlySpan<byte> name)
    {
        var start = Encoding.Latin1.GetString(name[..Math.Min(name.Length, 32)]);
        var shown = string.Concat(start.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_'));
        var reason = shown.ToUpperInvariant() switch
        {
            "EVAL" or "EVALSHA" or "SCRIPT" => "Holdfast has no scripts and no locks",
            "KEYS" or "SCAN" or "FLUSHDB" or "FLUSHALL" or "DBSIZE" => "Holdfast does not list sessions",
            "CLIENT" => "Holdfast has only CLIENT SETNAME and CLIENT SETINFO",
            "MULTI" or "EXEC" or "WATCH" => "Holdfast has no transactions",
            _ => "Holdfast has only the commands for sessions",
        };
        return new($"ERR unknown command '{shown}': {reason}");
    }
}
