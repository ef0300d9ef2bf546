using System.Text;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>
/// phpredis 5 reads only the first byte of an error to some commands. Its later replies then shift by one, and on a persistent connection
/// one user gets the session of another. So the connection closes after such an error, unless Redis would give it too.
/// </summary>
public static class UnreadErrors
{
    /// <summary>How the errors begin that Redis has for these commands.</summary>
    private static readonly string[] s_ofRedis =
    [
        "ERR invalid cursor",
        "ERR syntax error",
        "ERR wrong number of arguments",
        Errors.NotAnInteger,
        "WRONGTYPE",
    ];

    public static bool MustClose(Arguments command, Exception failure) =>
        failure is not CommandException { Outcome: Outcome.Invalid, Refusal: null } && IsUnread(command);

    /// <summary>The same for a proxy, which has only the reply.</summary>
    public static bool MustClose(Arguments command, ReadOnlySpan<byte> reply)
    {
        if (reply is not [(byte)'-', ..] || !IsUnread(command))
        {
            return false;
        }

        var error = Encoding.Latin1.GetString(reply[1..]);
        return !Array.Exists(s_ofRedis, start => error.StartsWith(start, StringComparison.Ordinal));
    }

    private static bool IsUnread(Arguments command) =>
        command.WordAt(0) switch
        {
            "SCAN" or "HSCAN" or "SSCAN" or "ZSCAN" => true,
            "ACL" => command.Count > 1 && command.WordAt(1) is "LOG" or "GETUSER",
            _ => false,
        };
}
