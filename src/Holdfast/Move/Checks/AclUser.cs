using Holdfast.Access;

namespace Holdfast.Move.Checks;

/// <summary>A user of the old store.</summary>
/// <param name="Hashes">Those of its passwords, as <see cref="AccessList"/> writes them. None if it takes any password.</param>
/// <param name="Prefixes">They cover its patterns of keys, and a shell takes them without quotes. None for all keys.</param>
internal sealed record AclUser(string Name, IReadOnlyList<string> Hashes, IReadOnlyList<string> Prefixes, bool MayWrite)
{
    private static readonly string[] s_readingRules =
    [
        "+@read",
        "+@connection",
        "+get",
        "+mget",
        "+exists",
        "+ttl",
        "+scan",
        "+ping",
        "+info",
        "+select",
    ];

    /// <summary>Reads a line of <c>ACL LIST</c>. Returns null for a user that cannot log in, or can use no key.</summary>
    public static AclUser? Parse(string line)
    {
        if (line.Split(' ') is not ["user", var name, .. var words])
        {
            return null;
        }

        var rules = Array.ConvertAll(words, word => word.Trim('(', ')')); // a selector only adds rights
        var hashes = rules.Where(rule => rule.StartsWith('#')).Select(rule => AccessList.TokenMarker + rule[1..]).ToList();
        var keys = rules.Where(rule => rule is ['~' or '%', ..]).ToList();
        if (!rules.Contains("on") || keys.Count == 0 || (hashes.Count == 0 && !rules.Contains("nopass")))
        {
            return null;
        }

        var prefixes = keys.Select(PrefixOf).Distinct().ToList();
        var mayWrite =
            keys.Exists(rule => !rule.StartsWith("%R~", StringComparison.Ordinal))
            && rules.Except(s_readingRules).Any(rule => rule.StartsWith('+'));
        return new(name, hashes, prefixes.Contains("") ? [] : prefixes, mayWrite);
    }

    /// <summary>The command that makes a caller of this user.</summary>
    public string ToCommand(string accessFile)
    {
        var caller = string.Concat(
            Name.Take(AccessList.MaxNameLength).Select(letter => AccessList.IsNameLetter(letter) ? letter : '_')
        );
        return $"holdfast token {caller} --ask-password --rights {(MayWrite ? "read,write,delete" : "read")}"
            + string.Concat(Prefixes.Select(prefix => $" --prefix {prefix}"))
            + $" --add-to {accessFile}";
    }

    private static string PrefixOf(string rule) =>
        string.Concat(
            rule.Split('~', 2)[^1].TakeWhile(letter => AccessList.IsNameLetter(letter) || letter is ':' or '/' or '{' or '}')
        );
}
