using System.CommandLine;
using System.Security.Cryptography;
using Holdfast.Configuration;
using Holdfast.Frameworks;
using Holdfast.Setup;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast setup</c>: writes the files of the set-up in docs/operate/production.md.</summary>
internal static class SetupCommand
{
    public static Command Create(Terminal terminal)
    {
        Argument<string[]> stores = new("HOST") { Description = "The names of the three machines for Holdfast and PostgreSQL." };
        Option<string?> web = new("--web")
        {
            Description = "Your web servers, so that Prometheus monitors them too.",
            HelpName = "HOST,HOST",
        };
        Option<int?> debian = new("--debian")
        {
            Description =
                "The Debian release of the three machines, on the first run: 12 or 13. By default 13, or 12 on Debian 12.",
            HelpName = "RELEASE",
        };
        Option<string> folder = new("--folder")
        {
            Description = "Where the files go. A second run keeps the settings and secrets that it finds there.",
            HelpName = "FOLDER",
            DefaultValueFactory = _ => "holdfast-setup",
        };
        Command command = new(
            "setup",
            "Writes the configuration files for the set-up with three machines, and for your web servers."
        )
        {
            stores,
            web,
            SettingOption.Framework.Option,
            debian,
            folder,
        };
        command.SetAction(parsed =>
            Run(
                terminal,
                new(parsed.GetValue(stores) ?? [], parsed.GetValue(web)?.Split(',') ?? []) { Debian = parsed.GetValue(debian) },
                parsed.GetValue(SettingOption.Framework.Option),
                parsed.GetRequiredValue(folder)
            )
        );
        return command;
    }

    private static int Run(Terminal terminal, SiteHosts hosts, string? frameworks, string folder)
    {
        IReadOnlyList<NamedFramework>? named = null;
        if ((hosts.FindMistake() ?? FindMistake(frameworks, ref named)) is { } mistake)
        {
            return terminal.Fail(mistake, ExitCode.BadConfiguration);
        }

        try
        {
            SetupFolder files = new(folder);
            var secrets = SiteFiles.Write(hosts, files, TimeProvider.System.GetUtcNow(), named)
                ? "new secrets"
                : "the same secrets";
            terminal.Output.WriteLine(
                $"""
                The files are in {folder}, with {secrets}. Keep that folder safe.
                  apply: this script installs them on {string.Join(", ", hosts.Stores)}, or on the web servers that you name
                  settings.yaml: your own settings
                  prometheus: the alerts, for 'apply --prometheus HOST'
                  secrets/redis-password: the password for your applications
                """,
                Style.Plain
            );
            return ExitCode.Success;
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            return terminal.Fail($"the set-up cannot be written to {folder}: {failure.Message}", ExitCode.Failure);
        }
    }

    private static string? FindMistake(string? frameworks, ref IReadOnlyList<NamedFramework>? named)
    {
        var format = SettingFormat.FrameworkList();
        return frameworks is not null && format.Read(new("", 0, TextKind.Variable, frameworks, null), out named) is { } end
            ? $"--framework: expected {format.Description}{end}."
            : null;
    }
}
