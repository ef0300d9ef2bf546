using System.Text;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary>The output of the commands. Results and log lines go to standard output, and messages go to standard error.</summary>
internal sealed class Terminal
{
    /// <summary>Lines are never wrapped, because users must be able to copy a URL or a path.</summary>
    private const int UnlimitedWidth = 10_000;

#pragma warning disable RS0030 // the command line is where Console belongs; everything else is handed one of these
    public Terminal()
    {
        Output = Create(Console.Out);
        Error = Create(Console.Error);
        Messages = new TextMessages(Error);
        Screen = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(Console.Out) });
        IsOutputWatched = !Console.IsOutputRedirected;
        CanAsk = !Console.IsInputRedirected && !Console.IsErrorRedirected;
    }
#pragma warning restore RS0030

    public IAnsiConsole Output { get; }

    public IAnsiConsole Error { get; }

    /// <summary>Warnings and errors, as text on standard error.</summary>
    public IMessages Messages { get; }

    /// <summary>Standard output with the terminal's real width, for full-screen views.</summary>
    public IAnsiConsole Screen { get; }

    /// <summary>Whether standard output is a terminal.</summary>
    public bool IsOutputWatched { get; }

    /// <summary>Whether a person can see a question and type the answer.</summary>
    public bool CanAsk { get; }

    /// <summary>Asks on standard error. Only the whole word "yes" agrees.</summary>
    /// <exception cref="OperationCanceledException">The user pressed Ctrl+C.</exception>
    public async Task<bool> ConfirmAsync(string question, CancellationToken cancellation)
    {
        Error.Write(new Text($"{question} Type yes to go on: "));
#pragma warning disable RS0030 // the keyboard is the command line's too
        var answer = await Task.Run(Console.ReadLine, cancellation).WaitAsync(cancellation);
#pragma warning restore RS0030
        return string.Equals(answer?.Trim(), "yes", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Reads one line of standard input. A terminal does not show it.</summary>
    /// <param name="maxLength">The rest of a longer line is left unread.</param>
    public async Task<string> ReadSecretAsync(string prompt, int maxLength, CancellationToken cancellation)
    {
        if (CanAsk)
        {
            Error.Write(new Text(prompt));
        }

        var secret = await Task.Run(() => ReadHiddenLine(maxLength), cancellation).WaitAsync(cancellation);
        if (CanAsk)
        {
            Error.WriteLine();
        }

        return secret;
    }

    /// <summary>Prints why the command failed, and returns the exit code.</summary>
    public int Fail(string message, int exitCode)
    {
        Messages.Fail(message);
        return exitCode;
    }

    /// <summary>Prints why a command waits.</summary>
    public void ReportWaiting(string reason) => Error.MarkupLineInterpolated($"[grey]waiting:[/] {reason}");

    /// <summary>Waits, and returns true at once if the user types <c>q</c>.</summary>
    public static async Task<bool> IsQuitTypedAsync(TimeSpan wait, CancellationToken cancellation)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(started) < wait)
        {
#pragma warning disable RS0030 // the keyboard is the command line's too
            while (!Console.IsInputRedirected && Console.KeyAvailable)
            {
                if (Console.ReadKey(intercept: true).KeyChar is 'q' or 'Q')
                {
                    return true;
                }
            }
#pragma warning restore RS0030

            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancellation);
        }

        return false;
    }

    private static string ReadHiddenLine(int maxLength)
    {
        StringBuilder line = new();
        while (line.Length < maxLength)
        {
#pragma warning disable RS0030 // the keyboard is the command line's too
            switch (Console.IsInputRedirected ? Console.Read() : Console.ReadKey(intercept: true).KeyChar)
#pragma warning restore RS0030
            {
                case -1 or '\r' or '\n' or '\x04':
                    return line.ToString();
                case '\b' or '\x7F':
                    line.Length = Math.Max(0, line.Length - 1);
                    break;
                case var typed:
                    line.Append((char)typed);
                    break;
            }
        }

        return line.ToString();
    }

    private static IAnsiConsole Create(TextWriter writer)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(writer) });
        console.Profile.Width = UnlimitedWidth;
        return console;
    }
}

internal static class ExitCode
{
    public const int Success = 0;

    /// <summary>The storage could not be opened, an address could not be bound, a backup or restore failed.</summary>
    public const int Failure = 1;

    /// <summary>Not now: the same question may get a yes later; EX_TEMPFAIL in sysexits.h.</summary>
    public const int NotNow = 75;

    /// <summary>The configuration is wrong; EX_CONFIG in sysexits.h. A restart without a change does not help.</summary>
    public const int BadConfiguration = 78;
}
