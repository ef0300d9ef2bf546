using System.Text;
using Holdfast.Access;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Transactions;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>The tables of commands in the manual follow from the rows of the program.</summary>
public sealed class CommandPageTests
{
    /// <summary>Kask's table cannot hold these. Their reads need nothing of a store, but never find anything there.</summary>
    private static readonly string[] s_notInKasksTable = ["sets", "lists", "sorted sets", "publish and subscribe"];

    [Fact]
    public void The_page_lists_the_commands_that_the_program_has()
    {
        AssertBlock("commands", Tables());
        AssertBlock("kask", KaskTable());
    }

    [Fact]
    public void No_command_is_both_offered_and_not_offered() =>
        Assert.Empty(
            UnknownCommands
                .NotOffered.SelectMany(family => family.Names.Split(' '))
                .Intersect(CommandTable.All.Select(command => command.Name))
        );

    private static void AssertBlock(string name, string expected)
    {
        var (opening, closing) = ($"<!-- {name} -->\n", $"<!-- /{name} -->");
        var path = RepositoryRoot.Combine("docs/reference/redis-commands.md");
        var page = File.ReadAllText(path).ReplaceLineEndings("\n");
        Assert.Contains(opening, page, StringComparison.Ordinal);
        var start = page.IndexOf(opening, StringComparison.Ordinal) + opening.Length;
        if (Environment.GetEnvironmentVariable("HOLDFAST_WRITE_PAGES") == "1")
        {
            page = page[..start] + expected + page[page.IndexOf(closing, StringComparison.Ordinal)..];
            File.WriteAllText(path, page);
        }

        Assert.Equal(expected, page[start..page.IndexOf(closing, StringComparison.Ordinal)]);
    }

    private static string KaskTable()
    {
        StringBuilder text = new("\n| family | commands |\n|---|---|\n");
        foreach (var (family, rows) in CommandTable.Families.ExceptBy(s_notInKasksTable, one => one.Name))
        {
            var working = rows.Where(command => command.Need is null)
                .OrderBy(command => command.Name, StringComparer.Ordinal)
                .ToList();
            if (working.Count > 0)
            {
                text.Append(Row(family, string.Join(", ", working.Select(NameOf))));
            }
        }

        return text.Append('\n').ToString();
    }

    private static string Tables()
    {
        StringBuilder text = new();
        text.Append(
            "<!-- Written by a test: `HOLDFAST_WRITE_PAGES=1 ./test Unit`. It fails when the tables and the program differ. -->\n\n"
        );
        text.Append("| family | rights needed | commands |\n|---|---|---|\n");
        foreach (var (family, rows) in CommandTable.Families)
        {
            foreach (var (index, group) in rows.GroupBy(RightsOf).Index())
            {
                text.Append(Row(index == 0 ? family : "", group.Key, string.Join(", ", group.Select(NameOf))));
            }
        }

        var varying = CommandTable.All.Where(command => command.OperationOf is not null).Select(command => $"`{command.Name}`");
        text.Append("\nFor some commands, the rights depend on the arguments: ").AppendJoin(", ", varying).Append(".\n");
        text.Append(
            "For example, `SET` with the option `GET` also needs `read`, and `EXPIRE` with a time of 0 needs `delete`.\n\n"
        );
        text.Append("| not offered | commands |\n|---|---|\n");
        foreach (var (family, names) in UnknownCommands.NotOffered)
        {
            text.Append(Row(family, string.Join(", ", names.Split(' ').Select(name => $"`{name}`"))));
        }

        return text.Append('\n').ToString();
    }

    private static string Row(params string[] cells) => $"| {string.Join(" | ", cells)} |\n";

    private static string NameOf(Command command) => $"`{command.Name}`";

    private static string RightsOf(Command command) =>
        AccessList
            .ToText(SessionService.RightsFor(command.Operation | command.NeedsRightsOf))
            .Replace(" and ", ", ", StringComparison.Ordinal);
}
