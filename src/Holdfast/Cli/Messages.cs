using System.Text;
using Holdfast.Telemetry.Logging;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary>Takes what a command tells its operator outside the log of a running server, such as the mistakes of a configuration.</summary>
internal interface IMessages
{
    void Inform(IEnumerable<string> lines);

    void Warn(IEnumerable<string> warnings);

    /// <summary>For mistakes that begin with their place, such as <c>FILE:LINE:</c>.</summary>
    void ListErrors(IEnumerable<string> errors);

    /// <summary>Says why the command ends.</summary>
    void Fail(string reason);
}

/// <summary>Writes messages for a person to read.</summary>
internal sealed class TextMessages(IAnsiConsole console) : IMessages
{
    public void Inform(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            console.WriteLine(line, Style.Plain);
        }
    }

    public void Warn(IEnumerable<string> warnings) => Inform(warnings.Select(warning => $"warning: {warning}"));

    public void ListErrors(IEnumerable<string> errors) => Inform(errors);

    public void Fail(string reason) => console.MarkupLineInterpolated($"[red]holdfast:[/] {reason}");
}

/// <summary>Writes messages as lines of the log, because the collector of Kask's log parses every line as JSON.</summary>
internal sealed class JsonMessages(TextWriter output, string serviceName, TimeProvider time) : IMessages
{
    private readonly JsonLogFormatter _formatter = new(serviceName);

    /// <summary>Returns messages for standard output. From now on, they also take the last words of a crash.</summary>
    public static JsonMessages TakeOver(Terminal terminal, string serviceName, TimeProvider time)
    {
        JsonMessages messages = new(terminal.Output.Profile.Out.Writer, serviceName, time);
        AppDomain.CurrentDomain.UnhandledException += (_, crash) =>
        {
            messages.Write(["Holdfast ends because of a bug"], LogLevel.Critical, crash.ExceptionObject as Exception);
            Environment.Exit(ExitCode.Failure); // before the runtime prints the exception as text
        };
        return messages;
    }

    public void Inform(IEnumerable<string> lines) => Write(lines, LogLevel.Information);

    public void Warn(IEnumerable<string> warnings) => Write(warnings, LogLevel.Warning);

    public void ListErrors(IEnumerable<string> errors) => Write(errors, LogLevel.Critical);

    public void Fail(string reason) => Write([reason], LogLevel.Critical);

    private void Write(IEnumerable<string> texts, LogLevel level, Exception? exception = null)
    {
        foreach (var text in texts)
        {
            output.Write(Encoding.UTF8.GetString(_formatter.Format(new(text, level, time.GetUtcNow(), Exception: exception))));
        }

        output.Flush();
    }
}
