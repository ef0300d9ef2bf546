using System.CommandLine;
using System.Text.Json;
using Holdfast.Admin;
using Holdfast.Configuration;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary>One run of a command: what its method gets to read the command line, to ask the server and to print.</summary>
internal sealed class CommandRun(Terminal terminal, ParseResult parsed, CancellationToken cancellation)
{
    private AdminListener? _server;
    private CommandFailedException? _interruption;
    private (Func<AdminRequestException, bool> Applies, int ExitCode)? _refusal;

    public Terminal Terminal => terminal;

    public ParseResult Parsed => parsed;

    /// <summary>Ctrl+C cancels it.</summary>
    public CancellationToken Cancellation => cancellation;

    public AdminListener Server => _server ?? throw new InvalidOperationException("The row of this command reaches no server.");

    /// <summary>For a command whose answer is a no, and which has printed that answer.</summary>
    public int ExitCode { get; set; }

    public async Task<int> RunAsync(Reach reach, Func<CommandRun, Task> method)
    {
        try
        {
            _server = reach == Reach.None ? null : AdminListener.Find(this, changes: reach == Reach.Socket);
            await method(this);
            return ExitCode;
        }
        catch (AdminRequestException refusal) when (_refusal is var (applies, exitCode) && applies(refusal))
        {
            return terminal.Fail(refusal.Message, exitCode);
        }
        catch (CommandFailedException failure)
        {
            return Fail(failure);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested && _interruption is not null)
        {
            return Fail(_interruption);
        }

        int Fail(CommandFailedException failure) =>
            failure.Message is "" ? failure.ExitCode : terminal.Fail(failure.Message, failure.ExitCode);
    }

    public T? Get<T>(Option<T> option) => parsed.GetValue(option);

    public T Get<T>(Argument<T> argument) => parsed.GetValue(argument)!;

    /// <summary>Says how the command ends if the operator presses Ctrl+C from now on.</summary>
    public void IfInterrupted(string message, int exitCode = Cli.ExitCode.Failure) => _interruption = new(message, exitCode);

    /// <summary>Says with which code the command ends if a question to the server fails in this way from now on.</summary>
    public void IfRefused(Func<AdminRequestException, bool> applies, int exitCode) => _refusal = (applies, exitCode);

    /// <summary>Loads the configuration that the command line names, and prints its warnings. Its errors end the command.</summary>
    /// <param name="needsSecrets">False for a command that also works outside the systemd unit, where its credentials are missing.</param>
    public LoadedConfiguration LoadConfiguration(ConfigurationUse use = ConfigurationUse.OpenStorage, bool needsSecrets = true) =>
        ConfigCommand.Demand(terminal.Messages, ConfigCommand.Read(parsed, needsSecrets), use);

    public Task<TAnswer> AskAsync<TAnswer>(AdminCall<TAnswer> call) => AdminClient.AskAsync(Server, call, cancellation);

    public Task<TAnswer> AskAsync<TRequest, TAnswer>(AdminCall<TRequest, TAnswer> call, TRequest request)
        where TRequest : class => AdminClient.AskAsync(Server, call, request, cancellation);

    /// <summary>Ends the command unless the operator agrees, with <c>--yes</c> or on a terminal.</summary>
    /// <param name="refusal">Says that nothing was changed, without a full stop.</param>
    /// <param name="describe">Says what the command would do. It is not called with <c>--yes</c>.</param>
    public async Task ConfirmAsync(string refusal, Func<Task<string>> describe)
    {
        if (Get(Symbols.Yes))
        {
            return;
        }

        IfInterrupted($"{refusal}.");
        var effect = await describe();
        if (!terminal.CanAsk || !await terminal.ConfirmAsync(effect, cancellation))
        {
            throw new CommandFailedException(terminal.CanAsk ? $"{refusal}." : $"{refusal}: add --yes. {effect}");
        }

        _interruption = null;
    }

    /// <summary>Prints the answer of the server: as JSON with <c>--json</c>, and otherwise as a report.</summary>
    public void Show<T>(T answer, Func<T, Report> layOut, IAnsiConsole? console = null)
    {
        if (Get(Symbols.Json))
        {
            terminal.Output.Profile.Out.Writer.WriteLine(JsonSerializer.Serialize(answer, AdminJson.Of<T>()));
        }
        else
        {
            ReportWriter.Write(console ?? terminal.Output, layOut(answer));
        }
    }

    /// <summary>Prints a line of the result.</summary>
    public void Print(string line) => terminal.Output.WriteLine(line);

    /// <summary>Prints a line of the result that begins with a green word.</summary>
    public void PrintDone(string word, string rest) => terminal.Output.MarkupLineInterpolated($"[green]{word}[/] {rest}");

    /// <summary>Prints a remark on standard error.</summary>
    public void Remark(string line) => terminal.Error.WriteLine(line);

    public void Warn(string warning) => terminal.Error.MarkupLineInterpolated($"[yellow]warning:[/] {warning}");
}

/// <summary>Ends a command for a reason that an operator can fix.</summary>
/// <param name="message">The cause and the remedy; empty if they are printed already.</param>
internal class CommandFailedException(string message, int exitCode = ExitCode.Failure, Exception? inner = null)
    : Exception(message, inner)
{
    public int ExitCode => exitCode;

    public static CommandFailedException BadConfiguration(string message = "") => new(message, Cli.ExitCode.BadConfiguration);

    /// <summary>Throws unless the message is null.</summary>
    public static void ThrowIfAny(string? message, int exitCode = Cli.ExitCode.Failure)
    {
        if (message is not null)
        {
            throw new CommandFailedException(message, exitCode);
        }
    }
}
