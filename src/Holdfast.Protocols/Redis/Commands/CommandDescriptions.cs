using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary><c>COMMAND</c>: the rows of the table, in the form in which Redis describes its commands.</summary>
internal static class CommandDescriptions
{
    private const Operation Changes = Operation.Write | Operation.Delete | Operation.Renew | Operation.Flush;

    public static Subcommands Subcommands { get; } =
        new(
            [
                new("COUNT", 2, _ => Reply.Integer(CommandTable.All.Count)),
                new("INFO", -2, Info),
                new("LIST", -2, List),
                new("DOCS", -2, Docs),
                new("GETKEYS", -4, GetKeys),
            ],
            "GETKEYSANDFLAGS",
            "Use COMMAND GETKEYS."
        );

    public static ValueTask<Reply> AnswerAsync(Call call) =>
        call.Arguments.Count == 1 ? new(Info(call)) : Subcommands.RunAsync(call);

    /// <summary>The commands that the arguments name, or else all. Null stands for an unknown name.</summary>
    private static IEnumerable<Command?> NamedBy(Call call) =>
        call.Arguments.Count > 2 ? call.Arguments.From(2).Select(name => CommandTable.Find(name.Span)) : CommandTable.All;

    private static Reply Info(Call call)
    {
        List<Reply> replies = [];
        foreach (var command in NamedBy(call))
        {
            // A client can name one command many times.
            replies.Add(command is null ? Reply.Null : Describe(command));
            call.Transaction.Hold(call.Arguments.Count > 2 ? replies[^1].Size : 0);
        }

        return Reply.Array([.. replies]);
    }

    private static Reply List(Call call)
    {
        var arguments = call.Arguments;
        IEnumerable<Command> commands = CommandTable.All;
        if (arguments.Count > 2)
        {
            var filter = arguments.Count == 5 && arguments.Is(2, "FILTERBY"u8) ? arguments.WordAt(3) : "";
            commands = filter switch
            {
                "MODULE" => [],
                "ACLCAT" => commands.Where(command =>
                    CategoriesOf(command).Contains($"@{arguments.WordAt(4).ToLowerInvariant()}")
                ),
                "PATTERN" => Matching(NamePattern.At(call, 4)),
                _ => throw Errors.Syntax(),
            };
        }

        return Reply.Array([.. commands.Select(NameOf)]);

        static IEnumerable<Command> Matching(NamePattern pattern) =>
            CommandTable.All.Where(command => pattern.Matches(command.Name));
    }

    /// <summary>redis-cli needs a summary and a group for each command.</summary>
    private static Reply Docs(Call call)
    {
        List<Reply> entries = [];
        foreach (var command in NamedBy(call).OfType<Command>().DistinctBy(command => command.Index))
        {
            var family = CommandTable.Families.First(family => family.Rows.Any(row => row.Name == command.Name)).Name;
            var summary = command.Summary ?? $"See https://redis.io/commands/{command.Name.ToLowerInvariant()}";
            entries.Add(NameOf(command));
            entries.Add(Map(("summary", Reply.String(summary)), ("group", Reply.String(family))));
        }

        return Reply.Map([.. entries]);
    }

    private static Reply GetKeys(Call call)
    {
        Arguments arguments = new([.. call.Arguments.From(2)]);
        var command = CommandTable.Find(arguments[0].Span) ?? throw new CommandException("ERR Invalid command specified");
        if (command.Keys == Keys.None)
        {
            throw new CommandException("ERR The command has no key arguments");
        }

        if (!command.Takes(arguments.Count))
        {
            throw new CommandException("ERR Invalid number of arguments specified for command");
        }

        return command.Keys.IsCountRightIn(arguments)
            ? Reply.Strings(
                Enumerable.Range(0, command.Keys.CountIn(arguments)).Select(key => arguments[command.Keys.IndexOf(key)])
            )
            : throw new CommandException("ERR Invalid arguments specified for command");
    }

    private static Reply Describe(Command command)
    {
        Keys[] ranges = command.Keys.HasDestination ? [Keys.First, command.Keys] : [command.Keys];
        var fixedKeys = ranges[0].IsCounted ? Keys.None : ranges[0];
        return Reply.Array(
            NameOf(command),
            Reply.Integer(command.Arity),
            Reply.Set([.. FlagsOf(command).Select(Reply.Status)]),
            Reply.Integer(fixedKeys.From),
            Reply.Integer(fixedKeys.To),
            Reply.Integer(fixedKeys.Step),
            Reply.Set([.. CategoriesOf(command).Select(Reply.Status)]),
            Reply.Set(), // tips for the clients of a cluster
            Reply.Set([.. ranges.Where(keys => keys != Keys.None).Select(keys => DescribeKeys(command, keys))]),
            Reply.Set() // subcommands
        );
    }

    private static Reply DescribeKeys(Command command, Keys keys)
    {
        var step = ("keystep", Reply.Integer(keys.Step));
        var last = keys.To < 0 ? keys.To : keys.To - keys.From;
        return Map(
            ("flags", Reply.Set(Reply.Status(IsReadOnly(command) ? "RO" : "RW"))),
            ("begin_search", Search("index", ("index", Reply.Integer(keys.IsCounted ? keys.From - 1 : keys.From)))),
            (
                "find_keys",
                keys.IsCounted
                    ? Search("keynum", ("keynumidx", Reply.Integer(0)), ("firstkey", Reply.Integer(1)), step)
                    : Search("range", ("lastkey", Reply.Integer(last)), step, ("limit", Reply.Integer(0)))
            )
        );

        static Reply Search(string type, params (string, Reply)[] spec) => Map(("type", Reply.String(type)), ("spec", Map(spec)));
    }

    private static IEnumerable<string> FlagsOf(Command command)
    {
        (string Name, bool Holds)[] flags =
        [
            ("write", (command.Operation & Changes) != 0),
            ("readonly", IsReadOnly(command)),
            ("pubsub", IsAboutMessages(command)),
            ("noscript", command.Has(Traits.NotInScripts)),
            ("no_auth", command.Has(Traits.BeforeLogin)),
            ("movablekeys", command.Keys.IsCounted),
        ];
        return flags.Where(flag => flag.Holds).Select(flag => flag.Name);
    }

    private static string[] CategoriesOf(Command command)
    {
        if (IsAboutMessages(command))
        {
            return ["@pubsub"];
        }

        if (command.Operation == Operation.None)
        {
            return [];
        }

        return IsReadOnly(command) ? ["@read"] : ["@write"];
    }

    private static bool IsAboutMessages(Command command) => command.Has(Traits.NeedsMessages | Traits.Subscribes);

    private static bool IsReadOnly(Command command) =>
        command.Operation != Operation.None && !IsAboutMessages(command) && (command.Operation & Changes) == 0;

    private static Reply NameOf(Command command) => Reply.String(command.Name.ToLowerInvariant());

    private static Reply Map(params (string Name, Reply Value)[] entries) =>
        Reply.Map([.. entries.SelectMany(entry => new[] { Reply.String(entry.Name), entry.Value })]);
}
