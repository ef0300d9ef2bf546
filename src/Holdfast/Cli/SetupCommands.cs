using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Engines.Features;
using Holdfast.Frameworks;
using Holdfast.Setup;
using static Holdfast.Cli.Symbols;

namespace Holdfast.Cli;

/// <summary>The commands that create files, secrets and tables for a server.</summary>
internal static class SetupCommands
{
    private const int MaxReplicas = 100;

    private static readonly Argument<string[]> s_stores = new("HOST")
    {
        Description = "The names of the three machines for Holdfast and PostgreSQL.",
    };
    private static readonly Option<string?> s_web = Valued(
        "--web",
        "HOST,HOST",
        "Your web servers, so that Prometheus monitors them too."
    );
    private static readonly Option<int?> s_debian = new("--debian")
    {
        Description = "The Debian release of the three machines, on the first run: 12 or 13. By default 13, or 12 on Debian 12.",
        HelpName = "RELEASE",
    };
    private static readonly Option<string> s_folder = new("--folder")
    {
        Description = "Where the files go. A second run keeps the settings and secrets that it finds there.",
        HelpName = "FOLDER",
        DefaultValueFactory = _ => "holdfast-setup",
    };

    private static readonly Argument<string> s_client = Required("NAME", "A name for the client, such as the application's.");
    private static readonly Option<string> s_rights = new("--rights")
    {
        Description = "Any of read, write, delete, list, flush and users, with commas between.",
        HelpName = "RIGHTS",
        Required = true,
    };
    private static readonly Option<string[]> s_prefixes = new("--prefix")
    {
        Description = "Limits the client to the keys with this prefix. Can be given several times.",
        HelpName = "PREFIX",
    };
    private static readonly Option<string?> s_addTo = Valued(
        "--add-to",
        "FILE",
        "Adds the line to this access file, and prints only the token. The file is created if it is absent."
    );
    private static readonly Option<bool> s_askPassword = Flag(
        "--ask-password",
        "Reads the client's existing password from standard input, instead of making a token."
    );

    private static readonly Argument<string> s_keyFile = Required("FILE", "The new file, outside the data folder.");

    private static readonly Option<KeyValuePair<string, int>[]> s_shownReplicas = Replicas(
        "The number of replicas in a data centre of Cassandra. By default, three in cassandra.local_dc."
    );
    private static readonly Option<KeyValuePair<string, int>[]> s_appliedReplicas = Replicas(
        "The number of replicas in a data centre. On Cassandra, give it once for each data centre."
    );

    public static CommandRow[] Rows =>
        [
            new(
                "setup",
                "Writes the configuration files for the set-up with three machines, and for your web servers.",
                [s_stores, s_web, SettingOption.Framework.Option, s_debian, s_folder],
                WriteSetup
            ),
            ConfigCommand.Row,
            new(
                "token",
                "Prints a new token for a client, and the line to add to access.file.",
                Reach.None,
                [s_client, s_rights, s_prefixes, s_addTo, s_askPassword],
                CreateTokenAsync
            ),
            new(
                "listing-key",
                "Creates the secret file for listing.key_file, which SCAN and KEYS need.",
                [s_keyFile],
                CreateListingKey
            ),
            new(
                "schema",
                "Prints the statements that create the tables: SQL and grants for PostgreSQL, CQL for Cassandra.",
                [s_shownReplicas, .. ConfigCommand.StorageOptions],
                PrintSchema
            )
            {
                Subcommands =
                [
                    new(
                        "apply",
                        "Creates the tables, and Cassandra's keyspace, where they are missing; changes nothing that is there.",
                        Reach.None,
                        [s_appliedReplicas, .. ConfigCommand.StorageOptions],
                        ApplySchemaAsync
                    ),
                ],
            },
            MoveCommands.Row,
        ];

    /// <summary>Writes the files of the set-up in docs/operate/production.md.</summary>
    private static void WriteSetup(CommandRun run)
    {
        SiteHosts hosts = new(run.Get(s_stores) ?? [], run.Get(s_web)?.Split(',') ?? []) { Debian = run.Get(s_debian) };
        CommandFailedException.ThrowIfAny(hosts.FindMistake(), ExitCode.BadConfiguration);
        var (folder, format) = (run.Get(s_folder)!, SettingFormat.FrameworkList());
        IReadOnlyList<NamedFramework>? named = null;
        if (
            run.Get(SettingOption.Framework.Option) is { } text
            && format.Read(new("", 0, TextKind.Variable, text, null), out named) is { } end
        )
        {
            throw CommandFailedException.BadConfiguration($"--framework: expected {format.Description}{end}.");
        }

        try
        {
            var isNew = SiteFiles.Write(hosts, new(folder), TimeProvider.System.GetUtcNow(), named);
            run.Print(
                $"""
                The files are in {folder}, with {(isNew ? "new secrets" : "the same secrets")}. Keep that folder safe.
                  apply: this script installs them on {string.Join(", ", hosts.Stores)}, or on the web servers that you name
                  settings.yaml: your own settings
                  prometheus: the alerts, for 'apply --prometheus HOST'
                  secrets/redis-password: the password for your applications
                """
            );
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new CommandFailedException($"the set-up cannot be written to {folder}: {failure.Message}");
        }
    }

    private static async Task CreateTokenAsync(CommandRun run)
    {
        var (name, rights, prefixes) = (run.Get(s_client), run.Get(s_rights)!, run.Get(s_prefixes) ?? []);
        if (prefixes.Any(prefix => prefix.Contains(',', StringComparison.Ordinal)))
        {
            throw new CommandFailedException("a prefix cannot contain a comma; give --prefix once for each prefix");
        }

        // After a space, the rest could be read as a comment, and the caller would get more keys than were asked for.
        if (prefixes.Concat([name, rights]).Any(word => word.AsSpan().ContainsAny(" \t\r\n")))
        {
            throw new CommandFailedException("the name, the rights and the prefixes cannot contain a space or a line end");
        }

        var isPassword = run.Get(s_askPassword);
        var token = isPassword
            ? await run.Terminal.ReadSecretAsync(
                "The password of the client: ",
                PasswordFile.MaxPasswordBytes + 1,
                run.Cancellation
            )
            : AccessList.TokenStart + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(AccessList.TokenBytes));
        if (!PasswordFile.HasValidLength(token))
        {
            throw new CommandFailedException(
                $"expected a password of 1 to {PasswordFile.MaxPasswordBytes} bytes on standard input"
            );
        }

        var line = AccessList.Format(name, Encoding.UTF8.GetBytes(token), rights, prefixes, isPassword);
        List<(int Line, string Message)> errors = [];
        AccessList.Parse([line], errors);
        if (errors.Count > 0)
        {
            throw new CommandFailedException(string.Join("; ", errors.Select(error => error.Message)));
        }

        var path = run.Get(s_addTo);
        if (path is not null && AccessFile.Add(path, line) is [_, ..] problems)
        {
            throw new CommandFailedException($"no token was added:\n{string.Join('\n', problems)}");
        }

        if (isPassword)
        {
            run.Remark("A weak password can be found from its hash. Let only root and Holdfast read the access file.");
        }
        else
        {
            run.Remark("The token for the client. It is stored nowhere, so copy it now:");
            run.Print(token);
        }

        if (path is null)
        {
            run.Remark("The line for access.file:");
            run.Print(line);
        }
        else
        {
            run.Remark(
                $"Its hash is now in {path}. A server with this access.file reads it within seconds. Setting access.file needs a restart."
            );
        }
    }

    private static void CreateListingKey(CommandRun run)
    {
        var path = run.Get(s_keyFile);
        if (Path.Exists(path))
        {
            throw new CommandFailedException(
                $"{path} exists, and stays as it is. To replace it, create another file, and keep this one as listing.previous_key_file."
            );
        }

        try
        {
            ListingSecret.Create(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandFailedException($"the key cannot be written: {failure.Message}");
        }

        run.Remark(
            "The key is written, and only this user can read it. Give all instances the same file, and keep it out of the backups. "
                + "Under systemd, pass it with LoadCredential=. The setting:"
        );
        run.Print($"{ListingSecret.Setting}: {Path.GetFullPath(path)}");
    }

    private static void PrintSchema(CommandRun run)
    {
        var replicas = run.Get(s_shownReplicas) ?? [];
        foreach (var statement in FindSchema(run, replicas).Statements(replicas))
        {
            run.Print($"{statement};");
        }
    }

    private static async Task ApplySchemaAsync(CommandRun run)
    {
        var replicas = run.Get(s_appliedReplicas) ?? [];
        var schema = FindSchema(run, replicas);
        if (schema.HasDataCenters && replicas.Length == 0)
        {
            throw new CommandFailedException("Option '--dc' is required for Cassandra, such as --dc eqiad=3.");
        }

        var applying = schema.ApplyAsync(replicas, run.Cancellation);
        await ((Task)applying.WaitAsync(TimeSpan.FromSeconds(3), TimeProvider.System)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );
        if (!applying.IsCompleted)
        {
            run.Terminal.ReportWaiting("for the storage to answer");
        }

        var (isReady, text) = await applying;
        CommandFailedException.ThrowIfAny(isReady ? null : text);
        run.PrintDone("ready", text);
    }

    private static ISchema FindSchema(CommandRun run, KeyValuePair<string, int>[] replicas)
    {
        var schema = EngineChoice.SchemaFor(run.LoadConfiguration().Options, TimeProvider.System);
        return schema.HasDataCenters || replicas.Length == 0
            ? schema
            : throw new CommandFailedException("--dc is for Cassandra: remove it.");
    }

    private static Option<KeyValuePair<string, int>[]> Replicas(string description) =>
        new("--dc")
        {
            Description = description,
            HelpName = "NAME=REPLICAS",
            AllowMultipleArgumentsPerToken = true,
            CustomParser = ParseReplicas,
        };

    private static KeyValuePair<string, int>[] ParseReplicas(ArgumentResult result)
    {
        Dictionary<string, int> parsed = new(StringComparer.Ordinal);
        foreach (Token token in result.Tokens)
        {
            int at = token.Value.LastIndexOf('=');
            if (
                at <= 0
                || !int.TryParse(token.Value.AsSpan(at + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int factor)
                || factor is < 1 or > MaxReplicas
            )
            {
                result.AddError($"--dc needs NAME=REPLICAS such as eqiad=3, not '{token.Value}'");
            }
            else
            {
                parsed[token.Value[..at]] = factor;
            }
        }

        return [.. parsed];
    }
}
