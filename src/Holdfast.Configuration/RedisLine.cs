namespace Holdfast.Configuration;

/// <summary>One line of a <c>redis.conf</c>, or one flag of <c>redis-server</c> with its values.</summary>
/// <param name="Place">A file with a line, or the number of an argument.</param>
/// <param name="Name">In lower case. An unknown one may be a part of a password.</param>
internal sealed record RedisLine(string Place, string Name, string[] Values)
{
    /// <exception cref="FormatException">The line has more or fewer values than one.</exception>
    public string Value => Values is [var value] ? value : throw new FormatException("needs exactly one value");

    /// <exception cref="FormatException">The value is neither yes nor no.</exception>
    public bool IsYes => Is("yes") || (Is("no") ? false : throw new FormatException("must be yes or no"));

    public bool Is(string text) => string.Join(' ', Values).Equals(text, StringComparison.OrdinalIgnoreCase);

    public override string ToString() => $"{Place}: {Name}"; // without the values
}
