using System.Text;
using Holdfast.Access;

namespace Holdfast.Configuration;

/// <summary>Applies the rules of one <c>user</c> line in their order, as Redis does. No message repeats a rule, which may be a password.</summary>
internal sealed class RedisUserLine
{
    private const string All = "*";

    private readonly List<string> _commands = [];
    private readonly List<(string Prefix, bool MayWrite)> _keys = [];
    private readonly List<string> _channels = [];
    private readonly bool _hasAllChannelsAtFirst;

    /// <summary>The text of each password by its hash. It is null where the line has only the hash.</summary>
    private readonly Dictionary<string, string?> _passwords = [];
    private bool _takesAnyPassword;
    private bool _isOn;

    /// <param name="words">The name, and then the rules.</param>
    /// <param name="hasAllChannelsAtFirst">True for <c>acl-pubsub-default allchannels</c>.</param>
    /// <exception cref="FormatException">Redis would refuse the line, or Holdfast would allow more than Redis.</exception>
    public RedisUserLine(string[] words, bool hasAllChannelsAtFirst)
    {
        Name =
            words is [{ Length: > 0 and <= AccessList.MaxNameLength } name, ..]
            && !name.AsSpan().ContainsAnyExceptInRange('!', '~')
                ? name
                : throw new FormatException($"needs a name of at most {AccessList.MaxNameLength} printable ASCII characters");
        _hasAllChannelsAtFirst = hasAllChannelsAtFirst;
        Reset();
        Array.ForEach(words[1..], Apply);
        User =
            _isOn && (_takesAnyPassword || _passwords.Count > 0)
                ? new(ToCaller(), _takesAnyPassword ? null : [.. _passwords.Keys])
                : null;
    }

    public string Name { get; }

    /// <summary>Null for a user that cannot log in.</summary>
    public RedisUser? User { get; }

    /// <summary>Whether the user may do all that the holder of <c>requirepass</c> may.</summary>
    public bool HasAllRights =>
        User?.Caller is { Commands: null, Prefixes: [[], ..] } caller
        && caller.Rights == Passwords.Holder.Rights
        && _channels.Contains(All);

    /// <summary>Returns the user's only password, if its text is known. An empty one is left out, because as a setting it would open the store.</summary>
    /// <param name="known">The value of <c>requirepass</c>. <c>CONFIG REWRITE</c> writes its hash into the line.</param>
    public string? FindOnlyPassword(string? known) =>
        _passwords.ToList() is [(var hash, not "" and var text)]
            ? text ?? (known is not null && AccessList.CredentialOf(Encoding.UTF8.GetBytes(known)) == hash ? known : null)
            : null;

    private static string HashOf(string password) =>
        password.Contains('\uFFFD', StringComparison.Ordinal)
            ? throw new FormatException("has a password that is not valid UTF-8: choose one that is text in UTF-8")
            : AccessList.CredentialOf(Encoding.UTF8.GetBytes(password));

    private static string ReadHash(string digits) =>
        digits.Length == 64 && digits.All(char.IsAsciiHexDigitLower)
            ? AccessList.TokenMarker + digits
            : throw new FormatException("the hash of a password needs 64 hexadecimal digits in small letters");

    private static FormatException Refuse(string cause) => new($"Holdfast cannot honour this: {cause}");

    /// <summary>Holdfast's rights know only prefixes, and a prefix would match more than any other pattern.</summary>
    private static string PrefixOf(string pattern) =>
        pattern is [.. var prefix, '*'] && prefix.AsSpan().IndexOfAny(@"*?[\") < 0
            ? prefix
            : throw Refuse(
                "its rights hold for prefixes. Write each pattern as a prefix with one * at its end, such as ~session:*"
            );

    private void Apply(string rule)
    {
        var lower = rule.ToLowerInvariant();
        switch (lower)
        {
            case "on" or "off":
                _isOn = lower == "on";
                break;
            case "nopass" or "resetpass":
                _passwords.Clear();
                _takesAnyPassword = lower == "nopass";
                break;
            case ['>' or '#', ..]:
                _passwords[rule[0] == '>' ? HashOf(rule[1..]) : ReadHash(rule[1..])] = rule[0] == '>' ? rule[1..] : null;
                _takesAnyPassword = false;
                break;
            case ['<' or '!', ..]:
                _passwords.Remove(rule[0] == '<' ? HashOf(rule[1..]) : ReadHash(rule[1..]));
                break;
            case "reset":
                Reset();
                break;
            case "sanitize-payload" or "skip-sanitize-payload" or "clearselectors" or "alldbs":
                break;
            default:
                ApplyRight(rule, lower);
                break;
        }
    }

    private void ApplyRight(string rule, string lower)
    {
        switch (lower)
        {
            case "allkeys":
                _keys.Add(("", MayWrite: true));
                break;
            case "resetkeys":
                _keys.Clear();
                break;
            case ['~', ..] or ['%', 'r', '~', ..] or ['%', 'r', 'w', '~', ..] or ['%', 'w', 'r', '~', ..]:
                _keys.Add((PrefixOf(rule.Split('~', 2)[1]), MayWrite: !lower.StartsWith("%r~", StringComparison.Ordinal)));
                break;
            case "allchannels" or ['&', ..]:
                _channels.Add(rule[0] == '&' ? rule[1..] : All);
                break;
            case "resetchannels":
                _channels.Clear();
                break;
            case "allcommands" or "+@all" or "nocommands" or "-@all":
                _commands.Clear();
                _commands.Add(lower is "allcommands" or "+@all" ? "+@all" : "-@all");
                break;
            case ['+' or '-', '@', .. var category] when !AclCategories.Exists(category):
                throw new FormatException("names a category of commands that Redis does not have: correct it");
            // A new command of Redis may be allowed, because Holdfast lacks it either way.
            case ['-', not '@', ..] when !RedisCommandNames.Contains(lower[1..]):
            case ['+', not '@', ..] when RedisCommandNames.IsMisspelled(lower[1..]):
                throw new FormatException(RedisCommandNames.Mistake);
            case ['-', not '@', ..] when RedisCommandNames.HasArgument(lower[1..]):
                throw new FormatException(
                    "forbids only the first argument of a command, which Redis refuses too: forbid the whole command"
                );
            case ['+' or '-', _, ..]:
                _commands.Add(lower);
                break;
            default:
                throw Refuse(
                    "it has a selector, a right only to write, or an unknown rule. Give each set of rights a user of its own"
                );
        }
    }

    private void Reset()
    {
        (_isOn, _takesAnyPassword) = (false, false);
        _passwords.Clear();
        _commands.Clear();
        _keys.Clear();
        _channels.Clear();
        _channels.AddRange(_hasAllChannelsAtFirst ? [All] : []);
    }

    private Caller ToCaller()
    {
        if (_keys.DistinctBy(key => key.MayWrite).Count() > 1)
        {
            throw Refuse(
                "a caller has the same rights for all its keys. Give the keys that it may only read a user of their own"
            );
        }

        List<string> commands = _channels.Count > 0 ? _commands : [.. _commands, "-@pubsub"];
        var rights = _keys.Exists(key => !key.MayWrite) ? Rights.Read | Rights.List : Passwords.Holder.Rights;
        return new(Name, rights, [.. _keys.Select(key => Encoding.UTF8.GetBytes(key.Prefix)).OrderBy(prefix => prefix.Length)])
        {
            Commands = commands is ["+@all"] ? null : new(commands),
            Channels = [.. _channels.Select(Encoding.UTF8.GetBytes)],
        };
    }
}
