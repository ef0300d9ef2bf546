using Holdfast.Access;
using Spectre.Console;
using static System.FormattableString;

namespace Holdfast.Cli;

/// <summary>What <c>holdfast status</c> prints of passwords and ports.</summary>
internal static class UsageText
{
    public static void Write(IAnsiConsole console, IReadOnlyList<Usage> all)
    {
        if (all.Count == 0)
        {
            return;
        }

        console.WriteLine();
        var width = all.Max(usage => usage.Name.Length) + 2;
        foreach (var usage in all)
        {
            console.WriteLine(usage.Name.PadRight(width) + Describe(usage));
        }
    }

    private static string Describe(Usage usage) =>
        usage is { Connections: 0, LastUsed: null }
            ? "not used since the start"
            : Invariant($"connections: {usage.Connections}")
                + (usage.LastUsed is null ? "" : $", last {StatusCommand.Time(usage.LastUsed)}")
                + (usage.LastClient is null ? "" : $" from {usage.LastClient}");
}
