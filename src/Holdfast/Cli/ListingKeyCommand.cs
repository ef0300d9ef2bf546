using System.CommandLine;
using Holdfast.Engines;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast listing-key</c>: creates the file for <c>listing.key_file</c>.</summary>
internal static class ListingKeyCommand
{
    public static Command Create(Terminal terminal)
    {
        Argument<string> file = new("FILE") { Description = "The new file, outside the data folder." };
        Command command = new("listing-key", "Creates the secret file for listing.key_file, which SCAN and KEYS need.") { file };
        command.SetAction(parsed => Run(terminal, parsed.GetRequiredValue(file)));
        return command;
    }

    private static int Run(Terminal terminal, string path)
    {
        if (Path.Exists(path))
        {
            return terminal.Fail(
                $"{path} exists, and stays as it is. To replace it, create another file, and keep this one as listing.previous_key_file.",
                ExitCode.Failure
            );
        }

        try
        {
            ListingSecret.Create(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return terminal.Fail($"the key cannot be written: {failure.Message}", ExitCode.Failure);
        }

        terminal.Error.WriteLine(
            "The key is written, and only this user can read it. Give all instances the same file, and keep it out of the backups. "
                + "Under systemd, pass it with LoadCredential=. The setting:",
            Style.Plain
        );
        terminal.Output.WriteLine($"{ListingSecret.Setting}: {Path.GetFullPath(path)}", Style.Plain);
        return ExitCode.Success;
    }
}
