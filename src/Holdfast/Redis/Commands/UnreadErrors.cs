using Holdfast.Operations;
using Holdfast.Redis.Protocol;

namespace Holdfast.Redis.Commands;

/// <summary>
/// phpredis 5 reads only the first byte of an error to some commands. Its later replies then shift by one, and on a persistent connection
/// one user gets the session of another. So the connection closes after such an error, unless Redis would give it too.
/// </summary>
internal static class UnreadErrors
{
    public static bool MustClose(Arguments command, Exception failure) =>
        failure is not CommandException { Outcome: Outcome.Invalid, Refusal: null }
        && command.WordAt(0) switch
        {
            "SCAN" or "HSCAN" or "SSCAN" or "ZSCAN" => true,
            "ACL" => command.Count > 1 && command.WordAt(1) is "LOG" or "GETUSER",
            _ => false,
        };
}
