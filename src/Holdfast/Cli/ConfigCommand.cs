using System.CommandLine;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Hosting;
using Holdfast.Storage.Systems;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast config</c>: looks at a configuration without starting anything.</summary>
internal static class ConfigCommand
{
    private const string UsualFile = "holdfast.yaml";

    private const string FileOfPackage = "/etc/holdfast/holdfast.yaml";

    private static readonly Option<string?> s_file = new("--config", "-c")
    {
        Description = "The configuration file (YAML; Kask's works unchanged). Without it, a built-in configuration is used.",
        HelpName = "FILE",
    };

    private static readonly Option<bool> s_container = new("--container")
    {
        Description = "Uses defaults for a container: all addresses, Redis clients on port 6379, and the embedded store in /data.",
    };

    private static readonly Argument<string?> s_fileArgument = new("FILE")
    {
        Description = "The configuration file.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Create(Terminal terminal) => new("config", "Checks and shows the configuration.")
    {
        Check(terminal),
        Show(terminal),
    };

    /// <summary>Gives a command without a server its options. <see cref="Load"/> then reads them.</summary>
    /// <param name="settings">The options beside <c>--config</c>; by default <c>--port</c>, <c>--data</c> and <c>--postgres</c>.</param>
    public static Command AddOptions(Command command, IReadOnlyList<SettingOption>? settings = null)
    {
        command.Add(s_file);
        foreach (var setting in settings ?? [SettingOption.Port, SettingOption.Data, SettingOption.Postgres])
        {
            command.Add(setting.Option);
        }

        return command;
    }

    /// <summary>Gives a command all options of <c>serve</c>.</summary>
    public static Command AddServeOptions(Command command)
    {
        AddOptions(command, SettingOption.All).Add(s_container);
        command.Add(ListingOption.Option);
        command.Add(RedisServerOption.Option);
        return command;
    }

    public static bool IsContainer(ParseResult parsed) => parsed.GetValue(s_container);

    /// <summary>The configuration file of a command line; null for the built-in configuration.</summary>
    public static string? FileOf(ParseResult parsed) => parsed.GetValue(s_fileArgument) ?? parsed.GetValue(s_file);

    /// <summary>
    /// Loads the configuration that a command line names, and writes its warnings and errors to standard error. Returns null if there are
    /// errors.
    /// </summary>
    /// <param name="needsSecrets">False for a command that also works outside the systemd unit, where its credentials are
    /// missing.</param>
    /// <param name="arguments">Settings that the command takes as arguments.</param>
    public static LoadedConfiguration? Load(
        Terminal terminal, ParseResult parsed, bool needsSecrets = true, (string Option, string Path, string Text)[]? arguments = null,
        ConfigurationUse use = ConfigurationUse.OpenStorage)
    {
        var configuration = Read(parsed, needsSecrets, arguments);
        return Report(terminal.Messages, configuration, use) ? configuration : null;
    }

    /// <summary>As <see cref="Load"/>, but it prints nothing, and returns a configuration with errors too.</summary>
    public static LoadedConfiguration Read(
        ParseResult parsed, bool needsSecrets = true, (string Option, string Path, string Text)[]? arguments = null,
        IReadOnlyDictionary<string, string>? moreVariables = null)
    {
        var configuration = LoadWith([]);
        return ListingOption.FindFile(parsed, configuration.Options, IsContainer(parsed)) is { } secret
            ? LoadWith([(ListingOption.Option.Name, ListingSecret.Setting, secret)])
            : configuration;

        LoadedConfiguration LoadWith((string, string, string)[] more) => ConfigurationLoader.Load(
            FileOf(parsed), [.. SettingOption.Read(parsed), .. arguments ?? [], .. more], needsSecrets, IsContainer(parsed),
            RedisServerOption.Translate(parsed, IsContainer(parsed)), moreVariables);
    }

    /// <summary>Reports the warnings and errors of a configuration and of its access file. Returns false if there are errors.</summary>
    public static bool CheckToServe(IMessages messages, LoadedConfiguration configuration) =>
        Report(messages, configuration, ConfigurationUse.Serve) && CheckAccessFile(messages, configuration);

    /// <summary>An operator may have put a password into the file, and believe that the server asks for it.</summary>
    public static void WarnOfUnreadFile(Terminal terminal, ParseResult parsed)
    {
        if (FileOf(parsed) is null && File.Exists(UsualFile))
        {
            terminal.Messages.Warn([$"{UsualFile} in this folder is not read: to use it, add --config {UsualFile}"]);
        }
    }

    /// <summary>The loader's warnings, and those that depend on the features of the engine.</summary>
    internal static IEnumerable<string> FindWarnings(LoadedConfiguration configuration)
    {
        var options = configuration.Options;
        if (options.Backup.Path is null)
        {
            return configuration.Warnings;
        }

        var engine = EngineChoice.For(options, TimeProvider.System);
        return engine.Capabilities.Backup is not null
            ? configuration.Warnings
            : configuration.Warnings.Append(
                $"{configuration.SourceOf("backup.path").Place}: backup.path: no backups are made, because sessions are in {engine.Name}: "
                + $"remove it. {engine.BackupAdvice}");
    }

    /// <summary>As <see cref="Load"/>, with the variables that the unit of systemd would add to this file.</summary>
    private static LoadedConfiguration? LoadAsUnit(Terminal terminal, ParseResult parsed)
    {
        Dictionary<string, string>? variables = null;
        if (FileOf(parsed) is { Length: > 0 } file && UnitEnvironment.FileFor(file) is { } ofUnit && File.Exists(ofUnit))
        {
            try
            {
                variables = UnitEnvironment.Parse(File.ReadAllText(ofUnit));
                terminal.Messages.Inform([$"with the variables of {ofUnit}"]);
            }
            catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
            {
                terminal.Messages.Warn([$"{ofUnit} has settings of the service too, but cannot be read: run this as root"]);
            }
        }

        var configuration = Read(parsed, needsSecrets: false, moreVariables: variables);
        return Report(terminal.Messages, configuration, ConfigurationUse.Serve) ? configuration : null;
    }

    private static bool Report(IMessages messages, LoadedConfiguration configuration, ConfigurationUse use)
    {
        var errors = configuration.ErrorsFor(use);
        if (errors.Count > 0 || use == ConfigurationUse.FindServer)
        {
            messages.ListErrors(errors);
            return errors.Count == 0;
        }

        var checksListeners = use == ConfigurationUse.Serve;
        if (checksListeners && configuration.ListenerError is { } error)
        {
            messages.ListErrors([error]);
            return false;
        }

        var skipped = checksListeners ? [] : configuration.ListenerWarnings;
        messages.Warn(FindWarnings(configuration).Where(warning => !skipped.Contains(warning)));
        if (checksListeners)
        {
            string?[] ofProcess = [configuration.Options.ForeignPasswordWarning, MemoryDefaults.FindWarning(configuration.Options, MemoryBudget.OfProcess)];
            messages.Warn(ofProcess.OfType<string>());
        }

        return true;
    }

    private static bool CheckAccessFile(IMessages messages, LoadedConfiguration configuration)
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

        if (list is null)
        {
            messages.ListErrors(errors);
            return false;
        }

        messages.Warn(list.Warnings.Select(warning => $"{path}:{warning.Line}: {warning.Message}"));
        return true;
    }

    private static Command Check(Terminal terminal)
    {
        Command check = new("check", "Lists all errors in the settings and in the files that they name.") { s_fileArgument };
        AddServeOptions(check);
        check.SetAction(parsed =>
        {
            WarnOfUnreadFile(terminal, parsed);
            if (parsed.Tokens[^1].Value == check.Name && File.Exists(FileOfPackage))
            {
                terminal.Messages.Warn([$"{FileOfPackage} is not read: to check the settings of the service, name that file"]);
            }

            if (LoadAsUnit(terminal, parsed) is not { } configuration)
            {
                return ExitCode.BadConfiguration;
            }

            terminal.Messages.Inform(configuration.OutOfReach.Order(StringComparer.Ordinal).Select(setting =>
                $"not checked: {configuration.SourceOf(setting).Place}: {setting}: "
                    + "a credential of systemd is available only inside the unit"));
            var (options, errors) = (configuration.Options, new List<string>());
            var engine = EngineChoice.For(options, TimeProvider.System);
            if (ListingOption.LacksSecret(parsed, options, engine))
            {
                errors = ListingOption.FindObstacle(parsed, options.ListingKeyFile, engine) is { } obstacle ? [obstacle] : [];
                options.ListingKeyFile = null; // the start creates it
            }

            errors.AddRange(StartFiles.Check(configuration, engine));
            terminal.Messages.ListErrors(errors);
            if (!CheckAccessFile(terminal.Messages, configuration) || errors.Count > 0)
            {
                return ExitCode.BadConfiguration;
            }

            var exception = configuration.OutOfReach.Count == 0 ? "" : ", apart from what was not checked";
            terminal.Output.MarkupLineInterpolated($"{FileOf(parsed) ?? "built-in"}: [green]ok[/]{exception}");
            return ExitCode.Success;
        });
        return check;
    }

    private static Command Show(Terminal terminal)
    {
        Command show = new("show", "Shows every setting in force and where it comes from; secrets are masked.") { s_fileArgument };
        AddServeOptions(show);
        show.SetAction(parsed =>
        {
            if (LoadAsUnit(terminal, parsed) is not { } configuration)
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
}
