using System.CommandLine;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Storage;
using Holdfast.Storage.Systems;

namespace Holdfast.Cli;

/// <summary><c>--listing [FILE]</c>: sets <c>listing.key_file</c>, and lets the start create that file.</summary>
internal static class ListingOption
{
    /// <summary>In a container, a secret in this folder is created without the option.</summary>
    public const string ImageFolder = "/secrets";

    public static Option<string?> Option { get; } =
        new("--listing")
        {
            Description =
                "Allows SCAN and KEYS. Creates a secret for key names if absent: in FILE, or on Linux in ~/.config/holdfast.",
            HelpName = "FILE",
            Arity = ArgumentArity.ZeroOrOne,
        };

    /// <summary>Returns the file that the option sets, or null. Without a FILE, it keeps the configured one.</summary>
    /// <param name="isContainer">A container has no default, because it loses all files outside its volumes.</param>
    public static string? FindFile(ParseResult parsed, HoldfastOptions configured, bool isContainer)
    {
        if (!IsGiven(parsed))
        {
            return null;
        }

        var settings = Environment.GetFolderPath(
            Environment.SpecialFolder.ApplicationData,
            Environment.SpecialFolderOption.DoNotVerify
        );
        var takesDefault = configured.ListingKeyFile is null && !isContainer && settings != "";
        return parsed.GetValue(Option) ?? (takesDefault ? Path.Combine(settings, "holdfast", "listing.key") : null);
    }

    /// <summary>Whether the start has to create the secret.</summary>
    public static bool LacksSecret(ParseResult parsed, HoldfastOptions options, IEngine engine) =>
        (IsGiven(parsed) || IsInImageFolder(parsed, options.ListingKeyFile))
        && CanList(engine)
        && !Path.Exists(options.ListingKeyFile);

    /// <summary>Returns why the secret may not be created there, or null.</summary>
    public static string? FindObstacle(ParseResult parsed, string? path, IEngine engine) =>
        path is null
            ? "--listing: name a file that outlasts this process, outside the data folder, as in --listing /secrets/listing.key."
        : IsInImageFolder(parsed, path) && !IsOnVolume(path)
            ? $"{ListingSecret.Setting}: {path} would be lost with this container. Mount a volume at {ImageFolder}."
        : engine.Capabilities.DataFolder?.Folder is { } data
        && Platform.Current.IsWithin(Path.GetFullPath(path), Path.GetFullPath(data))
            ? $"--listing: {path} lies in the data folder, so whoever has the data could list the keys. Name a file elsewhere."
        : null;

    /// <summary>Returns the error, or null. The file appears whole, so instances that start together get the same secret.</summary>
    public static string? CreateSecret(string path)
    {
        var draft = $"{path}.{Path.GetRandomFileName()}";
        try
        {
            if (Path.GetDirectoryName(Path.GetFullPath(path)) is { } folder && !Directory.Exists(folder))
            {
                Platform.Current.CreatePrivateFolder(folder);
            }

            ListingSecret.Create(draft);
            File.Move(draft, path, overwrite: false);
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (File.Exists(draft))
            {
                File.Delete(draft);
            }

            return File.Exists(path)
                ? null
                : $"--listing: {path} cannot be created. Name a file in a folder that this user can write. {failure.Message}";
        }
    }

    /// <summary>A sentence for the start; null if listing does not concern this server.</summary>
    public static string? Describe(ParseResult parsed, HoldfastOptions options, IEngine engine) =>
        options.ListingKeyFile switch
        {
            _ when !options.Redis.HasListener || !CanList(engine) => null,
            null when engine.Capabilities.DataFolder?.OwnSecret is { } own => engine.Capabilities.Store.Listing
                is { CanList: false }
                ? $"off, because {own} cannot be opened"
            : options.SecretFile is null && options.Redis.Password is null
                ? $"on. {ListingSecret.DescribeOwn(own, isReplaced: false)}"
            : "on",
            null when ConfigCommand.IsContainer(parsed) =>
                $"off: for SCAN and KEYS, set HOLDFAST__LISTING__KEY_FILE={ImageFolder}/listing.key, and mount a volume at {ImageFolder}",
            null when parsed.GetResult(RedisServerOption.Option) is not null =>
                $"off: for SCAN and KEYS, put --listing before --redis-server. That creates a secret, and sets {ListingSecret.Setting}",
            null => "off: add --listing if your application sends SCAN or KEYS, as to end all sessions or to clear a cache",
            var file =>
                $"on: keep {file} out of the backups{(engine.Capabilities.IsShared ? ", and give it to all instances" : "")}",
        };

    private static bool IsGiven(ParseResult parsed) => parsed.GetResult(Option) is not null;

    private static bool IsInImageFolder(ParseResult parsed, string? path) =>
        ConfigCommand.IsContainer(parsed) && Path.GetDirectoryName(path) == ImageFolder;

    public static bool IsOnVolume(string path) => Environment.GetLogicalDrives().Contains(Path.GetDirectoryName(path));

    private static bool CanList(IEngine engine) =>
        engine.Capabilities.Store.WhyUnsupported(Databases.KeyOf(0, default), Need.WholeDatabase) is null;
}
