using System.CommandLine;

namespace Holdfast.Cli;

/// <summary>All commands of the program. The help and the manual's reference are made from them.</summary>
internal static class CommandTree
{
    public const string ExitCodes = """
        Exit codes:
          0   done; for serve and proxy: stopped in good order
          1   the storage could not be opened, an address could not be bound, a backup, restore or question to the running server failed,
              repair found damage, move check found what would not work, move finish switched nothing, or ok-to-stop says no
          75  not now, ask again later (ok-to-stop, status --wait or --redundant, move finish)
          78  the configuration is wrong: every mistake is on standard error as FILE:LINE: key: message
        """;

    public static RootCommand Create(Terminal terminal) =>
        new($"Holdfast is a server that keeps web sessions.{Environment.NewLine}{Environment.NewLine}{ExitCodes}")
        {
            ServeCommand.Create(terminal),
            ProxyCommand.Create(terminal),
            SetupCommand.Create(terminal),
            ConfigCommand.Create(terminal),
            TokenCommand.Create(terminal),
            ListingKeyCommand.Create(terminal),
            SchemaCommand.Create(terminal),
            StatusCommand.Create(terminal),
            HealthcheckCommand.Create(terminal),
            SessionsCommand.Create(terminal),
            MoveCommand.Create(terminal),
            OkToStopCommand.Create(terminal),
            PoolCommands.Depool(terminal),
            PoolCommands.Pool(terminal),
            CoordinatorsCommand.Create(terminal),
            TopCommand.Create(terminal),
            BackupCommands.Backup(terminal),
            BackupCommands.Restore(terminal),
            RepairCommand.Create(terminal),
        };
}
