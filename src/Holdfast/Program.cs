using System.CommandLine;
using Holdfast.Cli;
using Holdfast.Hosting;
using Holdfast.Storage.Systems;
using Holdfast.Threading;

Platform.Current.PrepareProcess(); // before any file is created, because files contain sessions
var fileOfKask = KaskCommandLine.FindFile(args);
if (args is ["serve", ..] || fileOfKask is not null)
{
    Preloading.Begin();
}

Terminal terminal = new();
var parsed = fileOfKask is null
    ? CommandTree.Create(terminal).Parse(RedisServerOption.ShieldRest(args), new() { ResponseFileTokenReplacer = null }) // a cookie can begin with @
    : KaskCommandLine.Parse(terminal, fileOfKask);
if (parsed.Errors.Count > 0 && SessionsCommands.FindUsage(parsed.CommandResult.Command.Name) is { } usage)
{
    return terminal.Fail(usage, ExitCode.Failure);
}

if (parsed.Errors.Count > 0 && RedisServerArguments.Explain(args, parsed.UnmatchedTokens) is [_, ..] advice)
{
    return terminal.Fail(string.Join(Environment.NewLine, advice), ExitCode.BadConfiguration);
}

PasswordArguments.Hide(parsed);
var isServer = parsed.CommandResult.Command.Name is "serve" or "proxy";
if (isServer)
{
    PauseWatch.StartForProcess();
}

InvocationConfiguration invocation = new()
{
    // The servers handle signals themselves and have their own drain time. Other commands have ten seconds to clean up.
    ProcessTerminationTimeout = isServer ? null : TimeSpan.FromSeconds(10),

    // The library prints an exception as text. In Kask's place, JsonMessages logs it.
    EnableDefaultExceptionHandler = fileOfKask is null,
};
return await parsed.InvokeAsync(invocation);
