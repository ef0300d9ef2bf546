using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Access;
using Holdfast.Configuration;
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

    /// <summary>Loads the configuration and writes its warnings and errors to standard error. Returns null if there are errors.</summary>
    public static LoadedConfiguration? Load(
        Terminal terminal, string? file, IReadOnlyList<(string Option, string Path, string Text)>? arguments = null)
    {
        var configuration = ConfigurationLoader.Load(file, arguments);
        var isValid = configuration.Errors.Count == 0;
        foreach (var line in isValid ? configuration.Warnings.Select(warning => $"warning: {warning}") : configuration.Errors)
        {
            terminal.Error.WriteLine(line, Style.Plain);
        }

        return isValid ? configuration : null;
    }

    /// <summary>As <see cref="Load"/>, and also checks the access file.</summary>
    public static LoadedConfiguration? LoadToServe(
        Terminal terminal, string? file, IReadOnlyList<(string Option, string Path, string Text)>? arguments = null)
    {
        var configuration = Load(terminal, file, arguments);
        if (configuration?.Options.AccessFile is { } path && AccessControl.Read(path, out var errors) is null)
        {
            errors.ToList().ForEach(error => terminal.Error.WriteLine(error, Style.Plain));
            return null;
        }

        return configuration;
    }

    private static Command Check(Terminal terminal)
    {
        Command check = new("check", "Lists all errors in the settings and in the access file.");
        var readFile = AddFile(check);
        check.SetAction(parsed =>
        {
            var path = readFile(parsed);
            if (LoadToServe(terminal, path) is null)
            {
                return ExitCode.BadConfiguration;
            }

            terminal.Output.MarkupLineInterpolated($"{path ?? "built-in"}: [green]ok[/]");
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
            if (Load(terminal, readFile(parsed)) is not { } configuration)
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

/// <summary><c>holdfast token</c>: prints a new token, and its line for the access file.</summary>
internal static class TokenCommand
{
    private const int TokenBytes = 32;

    public static Command Create(Terminal terminal)
    {
        Argument<string> name = new("NAME") { Description = "The name of the caller, such as the application's." };
        Option<string> rights = new("--rights") { Description = "read, write and delete, with commas between.", HelpName = "RIGHTS", Required = true };
        Option<string[]> prefixes = new("--prefix")
        {
            Description = "The start of the keys that the caller may use; all keys without it. Can be given several times.",
            HelpName = "PREFIX",
        };
        prefixes.Validators.Add(result =>
        {
            if (result.Tokens.Any(prefix => prefix.Value.Contains(',', StringComparison.Ordinal)))
            {
                result.AddError("a prefix cannot contain a comma; give --prefix once for each prefix");
            }
        });
        Command command = new("token", "Prints a new token for a client, and its line for access.file.") { name, rights, prefixes };
        command.SetAction(parsed =>
        {
            // The start of the token lets scanners find it in source code.
            var token = $"holdfast_{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(TokenBytes))}";
            var line = AccessList.Format(
                parsed.GetRequiredValue(name), Encoding.ASCII.GetBytes(token), parsed.GetRequiredValue(rights), parsed.GetValue(prefixes) ?? []);
            List<(int Line, string Message)> errors = [];
            AccessList.Parse([line], errors);
            if (errors.Count > 0)
            {
                return terminal.Fail(string.Join("; ", errors.Select(error => error.Message)), ExitCode.Failure);
            }

            terminal.Error.WriteLine("The token for the client. It is stored nowhere, so copy it now:", Style.Plain);
            terminal.Output.WriteLine(token, Style.Plain);
            terminal.Error.WriteLine("The line for access.file:", Style.Plain);
            terminal.Output.WriteLine(line, Style.Plain);
            return ExitCode.Success;
        });
        return command;
    }
}
