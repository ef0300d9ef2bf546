using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast.Protocols.Scripting;

/// <summary>
/// What a script does that only releases a lock: it deletes <c>KEYS[1]</c> if that has the value <c>ARGV[1]</c>. Each page with a lock ends
/// with such a script, and it can run without Lua, and so without a change of threads.
/// </summary>
/// <remarks>A reply of null stands for Lua's <c>nil</c>. A spelling that is not known here runs in Lua, which is only slower.</remarks>
/// <param name="DeleteCommand"><c>del</c> or <c>unlink</c>.</param>
/// <param name="AnswersCount">True if a release answers what its delete has answered. Otherwise it answers <paramref name="IfReleased"/>.</param>
/// <param name="IfOther">The reply if the key has another value.</param>
/// <param name="IfMissing">The reply if there is no such key.</param>
public sealed partial record LockRelease(
    string DeleteCommand,
    bool AnswersCount,
    long? IfReleased,
    long? IfOther,
    long? IfMissing
)
{
    /// <summary>Leaves room for comments.</summary>
    private const int MaxSourceBytes = 2048;

    // The patterns below match tokens with one space between them. READ, DELETE and TOKEN stand for the two calls and for ARGV[1].
    private const string Number = @"(?:- )?\d{1,9}";
    private const string IsOwn = "(?:READ and )?(?:READ == TOKEN|TOKEN == READ)";
    private const string IsOther = "(?:not READ or )?(?:READ ~= TOKEN|TOKEN ~= READ)";
    private const string Releases = $"(?:(?<count>return DELETE)|DELETE(?: return (?<released>{Number}))?)";
    private const string Keeps = $"return (?<other>{Number})";

    /// <summary>Returns null for any other script.</summary>
    /// <param name="source">Valid Lua.</param>
    public static LockRelease? Recognize(string source)
    {
        if (source.Length > MaxSourceBytes || Tokens().Match(source) is not { Success: true } tokens)
        {
            return null;
        }

        var code = string.Join(' ', tokens.Groups["token"].Captures.Select(token => Normalize(token.Value)));
        var delete = code.Contains("'unlink'", StringComparison.Ordinal) ? "unlink" : "del";
        code = Abbreviate(code, delete);
        if (CountingLoop().IsMatch(code))
        {
            return new(delete, AnswersCount: false, IfReleased: 1, IfOther: 0, IfMissing: 0);
        }

        if (Spellings().Match(code) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var ifOther = NumberOf(parts["other"]);
        return new(delete, parts["count"].Success, NumberOf(parts["released"]), ifOther, NumberOf(parts["missing"]) ?? ifOther);
    }

    /// <summary>The only strings are the names of commands, whose case does not matter.</summary>
    private static string Normalize(string token) => token[0] is '"' or '\'' ? $"'{token[1..^1].ToLowerInvariant()}'" : token;

    private static string Abbreviate(string code, string delete)
    {
        code = Call()
            .Replace(code, call => call.Groups["command"].Value switch
                {
                    "get" => $"READ{call.Groups["loop"].Value}",
                    var command when command == delete => $"DELETE{call.Groups["loop"].Value}",
                    _ => call.Value,
                });
        code = FirstArgument().Replace(code, "TOKEN");
        if (LocalOfRead().Match(code) is { Success: true, Groups: var local })
        {
            var words = local["rest"].Value.Split(' ');
            code = string.Join(' ', words.Select(word => word == local["name"].Value ? "READ" : word));
        }

        return code;
    }

    private static long? NumberOf(Group text) =>
        text.Success ? long.Parse(text.Value.Replace(" ", "", StringComparison.Ordinal), CultureInfo.InvariantCulture) : null;

    /// <summary>Refuses long comments, other strings and operators, and the words that stand for the calls.</summary>
    [GeneratedRegex(
        """\A(?>[ \t\r\n;]|--(?!\[)[^\r\n]*|(?<token>(?>(?!READ|DELETE|TOKEN)[A-Za-z0-9_]+)|"[A-Za-z]+"|'[A-Za-z]+'|[=~]=|[=(),.\[\]+]|-(?!-)))*\z"""
    )]
    private static partial Regex Tokens();

    /// <summary>A call for the first key, or for that of Redlock's loop.</summary>
    [GeneratedRegex(@"(?<![^ ])redis \. p?call \( '(?<command>[a-z]+)' , (?:KEYS \[ 1 \]|(?<loop>key)) \)")]
    private static partial Regex Call();

    [GeneratedRegex(@"(?<![^ ])ARGV \[ 1 \]")]
    private static partial Regex FirstArgument();

    [GeneratedRegex(@"\Alocal (?!(?:redis|KEYS|ARGV) )(?<name>\w+) = READ (?<rest>(?:if|return) .*)\z")]
    private static partial Regex LocalOfRead();

    /// <summary>Redlock for Node.js. It releases several keys, but a caller with one key gets the usual replies.</summary>
    [GeneratedRegex(
        @"\Alocal count = 0 for (?:i|_) , key in ipairs \( KEYS \) do if READkey == TOKEN then DELETEkey count = count \+ 1 end end return count\z"
    )]
    private static partial Regex CountingLoop();

    [GeneratedRegex(
        $@"\A(?:if (?:{IsOwn}|\( {IsOwn} \)) then {Releases} (?:elseif READ == false then return (?<missing>{Number}) )?(?:else {Keeps} end|end)"
            + $@"|if (?:{IsOwn}|\( {IsOwn} \)) then (?:(?<count>return DELETE)|DELETE return (?<released>{Number})) end {Keeps}"
            + $@"|if (?:{IsOther}|\( {IsOther} \)) then {Keeps} (?:end {Releases}|else {Releases} end)"
            + $@"|return {IsOwn} and (?<count>DELETE) or (?<other>{Number}))\z"
    )]
    private static partial Regex Spellings();
}
