namespace Holdfast.Configuration;

/// <summary>One line of a <c>redis.conf</c>, or one flag of <c>redis-server</c> with its values.</summary>
/// <param name="Place">A file with a line, or the number of an argument.</param>
/// <param name="Name">In lower case. An unknown one may be a part of a password.</param>
internal sealed record RedisLine(string Place, string Name, string[] Values)
{
    /// <exception cref="FormatException">The line has more or fewer values than one, or Redis would read another value.</exception>
    public string Value =>
        Values switch
        {
            // .NET puts this character in place of invalid bytes, also in the arguments of the program.
            [var value] when value.Contains('\uFFFD', StringComparison.Ordinal) => throw new FormatException(
                "is not valid UTF-8, or has the character U+FFFD: choose a value that is text in UTF-8"
            ),
            [var value] when value.Contains('\0', StringComparison.Ordinal) && Name != "requirepass" => throw new FormatException(
                "has a NUL byte, at which Redis ends the value: remove it"
            ),
            [var value] => value,
            _ => throw new FormatException(
                "needs exactly one value: put one with spaces in quotes, and a comment on a line of its own"
            ),
        };

    /// <exception cref="FormatException">The value is neither yes nor no.</exception>
    public bool IsYes => Is("yes") || (Is("no") ? false : throw new FormatException("must be yes or no"));

    public bool Is(string text) => string.Join(' ', Values).Equals(text, StringComparison.OrdinalIgnoreCase);

    public override string ToString() => $"{Place}: {Name}"; // without the values
}
