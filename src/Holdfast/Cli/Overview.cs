using System.CommandLine;
using System.CommandLine.Invocation;

namespace Holdfast.Cli;

/// <summary>Prints <c>holdfast --help</c>: an example, and the commands in groups. The help of a command is the library's.</summary>
internal sealed class Overview(IReadOnlyList<(string Title, Command[] Commands)> groups, SynchronousCommandLineAction usual)
    : SynchronousCommandLineAction
{
    private const string Introduction = """
        Holdfast is a server that keeps web sessions.

        Example:
          holdfast serve --redis 6379    Then point your framework's Redis session store at 127.0.0.1:6379.
          holdfast status                Says whether all users are served.
        """;

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        if (parseResult.CommandResult.Command is not RootCommand root)
        {
            return usual.Invoke(parseResult);
        }

        var width = groups.SelectMany(group => group.Commands).Max(command => UsageOf(command).Length) + 2;
        string[] sections =
        [
            Introduction,
            .. groups.Select(group =>
                Section($"Commands {group.Title}:", group.Commands.Select(one => (UsageOf(one), one.Description)))
            ),
            Section(
                "Options:",
                root.Options.Select(one => (string.Join(", ", one.Aliases.Where(IsUnix).Append(one.Name)), one.Description))
            ),
            CommandTree.ExitCodes,
        ];
        parseResult.InvocationConfiguration.Output.WriteLine(string.Join("\n\n", sections).ReplaceLineEndings());
        return ExitCode.Success;

        string Section(string title, IEnumerable<(string Name, string? Text)> rows) =>
            string.Join('\n', rows.Select(row => $"  {row.Name.PadRight(width)}{row.Text}").Prepend(title));
    }

    private static bool IsUnix(string alias) => alias.StartsWith('-');

    private static string UsageOf(Command command) =>
        string.Join(
            ' ',
            command.Arguments.Where(one => !one.Hidden).Select(one => $"<{one.HelpName ?? one.Name}>").Prepend(command.Name)
        );
}
