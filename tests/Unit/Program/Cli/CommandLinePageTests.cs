using System.CommandLine;
using Holdfast.Cli;
using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>The manual's page on the command line is made from the commands.</summary>
public sealed class CommandLinePageTests
{
    [Fact]
    public void The_JSON_of_sessions_why_has_the_fields_that_the_page_names() =>
        Assert.Equal(
            "by database endedAt expiresAt failedAt isComplete notes otherDatabases sessions state summary ttlSeconds".Split(' '),
            Holdfast.Admin.AdminJson.Default.SessionStory.Properties.Select(field => field.Name).Order(StringComparer.Ordinal)
        );

    [Fact]
    public void The_page_has_each_command_with_its_options()
    {
        var path = RepositoryRoot.Combine("docs/reference/command-line.md");
        if (Environment.GetEnvironmentVariable("HOLDFAST_WRITE_PAGES") == "1")
        {
            File.WriteAllText(path, Page());
        }

        Assert.Equal(Page(), File.ReadAllText(path).ReplaceLineEndings("\n"));
    }

    private static string Page()
    {
        var commands = Below("holdfast", CommandTree.Create(new())).ToList();
        var shared = commands
            .SelectMany(one => OptionsOf(one.Command))
            .CountBy(LineOf)
            .Where(one => one.Value > 2)
            .Select(one => one.Key)
            .ToList();
        return $"""
            # Command line

            <!-- Written by a test: `HOLDFAST_WRITE_PAGES=1 ./test Unit`. It fails when this page and the program differ. -->

            ```text
            {CommandTree.ExitCodes}
            ```

            `holdfast status` exits with 0 even if the server is unhealthy, unless you add `--wait` or `--redundant`.
            `backup`, `restore` and `repair` work only with the embedded store, and exit with 78 on PostgreSQL or Cassandra.

            `holdfast sessions why` exits with 0 whether the session is live or not. It searches all databases, extends no TTL, and never prints
            or logs a key or a value. It can report a TTL above 34 minutes with an error of up to 2 %.
            With `--json`, the answer can have these fields, and leaves out those without a value, except lists: `state`, `summary`, `notes`, `database`,
            `otherDatabases`, `expiresAt`, `endedAt`, `ttlSeconds`, `by` and `failedAt`.
            With `--user`, it can also have `isComplete` and `sessions`. Each session has `handle`, `summary`, `label`, `startedAt`, `lastUsedAt`, `expiresAt`, `endedAt` and `endedBy`.

            `holdfast top --json` prints the counters since the server's start, and the top prefixes and writers of the last minute. It then exits.

            `holdfast --config FILE`, without a command, also starts a server. Kask is started in this way, so Holdfast can
            [replace it in its pods](../operate/replace-kask.md).

            ## Options of several commands

            Commands such as `status` and `backup` talk to a running server. To let them find it, pass the same `--port`, `--data` or `--config`
            that you gave to `serve`. They connect to the server's `admin.socket`, by default `PORT.sock` in `/run/holdfast` or
            `~/.local/share/holdfast`. If that fails, commands that change nothing use the admin port.
            They need neither the other flags of `serve` nor the server's secrets, and print no warnings about the file.

            Each command below lists which of these *common options* it accepts.

            {string.Concat(shared)}{string.Concat(commands.Select(one => SectionOf(one.Name, one.Command, shared)))}
            """;
    }

    private static string SectionOf(string name, Command command, List<string> shared)
    {
        var isShared = OptionsOf(command).ToLookup(option => shared.Contains(LineOf(option)));
        var names = string.Join(", ", isShared[true].Select(option => $"`{option.Name}`"));
        var lines =
            string.Concat(command.Arguments.Select(LineOf).Concat(isShared[false].Select(LineOf)))
            + (names.Length > 0 ? $"- Common options: {names}\n" : "");
        return $"\n## {name}\n\n{command.Description}\n\n{lines}".TrimEnd() + "\n";
    }

    private static IEnumerable<(string Name, Command Command)> Below(string name, Command parent) =>
        parent
            .Subcommands.Where(command => !command.Hidden)
            .SelectMany(command =>
                Below($"{name} {command.Name}", command).Prepend((Name: $"{name} {command.Name}", Command: command))
            )
            .Where(one => one.Command.Action is not null);

    private static IEnumerable<Option> OptionsOf(Command command) =>
        command
            .Options.Concat(
                command
                    .Parents.OfType<Command>()
                    .Where(parent => parent is not RootCommand)
                    .SelectMany(OptionsOf)
                    .Where(option => option.Recursive)
            )
            .Where(option => !option.Hidden);

    private static string LineOf(Argument argument) => $"- `{argument.HelpName ?? argument.Name}`: {argument.Description}\n";

    private static string LineOf(Option option)
    {
        var name = option.HelpName ?? "VALUE";
        var value =
            option.ValueType == typeof(bool) ? ""
            : option.Arity.Equals(ArgumentArity.ZeroOrOne) ? $" [{name}]"
            : $" {name}";
        return $"- `{string.Join(", ", option.Aliases.Append(option.Name))}{value}`: {option.Description}\n";
    }
}
