using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Access;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast token</c>: prints a new token, and its line for the access file.</summary>
internal static class TokenCommand
{
    public static Command Create(Terminal terminal)
    {
        Argument<string> name = new("NAME") { Description = "A name for the client, such as the application's." };
        Option<string> rights = new("--rights")
        {
            Description = "Any of read, write, delete, list and flush, with commas between.",
            HelpName = "RIGHTS",
            Required = true,
        };
        Option<string[]> prefixes = new("--prefix")
        {
            Description = "Limits the client to the keys with this prefix. Can be given several times.",
            HelpName = "PREFIX",
        };
        prefixes.Validators.Add(result =>
        {
            if (result.Tokens.Any(prefix => prefix.Value.Contains(',', StringComparison.Ordinal)))
            {
                result.AddError("a prefix cannot contain a comma; give --prefix once for each prefix");
            }
        });
        Option<string?> file = new("--add-to")
        {
            Description = "Adds the line to this access file, and prints only the token. The file is created if it is absent.",
            HelpName = "FILE",
        };
        Option<bool> asksPassword = new("--ask-password")
        {
            Description = "Reads the client's existing password from standard input, instead of making a token.",
        };
        Command command = new("token", "Prints a new token for a client, and the line to add to access.file.")
        {
            name,
            rights,
            prefixes,
            file,
            asksPassword,
        };
        command.SetAction(
            async (parsed, cancellation) =>
            {
                // After a space, the rest could be read as a comment, and the caller would get more keys than were asked for.
                string[] words =
                [
                    parsed.GetRequiredValue(name),
                    parsed.GetRequiredValue(rights),
                    .. parsed.GetValue(prefixes) ?? [],
                ];
                if (words.Any(word => word.AsSpan().ContainsAny(" \t\r\n")))
                {
                    return terminal.Fail(
                        "the name, the rights and the prefixes cannot contain a space or a line end",
                        ExitCode.Failure
                    );
                }

                var isPassword = parsed.GetValue(asksPassword);
                var token = isPassword
                    ? await terminal.ReadSecretAsync(
                        "The password of the client: ",
                        PasswordFile.MaxPasswordBytes + 1,
                        cancellation
                    )
                    : AccessList.TokenStart + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(AccessList.TokenBytes));
                if (!PasswordFile.HasValidLength(token))
                {
                    return terminal.Fail(
                        $"expected a password of 1 to {PasswordFile.MaxPasswordBytes} bytes on standard input",
                        ExitCode.Failure
                    );
                }

                var line = AccessList.Format(
                    parsed.GetRequiredValue(name),
                    Encoding.UTF8.GetBytes(token),
                    parsed.GetRequiredValue(rights),
                    parsed.GetValue(prefixes) ?? [],
                    isPassword
                );
                List<(int Line, string Message)> errors = [];
                AccessList.Parse([line], errors);
                if (errors.Count > 0)
                {
                    return terminal.Fail(string.Join("; ", errors.Select(error => error.Message)), ExitCode.Failure);
                }

                var path = parsed.GetValue(file);
                if (path is not null && AccessFile.Add(path, line) is [_, ..] problems)
                {
                    return terminal.Fail($"no token was added:\n{string.Join('\n', problems)}", ExitCode.Failure);
                }

                if (isPassword)
                {
                    terminal.Error.WriteLine(
                        "A weak password can be found from its hash. Let only root and Holdfast read the access file.",
                        Style.Plain
                    );
                }
                else
                {
                    terminal.Error.WriteLine("The token for the client. It is stored nowhere, so copy it now:", Style.Plain);
                    terminal.Output.WriteLine(token, Style.Plain);
                }

                if (path is null)
                {
                    terminal.Error.WriteLine("The line for access.file:", Style.Plain);
                    terminal.Output.WriteLine(line, Style.Plain);
                }
                else
                {
                    terminal.Error.WriteLine(
                        $"Its hash is now in {path}. A server with this access.file reads it within seconds. Setting access.file needs a restart.",
                        Style.Plain
                    );
                }

                return ExitCode.Success;
            }
        );
        return command;
    }
}
