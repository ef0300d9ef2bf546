using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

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

    private static (string Title, CommandRow[] Rows)[] Groups =>
        [
            ("to run it", [ServeCommand.Row(replacesKask: false), ProxyCommand.Row]),
            ("to set it up", SetupCommands.Rows),
            ("to see how users are doing", StatusCommands.Rows),
            ("for maintenance", MaintenanceCommands.Rows),
            ("for the embedded store", BackupCommands.Rows),
        ];

    public static RootCommand Create(Terminal terminal)
    {
        RootCommand root = [];
        var groups = Array.ConvertAll(Groups, group =>
            (group.Title, Commands: Array.ConvertAll(group.Rows, row => row.ToCommand(terminal)))
        );
        foreach (var command in groups.SelectMany(group => group.Commands))
        {
            root.Add(command);
        }

        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new Overview(groups, (SynchronousCommandLineAction)help.Action!);
        return root;
    }
}
