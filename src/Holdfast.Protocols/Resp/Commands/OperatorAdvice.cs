namespace Holdfast.Protocols.Resp.Commands;

/// <summary>What an operator does in Holdfast instead of a command with which they manage Redis.</summary>
internal static class OperatorAdvice
{
    public const string Backup =
        "For a backup, run 'holdfast backup', or use the tools of the database that has the sessions. See docs/storage/embedded.md.";

    /// <summary>Returns null for a command that has no counterpart.</summary>
    /// <param name="name">In capitals.</param>
    public static string? InsteadOf(string name) =>
        name switch
        {
            "SAVE" => $"Holdfast stores each write, and needs no snapshot. With backup.path, BGSAVE works. {Backup}",
            "BGREWRITEAOF" => $"The storage frees its space by itself. {Backup}",
            "SYNC" => Backup, // redis-cli --rdb sends it
            "SHUTDOWN" => "Stop it with SIGTERM, as 'systemctl stop holdfast' does.",
            "MONITOR" => "'holdfast top' shows the load.",
            "ACL" => "Callers and their rights are in the access file. See docs/operate/security.md.",
            _ => null,
        };
}
