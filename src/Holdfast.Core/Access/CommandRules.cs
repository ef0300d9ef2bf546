namespace Holdfast.Access;

/// <summary>The commands that a user of a <c>redis.conf</c> may send, as <c>+@all -@dangerous +info</c>. The last rule that fits decides.</summary>
/// <param name="rules">In small letters. Each has a sign, and then a category, a command, or a command with its first argument.</param>
public sealed class CommandRules(IReadOnlyList<string> rules)
{
    private readonly (bool Allows, string[] Words)[] _lastFirst =
    [
        .. rules.Reverse().Select(rule => (rule[0] == '+', rule.TrimStart('+', '-').Split('|'))),
    ];

    /// <param name="firstArgument">Null for none.</param>
    /// <param name="hasSubcommands">Whether the first argument names a subcommand.</param>
    public bool Allows(string command, string? firstArgument, bool hasSubcommands)
    {
        foreach (var (allows, words) in _lastFirst)
        {
            var fits = words switch
            {
                [['@', .. var category]] => AclCategories.Has(category, command, hasSubcommands ? firstArgument : null),
                [var name] => IsSame(name, command),
                [var name, var first] => IsSame(name, command) && IsSame(first, firstArgument),
                _ => false,
            };
            if (fits)
            {
                return allows;
            }
        }

        return false;
    }

    private static bool IsSame(string word, string? other) => word.Equals(other, StringComparison.OrdinalIgnoreCase);
}
