using System.CommandLine;
using System.Security.Cryptography;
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
            Description = "The names of the web servers, for the targets of Prometheus.",
            HelpName = "HOST,HOST",
        };
        Option<string> folder = new("--folder")
        {
            Description = "Where the files go. A second run keeps the secrets that it finds there.",
            HelpName = "FOLDER",
            DefaultValueFactory = _ => "holdfast-setup",
        };
        Command command = new(
            "setup",
            "Writes the files for three machines that survive the loss of any one, and for the web servers."
        )
        {
            stores,
            web,
            folder,
        };
        command.SetAction(parsed =>
            Run(
                terminal,
                new(parsed.GetValue(stores) ?? [], parsed.GetValue(web)?.Split(',') ?? []),
                parsed.GetRequiredValue(folder)
            )
        );
        return command;
    }

    private static int Run(Terminal terminal, SiteHosts hosts, string folder)
    {
        if (hosts.FindMistake() is { } mistake)
        {
            return terminal.Fail(mistake, ExitCode.BadConfiguration);
        }

        try
        {
            var secrets = SiteFiles.Write(hosts, new(folder), TimeProvider.System.GetUtcNow())
                ? "new secrets"
                : "the same secrets";
            terminal.Output.WriteLine(
                $"""
                The files are in {folder}, with {secrets}. Keep that folder safe.
                  {string.Join(", ", hosts.Stores)}: copy each folder to its machine, and run its script 'install' as root
                  web: the same, on each web server
                  prometheus: the configuration and the targets for Prometheus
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
}
