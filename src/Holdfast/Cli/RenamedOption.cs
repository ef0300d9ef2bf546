using System.CommandLine;

namespace Holdfast.Cli;

/// <summary>An option with a text, and the older name that scripts may still use for it.</summary>
internal sealed class RenamedOption(string name, string description, string olderName)
{
    public Option<string?> Current { get; } = new(name) { Description = description, HelpName = "TEXT" };

    public Option<string?> Older { get; } = new(olderName) { Description = $"The older name of {name}.", HelpName = "TEXT" };

    public string? GetValue(ParseResult parsed) => parsed.GetValue(Current) ?? parsed.GetValue(Older);

    /// <summary>Returns null unless both names are given.</summary>
    public string? FindMistake(ParseResult parsed) =>
        parsed.GetValue(Current) is not null && parsed.GetValue(Older) is not null
            ? $"Give only {Current.Name}, because {Older.Name} is its older name."
            : null;
}
