using System.CommandLine;
using Holdfast.Cli;
using Holdfast.Hosting;
using Holdfast.Systems;

const string ExitCodes = """
    Exit codes:
      0   done; for serve and proxy: stopped in good order
      1   the storage could not be opened, an address could not be bound, a backup, restore or question to the running server failed,
          repair found damage, or move check found what would not work
      75  not now, ask again later (ok-to-stop, status --wait, move finish)
      78  the configuration is wrong: every mistake is on standard error as FILE:LINE: key: message
    """;

Platform.Current.PrepareProcess(); // before any file is created, because files contain sessions
if (args is ["serve", ..])
{
    Preloading.Begin();
}

Terminal terminal = new();
var serve = ServeCommand.Create(terminal);
var proxy = ProxyCommand.Create(terminal);
RootCommand root = new($"Holdfast is a server that keeps web sessions.{Environment.NewLine}{Environment.NewLine}{ExitCodes}")
{
    serve,
    proxy,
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
var parsed = root.Parse(args);
if (parsed.Errors.Count > 0 && parsed.CommandResult.Command.Name == WhyCommand.Name)
{
    return terminal.Fail(WhyCommand.Usage, ExitCode.Failure);
}

if (parsed.Errors.Count > 0 && RedisServerArguments.Explain(args, parsed.UnmatchedTokens) is [_, ..] advice)
{
    return terminal.Fail(string.Join(Environment.NewLine, advice), ExitCode.BadConfiguration);
}

InvocationConfiguration invocation = new()
{
    // The servers handle signals themselves and have their own drain time. Other commands have ten seconds to clean up.
    ProcessTerminationTimeout = parsed.CommandResult.Command == serve || parsed.CommandResult.Command == proxy ? null : TimeSpan.FromSeconds(10),
};
return await parsed.InvokeAsync(invocation);
