using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands of backup scripts. They make and watch the backups in <c>backup.path</c>.</summary>
internal static class BackupCommands
{
    public static readonly Command[] Rows =
    [
        // Each backup displaces the oldest one, so a caller could destroy them all.
        new("BGSAVE", -1, Keys.None, Operation.None, BeginBackup, Traits.NotInScripts) { NeedsRightsOf = Operation.Flush },
        new("LASTSAVE", 1, Keys.None, Operation.None, LastSaveAsync),
    ];

    private static Reply BeginBackup(Call call)
    {
        if (call.Arguments.Count > 2 || (call.Arguments.Count == 2 && call.Arguments.WordAt(1) != "SCHEDULE"))
        {
            throw Errors.Syntax();
        }

        var backups = BackupsOf(call);
        if (call.Server.Sessions.Store.Traits.HasOtherWriters)
        {
            throw Errors.NotOffered(
                "BGSAVE makes no backup during a move, because sessions are in the other store",
                "Back that store up instead.",
                isOnlyWarning: true
            );
        }

        return backups.TryRequest()
            ? Reply.Status("Background saving started")
            : throw new CommandException("ERR Background save already in progress");
    }

    /// <summary>A script takes any change of the reply for its backup. So there is no reply before the folder was read.</summary>
    private static async ValueTask<Reply> LastSaveAsync(Call call)
    {
        var backups = BackupsOf(call);
        await backups.Recalled.WaitAsync(call.Client.Waiting.Stopped);
        return Reply.Integer(backups.Activity.LastSave);
    }

    private static IBackgroundBackups BackupsOf(Call call) =>
        call.Server.Backups
        ?? throw Errors.NotOffered(
            $"{call.Command!.Name} needs the setting backup.path and sessions on the local disk, so no backup is made",
            OperatorAdvice.Backup,
            isOnlyWarning: true
        );
}
