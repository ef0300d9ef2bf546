using System.CommandLine;
using System.Text.RegularExpressions;

namespace Holdfast.Cli;

/// <summary>How a command reaches the running server.</summary>
internal enum Reach
{
    /// <summary>It needs no server.</summary>
    None,

    /// <summary>It only reads, so it can use the admin port if there is no Unix socket.</summary>
    Port,

    /// <summary>It needs the Unix socket, and so has no option <c>--admin</c>.</summary>
    Socket,
}

/// <summary>One command of the program.</summary>
/// <param name="Symbols">Its arguments and options. Those that name the server follow from <paramref name="Reach"/>.</param>
/// <param name="Method">It fails by throwing a <see cref="CommandFailedException"/>. Null if the row only groups others.</param>
internal sealed record CommandRow(string Name, string Description, Reach Reach, Symbol[] Symbols, Func<CommandRun, Task>? Method)
{
    /// <summary>For a method that blocks. Ctrl+C does not wait for it.</summary>
    public CommandRow(string name, string description, Symbol[] symbols, Action<CommandRun> method)
        : this(name, description, Reach.None, symbols, run => Task.Run(() => method(run)).WaitAsync(run.Cancellation)) { }

    public CommandRow[] Subcommands { get; init; } = [];

    public static CommandRow Group(string name, string description, params CommandRow[] subcommands) =>
        new(name, description, Reach.None, [], null) { Subcommands = subcommands };

    public Command ToCommand(Terminal terminal)
    {
        Command command = new(Name, Description);
        List<Symbol> symbols = [.. Symbols, .. AdminListener.OptionsFor(Reach)];
        symbols.OfType<Argument>().ToList().ForEach(command.Add);
        symbols.OfType<Option>().ToList().ForEach(command.Add);
        Array.ForEach(Subcommands, row => command.Add(row.ToCommand(terminal)));
        if (Method is not null)
        {
            command.SetAction((parsed, cancellation) => new CommandRun(terminal, parsed, cancellation).RunAsync(Reach, Method));
        }

        return command;
    }
}

/// <summary>Makes the arguments and options of a row.</summary>
internal static class Symbols
{
    public static Option<bool> Json { get; } = Flag("--json", "Prints the answer as JSON.");

    public static Option<bool> Yes { get; } = Flag("--yes", "Does not ask for confirmation. Scripts need this.");

    public static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    /// <param name="value">What stands for its value in the help.</param>
    public static Option<string?> Valued(string name, string value, string description, params string[] aliases) =>
        new(name, aliases) { Description = description, HelpName = value };

    public static Argument<string> Required(string name, string description) => new(name) { Description = description };

    /// <summary>The parser would take an unknown option of the form <c>--name=value</c> for this argument, so it refuses that form.</summary>
    public static Argument<string?> Optional(string name, string description)
    {
        Argument<string?> argument = new(name) { Description = description, Arity = ArgumentArity.ZeroOrOne };
        argument.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && Regex.Match(token.Value, "^--[a-z][a-z-]*(?==)") is { Success: true } option)
            {
                result.AddError($"Unrecognized option '{option.Value}'.");
            }
        });
        return argument;
    }
}
