using System.Text;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Move.Old;

/// <summary>Finds out whether an old store has turned flushes off. It only asks about these commands, and never sends them.</summary>
internal static class OldFlushes
{
    /// <summary>Unlike ACL DRYRUN, this needs no right of an administrator. Redis has the function from version 7 on.</summary>
    private const string IsForbidden = "return redis.acl_check_cmd and not redis.acl_check_cmd(ARGV[1]) and 1 or 0";

    public static IReadOnlyList<string> Commands { get; } = ["FLUSHDB", "FLUSHALL"];

    /// <summary>Returns those of <see cref="Commands"/> that are renamed, or forbidden for the user of the connection.</summary>
    public static async Task<IReadOnlyList<string>> FindDisabledAsync(RespClient link, CancellationToken late)
    {
        List<string> disabled = [];
        foreach (var name in Commands)
        {
            if (
                await RepliesAsync(["COMMAND", "INFO", name], "*1\r\n$-1\r\n")
                || await RepliesAsync(["EVAL", IsForbidden, "0", name], ":1\r\n")
            )
            {
                disabled.Add(name);
            }
        }

        return disabled;

        async Task<bool> RepliesAsync(string[] question, string reply)
        {
            try
            {
                return Ascii.Equals((await link.RunAsync(question, late)).Span, reply);
            }
            catch (OldCommands.RefusedException)
            {
                return false;
            }
        }
    }
}
