namespace Holdfast.Configuration;

/// <summary>Guesses which setting was meant by a misspelt key or environment variable.</summary>
internal static class SettingSuggestions
{
    /// <summary>The end of an error message, with the closest name; empty if none is close.</summary>
    public static string Find(string name, Func<Setting, string> nameOf)
    {
        var letters = LettersOf(name);
        var (wrong, closest) = Settings
            .All.Select(setting => (CountWrong(letters, LettersOf(nameOf(setting))), nameOf(setting)))
            .MinBy(one => one.Item1);
        return wrong <= letters.Length / 5 ? $"; did you mean '{closest}'?" : "";
    }

    /// <summary>
    /// Whether a variable is a setting or a misspelt one: it has a double underscore, or only underscores are missing. Without this check
    /// an operator would set a limit that does not apply.
    /// </summary>
    public static bool IsMeantAsSetting(string name) =>
        name.StartsWith("HOLDFAST_", StringComparison.OrdinalIgnoreCase)
        && (
            name.Contains("__", StringComparison.Ordinal)
            || Settings.All.Any(setting => LettersOf(setting.Variable) == LettersOf(name))
        );

    private static string LettersOf(string name) => string.Concat(name.Where(char.IsLetter)).ToUpperInvariant();

    /// <summary>The letters of a name between the start and the end that it has in common with a candidate.</summary>
    private static int CountWrong(string name, string candidate)
    {
        var start = name.AsSpan().CommonPrefixLength(candidate);
        var end = Enumerable
            .Range(1, Math.Min(name.Length, candidate.Length) - start)
            .TakeWhile(at => name[^at] == candidate[^at])
            .Count();
        return name.Length - start - end;
    }
}
