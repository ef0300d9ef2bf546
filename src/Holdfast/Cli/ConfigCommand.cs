using System.CommandLine;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Hosting;
using Holdfast.Storage.Systems;
using Spectre.Console;
using static Holdfast.Cli.Symbols;

namespace Holdfast.Cli;

/// <summary><c>holdfast config</c>: looks at a configuration without starting anything.</summary>
internal static class ConfigCommand
{
    private const string UsualFile = "holdfast.yaml";

    private const string FileOfPackage = "/etc/holdfast/holdfast.yaml";

    private static readonly Option<bool> s_container =
        Flag("--container", "Uses defaults for a container: all addresses, Redis clients on port 6379, and the embedded store in /data.");

    private static readonly Argument<string?> s_fileArgument = Optional("FILE", "The configuration file.");

    public static Option<string?> FileOption { get; } =
        Valued("--config", "FILE", "The configuration file (YAML; Kask's works unchanged). Without it, a built-in configuration is used.", "-c");

    /// <summary>The options of a command that opens the storage itself.</summary>
    public static Option[] StorageOptions => [FileOption, SettingOption.Port.Option, SettingOption.Data.Option, SettingOption.Postgres.Option];

    public static Option[] ServeOptions =>
        [FileOption, .. SettingOption.All.Select(setting => setting.Option), s_container, ListingOption.Option, RedisServerOption.Option];

    public static CommandRow Row => CommandRow.Group(
        "config",
        "Checks and shows the configuration.",
        new("check", "Lists all errors in the settings and in the files that they name.", [s_fileArgument, .. ServeOptions], Check),
        new("show", "Shows every setting in force and where it comes from; secrets are masked.", [s_fileArgument, .. ServeOptions], Show));

    public static bool IsContainer(ParseResult parsed) => parsed.GetValue(s_container);

    /// <summary>The configuration file of a command line; null for the built-in configuration.</summary>
    public static string? FileOf(ParseResult parsed) => parsed.GetValue(s_fileArgument) ?? parsed.GetValue(FileOption);

    /// <summary>Loads the configuration that a command line names. It prints nothing, and returns a configuration with errors too.</summary>
    /// <param name="arguments">Settings that the command takes as arguments.</param>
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

    /// <summary>Prints the warnings and errors of a configuration. Errors end the command.</summary>
    public static LoadedConfiguration Demand(IMessages messages, LoadedConfiguration configuration, ConfigurationUse use) =>
        Report(messages, configuration, use) ? configuration : throw CommandFailedException.BadConfiguration();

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

    /// <summary>Loads the configuration with the variables that the unit of systemd would add to its file.</summary>
    private static LoadedConfiguration LoadAsUnit(Terminal terminal, ParseResult parsed)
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

        return Demand(terminal.Messages, Read(parsed, needsSecrets: false, moreVariables: variables), ConfigurationUse.Serve);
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

    /// <summary>Reports the warnings and errors of the access file. Returns false if there are errors.</summary>
    public static bool CheckAccessFile(IMessages messages, LoadedConfiguration configuration)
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

    private static void Check(CommandRun run)
    {
        var (terminal, parsed) = (run.Terminal, run.Parsed);
        WarnOfUnreadFile(terminal, parsed);
        if (parsed.Tokens[^1].Value == parsed.CommandResult.Command.Name && File.Exists(FileOfPackage))
        {
            terminal.Messages.Warn([$"{FileOfPackage} is not read: to check the settings of the service, name that file"]);
        }

        var configuration = LoadAsUnit(terminal, parsed);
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
            throw CommandFailedException.BadConfiguration();
        }

        var exception = configuration.OutOfReach.Count == 0 ? "" : ", apart from what was not checked";
        terminal.Output.MarkupLineInterpolated($"{FileOf(parsed) ?? "built-in"}: [green]ok[/]{exception}");
    }

    private static void Show(CommandRun run)
    {
        foreach (var (setting, comment) in LoadAsUnit(run.Terminal, run.Parsed).Show())
        {
            run.Terminal.Output.MarkupLineInterpolated($"{setting}[grey]{comment}[/]");
        }
    }
}
