using System.Collections;
using Holdfast.Access;
using Holdfast.Engines.Cassandra;
using Holdfast.Options;
using Holdfast.Storage.Systems;

namespace Holdfast.Configuration;

/// <summary>Where a value comes from.</summary>
/// <param name="Place">A file with a line, an environment variable, or a kind of default.</param>
/// <param name="Line">Errors are sorted by it. Variables come after the file.</param>
/// <param name="IsExplicit">Whether the value was configured and is not a default.</param>
internal sealed record SettingSource(string Place, int Line, bool IsExplicit)
{
    public static SettingSource Default { get; } = new("default", int.MaxValue, IsExplicit: false);

    public static SettingSource Follows(string path) => Default with { Place = $"default, follows {path}" };
}

/// <summary>The result of loading a configuration. The options are valid if there are no errors.</summary>
/// <param name="Options">The values in force.</param>
/// <param name="Errors">Every error as <c>FILE:LINE: key: message</c>, in the file's order. No message contains a secret.</param>
/// <param name="Warnings">Settings that have no effect, or another one than their writer may expect.</param>
/// <param name="Sources">By path, for all settings that do not have their plain default.</param>
internal sealed record LoadedConfiguration(
    HoldfastOptions Options, IReadOnlyList<string> Errors, IReadOnlyList<string> Warnings, IReadOnlyDictionary<string, SettingSource> Sources)
{
    /// <summary>The settings whose files are credentials of systemd that this process cannot see.</summary>
    public IReadOnlySet<string> OutOfReach { get; init; } = new HashSet<string>();

    /// <summary>Those of the warnings that say where clients are served.</summary>
    public IReadOnlyList<string> ListenerWarnings { get; init; } = [];

    /// <summary>Why no server may start. Other commands ignore this reason, because they may run without the server's options and variables.</summary>
    public string? ListenerError { get; init; }

    /// <summary>The errors that stop a command, by what it needs.</summary>
    public required Func<ConfigurationUse, IReadOnlyList<string>> ErrorsFor { get; init; }

    public SettingPlaces Places => new(setting => SourceOf(setting).Place, OutOfReach);

    public SettingSource SourceOf(string path) => Sources.GetValueOrDefault(path, SettingSource.Default);
}

/// <summary>Fills the options from a YAML file and the environment. It continues after an error, so that a user sees all errors at once.</summary>
internal sealed class ConfigurationLoader(string file, IReadOnlyDictionary<string, string> environment, bool needsSecrets)
{
    private const string NoEffect = "has no effect any more";
    private const string QuickstartResource = "Holdfast.Configuration.quickstart.yaml";

    /// <summary>A hostile file must not flood the terminal.</summary>
    private const int MaxErrors = 100;

    private readonly HoldfastOptions _options = new();
    private readonly List<(int Line, string Text, ConfigurationUse Stops)> _errors = [];
    private readonly List<string> _warnings = [];
    private readonly Dictionary<string, SettingSource> _sources = new(StringComparer.Ordinal);
    private readonly HashSet<string> _invalid = new(StringComparer.Ordinal);
    private readonly HashSet<string> _outOfReach = new(StringComparer.Ordinal);
    private readonly List<WrittenSetting> _written = [];

    /// <summary>Loads a file, or the built-in configuration if there is none, with this process's environment.</summary>
    /// <param name="arguments">Settings from the command line, which have priority: the name of the option, the setting's path and the text.</param>
    /// <param name="needsSecrets">False if a secret may be in a credential of systemd that this process cannot see.</param>
    /// <param name="isContainer">Whether <see cref="ContainerDefaults"/> hold.</param>
    /// <param name="moreVariables">They hold where this process has no variable of their name.</param>
    public static LoadedConfiguration Load(
        string? path,
        IReadOnlyList<(string Option, string Path, string Text)>? arguments = null,
        bool needsSecrets = true,
        bool isContainer = false,
        RedisTranslation? redis = null,
        IReadOnlyDictionary<string, string>? moreVariables = null)
    {
        var environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(variable => (string)variable.Key, variable => (string?)variable.Value ?? "", StringComparer.Ordinal);
        foreach (var (name, text) in moreVariables ?? new Dictionary<string, string>())
        {
            environment.TryAdd(name, text);
        }

        return path is null
            ? Load("built-in", isContainer ? ContainerDefaults.OpenBuiltIn : OpenBuiltIn, environment, arguments, needsSecrets, isContainer, redis)
            : Load(SettingFormat.Abbreviate(path), () => File.OpenRead(path), environment, arguments, needsSecrets, isContainer, redis);

        static Stream OpenBuiltIn() => typeof(ConfigurationLoader).Assembly.GetManifestResourceStream(QuickstartResource)!;
    }

    /// <param name="file">The name in messages.</param>
    /// <param name="arguments">Settings from the command line.</param>
    public static LoadedConfiguration Load(
        string file,
        Func<Stream> open,
        IReadOnlyDictionary<string, string> environment,
        IReadOnlyList<(string Option, string Path, string Text)>? arguments = null,
        bool needsSecrets = true,
        bool isContainer = false,
        RedisTranslation? redis = null)
    {
        ConfigurationLoader loader = new(file, environment, needsSecrets);
        loader.ApplyFile(open);
        loader.ApplyVariables();
        foreach (var (option, setting, text) in (redis?.Settings ?? []).Concat(arguments ?? []))
        {
            SettingSource source = new(option, int.MaxValue, IsExplicit: true);
            loader.TryApply(Settings.ByPath[setting], new SettingEntry(setting, source.Line, TextKind.Variable, text) { IsExact = setting == "redis.password" }, source);
        }

        if (redis is not null)
        {
            redis.ApplyDefaults(loader._options, loader._sources);
            redis.Errors.ForEach(error => loader.AddError(0, error));
            loader._warnings.AddRange(redis.Warnings);
        }

        loader.ApplyForeignPassword(isContainer, isRedisServer: redis is not null);
        if (isContainer)
        {
            ContainerDefaults.Apply(loader._options, loader._sources);
        }

        ConfigurationRules.ApplyDefaults(loader._options, loader._sources);
        MemoryDefaults.Apply(loader._options, loader._sources, MemoryBudget.OfProcess);
        loader._options.Move.ReadPassword = loader._options.ReaderOf("move.password");
        loader._options.Move.ReadSentinelPassword = loader._options.ReaderOf("move.sentinel_password");
        loader.CheckRules();
        var warnings = ConfigurationWarnings.Find(loader._options, loader._written).Concat(loader._warnings).Take(MaxErrors);
        return new LoadedConfiguration(loader._options, loader.ListErrors(ConfigurationUse.Serve), [.. warnings], loader._sources)
        {
            ErrorsFor = loader.ListErrors,
            OutOfReach = loader._outOfReach,
            ListenerError = ProtectedMode.FindError(loader._options, loader._outOfReach.Contains("redis.password_file")) is { } exposed
                ? $"{loader._sources["redis.listen_address"].Place}: redis.listen_address: {exposed}"
                : null,
            ListenerWarnings = [.. ConfigurationWarnings.FindMisdirected(loader._options, loader._written)],
        };
    }

    /// <summary>Reads only <c>redis.password_file</c>, with the rules of a start.</summary>
    public static LoadedConfiguration LoadPasswordFile(string path) =>
        Load(path, () => Stream.Null, new Dictionary<string, string>(), [(path, "redis.password_file", path)]);

    private void ApplyFile(Func<Stream> open)
    {
        try
        {
            using var stream = open();
            var skipped = "\n"; // the start of all paths below the last entry that was refused
            foreach (var entry in YamlSettingsFile.Read(stream, (line, message) => AddError(line, $"{file}:{line}: {message}")))
            {
                if (!entry.Path.StartsWith(skipped, StringComparison.Ordinal) && !TryApply(entry))
                {
                    skipped = $"{entry.Path}.";
                }
            }
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            AddError(0, $"{file}: " + unreadable switch
            {
                FileNotFoundException or DirectoryNotFoundException => "there is no such file",
                UnauthorizedAccessException when Directory.Exists(file) => "this is a folder: give the file in it",
                _ => $"cannot be read: {unreadable.Message}",
            });
        }
    }

    /// <summary>Returns false if the entry is not a section and not a valid setting.</summary>
    private bool TryApply(SettingEntry entry)
    {
        SettingSource source = new($"{file}:{entry.Line}", entry.Line, IsExplicit: true);
        if (Settings.Sections.Contains(entry.Path))
        {
            _written.Add(new WrittenSetting(entry, source));
            if (entry.Path == "cassandra")
            {
                _options.Cassandra ??= new CassandraOptions(); // also without any key
            }

            if (entry.Kind != TextKind.Section && !entry.IsEmpty)
            {
                AddError(source, entry.Path, "expected a section of keys, indented below");
            }

            return true;
        }

        if (Settings.IsRemoved(entry.Path))
        {
            _warnings.Add($"{source.Place}: {entry.Path}: {NoEffect}");
            return false;
        }

        if (!Settings.ByPath.TryGetValue(entry.Path, out var setting))
        {
            ReportUnknown(entry, source);
            return false;
        }

        return TryApply(setting, entry, source);
    }

    /// <summary>A key that only holds anchors is allowed. Without <c>x-</c>, it may also be a misspelt setting.</summary>
    private void ReportUnknown(SettingEntry entry, SettingSource source)
    {
        if (entry.Path.StartsWith("x-", StringComparison.Ordinal))
        {
            return;
        }

        var (key, suggestion) =
            (SettingFormat.Abbreviate(entry.Path), SettingSuggestions.Find(entry.Path, setting => setting.Path));
        if (suggestion.Length == 0 && RedisDirectives.AdviceFor(entry.Path.Replace("redis.", "", StringComparison.Ordinal)) is { } advice)
        {
            suggestion = $"; for this setting of Redis: {advice}";
        }

        if (entry.IsAliased)
        {
            _warnings.Add($"{source.Place}: {key}: is no setting, so only its anchor is used: "
                + $"put such values below a top-level key that starts with 'x-'{suggestion}");
        }
        else
        {
            AddError(source, key, $"there is no such setting{suggestion}");
        }
    }

    private void ApplyVariables()
    {
        foreach (var (name, text) in environment.OrderBy(variable => variable.Key, StringComparer.Ordinal))
        {
            if (!SettingSuggestions.IsMeantAsSetting(name) || ServiceLinks.Contains(name, environment))
            {
                continue;
            }

            SettingSource source = new(SettingFormat.Abbreviate(name), int.MaxValue, IsExplicit: true);
            var path = name["HOLDFAST".Length..].Trim('_').Replace("__", ".", StringComparison.Ordinal).ToLowerInvariant();
            if (Settings.All.FirstOrDefault(setting => setting.Variable == name) is { } setting)
            {
                TryApply(setting, new SettingEntry(setting.Path, source.Line, TextKind.Variable, text), source);
            }
            else if (Settings.IsRemoved(path))
            {
                _warnings.Add($"{source.Place}: {NoEffect}");
            }
            else
            {
                AddError(source.Line, $"{source.Place}: there is no setting of this name{SettingSuggestions.Find(name, setting => setting.Variable)}");
            }
        }
    }

    /// <summary>A container never serves without a password that it was given.</summary>
    /// <param name="isRedisServer">
    /// <c>redis-server</c> reads no such variable, so its clients may send no password. Requiring one could log their users out.
    /// </param>
    private void ApplyForeignPassword(bool isContainer, bool isRedisServer)
    {
        if (ForeignPasswords.FindUnused(_options, environment) is not { } name)
        {
            return;
        }

        SettingSource source = new(name, int.MaxValue, IsExplicit: true);
        if (!isContainer)
        {
            _options.ForeignPasswordWarning = ForeignPasswords.DescribeIgnored(name);
        }
        else if (!isRedisServer && ForeignPasswords.SettingOf(name) is { } setting)
        {
            TryApply(setting, new SettingEntry(setting.Path, source.Line, TextKind.Variable, environment[name]) { IsExact = !setting.IsPath }, source);
        }
        else
        {
            AddError(source.Line, ForeignPasswords.DescribeRefused(name));
        }
    }

    private bool TryApply(Setting setting, SettingEntry entry, SettingSource source)
    {
        _written.Add(new WrittenSetting(entry, source));
        if (entry.IsEmpty)
        {
            return true;
        }

        _sources[setting.Path] = source;
        if (Apply(setting, entry, source) is not { } problem)
        {
            return true;
        }

        _invalid.Add(setting.Path);
        AddError(source, setting.Path, problem, setting.Secret is null ? ConfigurationUse.FindServer : ConfigurationUse.OpenStorage);
        return false;
    }

    /// <summary>Returns null, or an error message.</summary>
    private string? Apply(Setting setting, SettingEntry entry, SettingSource source)
    {
        // A file of variables that was saved on Windows leaves a carriage return at the end of each value.
        var text = entry is { Kind: TextKind.Variable, IsExact: false } ? entry.Text.TrimEnd('\r') : entry.Text;
        if (!setting.IsPath)
        {
            _options.Secrets.Remove(setting.Path);
            return setting.Apply(entry with { Text = text }, _options);
        }

        var home = environment.GetValueOrDefault("HOME") ?? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var (path, warning) = WrittenPath.Resolve(entry.Text, text, home, Path.Exists);
        if (path is null)
        {
            return "this user has no home folder for '~': give the full path";
        }

        if (warning is not null)
        {
            _warnings.Add($"{source.Place}: {setting.Path}: {warning}");
        }

        _outOfReach.Remove(setting.Path);
        if (!needsSecrets && SystemdCredentials.IsOutOfReach(path, environment))
        {
            _outOfReach.Add(setting.Path);
        }

        var problem = setting.Apply(entry with { Text = path }, _options);
        var hasSecret = problem is null && path.Length > 0 && !_outOfReach.Contains(setting.Path);
        return hasSecret && setting.Secret is { } secret ? ReadSecret(secret, entry, path, source) : problem;
    }

    private string? ReadSecret(Setting secret, SettingEntry entry, string path, SettingSource source)
    {
        try
        {
            var file = _options.Secrets[secret.Path] = new SecretFile(path);
            if (secret.Path == "redis.password")
            {
                var error = PasswordFile.FindError(file.Last, line => secret.Apply(entry with { Kind = TextKind.Quoted, Text = line }, _options));
                _warnings.AddRange(PasswordFile.FindWarnings(file.Last).Select(warning => $"{source.Place}: {secret.Path}_file: {path} {warning}"));
                _options.Redis.Password = error is null ? file.Last : null;
                return error;
            }

            if (secret.Path.EndsWith("password", StringComparison.Ordinal) && file.Oddity is { } oddity)
            {
                _warnings.Add($"{source.Place}: {secret.Path}_file: {path} {oddity}, and that is part of the password: remove it if authentication fails");
            }

            return secret.Apply(entry with { Kind = TextKind.Quoted, Text = file.Last }, _options);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return $"the file cannot be read: {unreadable.Message}";
        }
    }

    private void CheckRules()
    {
        var unread = _outOfReach.Select(path => Settings.ByPath[path].Secret?.Path).OfType<string>().ToList();
        var broken = ConfigurationRules.Check(_options, unread);

        // A setting that could not be read has its default, so a rule about it would only confuse.
        foreach (var (paths, message) in broken.Where(error => !error.Paths.Any(_invalid.Contains)))
        {
            var path = paths.FirstOrDefault(path => _sources.TryGetValue(path, out var source) && source.IsExplicit) ?? paths[0];
            AddError(_sources.GetValueOrDefault(path, SettingSource.Default), path, message, ConfigurationRules.FirstUseOf(path));
        }
    }

    private List<string> ListErrors(ConfigurationUse use) =>
        [.. _errors.Where(error => error.Stops <= use).OrderBy(error => error.Line).Take(MaxErrors).Select(error => error.Text)];

    private void AddError(SettingSource source, string key, string message, ConfigurationUse stops = ConfigurationUse.FindServer) =>
        AddError(source.Line, $"{source.Place}: {key}: {message}", stops);

    private void AddError(int line, string text, ConfigurationUse stops = ConfigurationUse.FindServer)
    {
        if (_errors.Count <= MaxErrors)
        {
            _errors.Add((line, text, stops));
        }
    }
}
