using System.CommandLine;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Hosting;
using Spectre.Console;

namespace Holdfast.Commands;

/// <summary><c>holdfast config</c>: looks at a configuration without starting anything.</summary>
internal static class ConfigCommand
{
    public static Command Create(Terminal terminal) => new("config", "Checks and shows the configuration.")
    {
        Check(terminal),
        Show(terminal),
    };

    /// <summary>The option of all commands that need a configuration.</summary>
    public static Option<string?> FileOption() => new("--config", "-c")
    {
        Description = "The configuration file (YAML; Kask's works unchanged). Without it, a built-in configuration is used.",
        HelpName = "FILE",
    };

    public static Option<string?> PostgresOption() => new("--postgres")
    {
        Description = "Keeps sessions in PostgreSQL, such as postgres://holdfast@db1,db2/sessions.",
        HelpName = "URL",
    };

    /// <summary>Loads the configuration and writes its warnings and errors to standard error. Returns null if there are errors.</summary>
    /// <param name="needsSecrets">False for a command that also works outside the systemd unit, where its credentials are
    /// missing.</param>
    public static LoadedConfiguration? Load(
        Terminal terminal, string? file, IReadOnlyList<(string Option, string Path, string Text)>? arguments = null,
        bool needsSecrets = true)
    {
        var configuration = ConfigurationLoader.Load(file, arguments, needsSecrets);
        var isValid = configuration.Errors.Count == 0;
        Print(terminal, isValid ? configuration.Warnings.Select(warning => $"warning: {warning}") : configuration.Errors);
        return isValid ? configuration : null;
    }

    /// <summary>As <see cref="Load"/>, and also checks the access file.</summary>
    public static LoadedConfiguration? LoadToServe(
        Terminal terminal, string? file, IReadOnlyList<(string Option, string Path, string Text)>? arguments = null) =>
        Load(terminal, file, arguments) is { } configuration && CheckAccessFile(terminal, configuration) ? configuration : null;

    private static bool CheckAccessFile(Terminal terminal, LoadedConfiguration configuration)
    {
        if (configuration.Options.AccessFile is not { } path || configuration.OutOfReach.Contains("access.file"))
        {
            return true;
        }

        var list = AccessFile.Read(path, out var errors);
        if (!File.Exists(path))
        {
            errors = [.. errors.Select(error => $"{configuration.SourceOf("access.file").Place}: access.file: {error}")];
        }

        Print(terminal, list?.Warnings.Select(warning => $"warning: {path}:{warning.Line}: {warning.Message}") ?? errors);
        return list is not null;
    }

    private static void Print(Terminal terminal, IEnumerable<string> messages)
    {
        foreach (var message in messages)
        {
            terminal.Error.WriteLine(message, Style.Plain);
        }
    }

    private static Command Check(Terminal terminal)
    {
        Command check = new("check", "Lists all errors in the settings and in the files that they name.");
        var readFile = AddFile(check);
        check.SetAction(parsed =>
        {
            var path = readFile(parsed);
            if (Load(terminal, path, needsSecrets: false) is not { } configuration)
            {
                return ExitCode.BadConfiguration;
            }

            Print(terminal, configuration.OutOfReach.Order(StringComparer.Ordinal).Select(setting =>
                $"not checked: {configuration.SourceOf(setting).Place}: {setting}: "
                    + "a credential of systemd is available only inside the unit"));
            var errors = StartFiles.Check(configuration, EngineChoice.For(configuration.Options, TimeProvider.System)).ToList();
            Print(terminal, errors);
            if (!CheckAccessFile(terminal, configuration) || errors.Count > 0)
            {
                return ExitCode.BadConfiguration;
            }

            var exception = configuration.OutOfReach.Count == 0 ? "" : ", apart from what was not checked";
            terminal.Output.MarkupLineInterpolated($"{path ?? "built-in"}: [green]ok[/]{exception}");
            return ExitCode.Success;
        });
        return check;
    }

    private static Command Show(Terminal terminal)
    {
        Command show = new("show", "Shows every setting in force and where it comes from; secrets are masked.");
        var readFile = AddFile(show);
        show.SetAction(parsed =>
        {
            if (Load(terminal, readFile(parsed), needsSecrets: false) is not { } configuration)
            {
                return ExitCode.BadConfiguration;
            }

            foreach (var (setting, comment) in configuration.Show())
            {
                terminal.Output.MarkupLineInterpolated($"{setting}[grey]{comment}[/]");
            }

            return ExitCode.Success;
        });
        return show;
    }

    /// <summary>Adds the file as an argument, and as the option that all other commands have.</summary>
    private static Func<ParseResult, string?> AddFile(Command command)
    {
        Argument<string?> file = new("FILE") { Description = "The configuration file.", Arity = ArgumentArity.ZeroOrOne };
        var option = FileOption();
        command.Add(file);
        command.Add(option);
        return parsed => parsed.GetValue(file) ?? parsed.GetValue(option);
    }
}
