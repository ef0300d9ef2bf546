namespace Holdfast.Configuration;

/// <summary>The path that a person meant by the value of a setting.</summary>
/// <param name="Path">Null if the value needs a home folder, and there is none.</param>
/// <param name="Warning">Why the path may not be the one that was meant.</param>
internal sealed record WrittenPath(string? Path, string? Warning = null)
{
    /// <summary>
    /// Replaces <c>~/</c> with the home folder. A file or folder that exists under the literal name stays in use, because it may
    /// hold sessions.
    /// </summary>
    /// <param name="literal">The value as it was given.</param>
    /// <param name="text">The value without the carriage return of a variable.</param>
    /// <param name="home">Empty if the user has none.</param>
    /// <param name="exists">Whether a file or folder exists.</param>
    public static WrittenPath Resolve(string literal, string text, string home, Func<string, bool> exists)
    {
        var isAtHome =
            text is "~" or ['~', '/', ..] || (text is ['~', var next, ..] && next == System.IO.Path.DirectorySeparatorChar);
        if ((isAtHome || literal != text) && exists(literal))
        {
            var oddity = isAtHome
                ? "below a folder named '~' in the working directory"
                : "with a carriage return at the end of its name";
            return new(
                literal,
                $"'{SettingFormat.Abbreviate(text)}' exists {oddity}, and stays in use: "
                    + "stop the server and move it to the place that you meant"
            );
        }

        if (isAtHome)
        {
            return new(home.Length == 0 ? null : System.IO.Path.Join(home, text.AsSpan(1).TrimStart('/')));
        }

        return text is ['~' or '$', ..] || text.Contains("${", StringComparison.Ordinal)
            ? new(text, "only '~/' is replaced in a path, so this one is used as it is written: give the full path")
            : new(text);
    }
}
