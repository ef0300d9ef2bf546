using System.Text.RegularExpressions;
using Lua;

namespace Holdfast.Protocols.Scripting;

/// <summary>Sorts the exceptions of the interpreter, and gives its errors the words of Lua 5.1.</summary>
internal static partial class InterpreterErrors
{
    /// <summary>Returns a <see cref="ScriptError"/> for what a script may catch.</summary>
    public static Exception Translate(Exception failure)
    {
        var cause = failure is LuaRuntimeException { InnerException: { } inner } ? inner : failure;
        var text = cause switch
        {
            LuaRuntimeException error => Reword(error.ErrorObject.ToString()),
            ArgumentException { Message: "the table index is nil" or "the table index is NaN" } => cause.Message["the ".Length..],
            _ => null,
        };
        if (text is null)
        {
            return cause.Message == "stack overflow" ? ScriptLimits.TooDeep() : cause; // the library does not publish the type
        }

        var position = failure is LuaRuntimeException { LuaTraceback: { } trace } ? SourceLine.Of(trace.StackFrames, 1) : null;
        return new ScriptError(position?.Prefix + text, position);
    }

    private static string Reword(string text)
    {
        if (Operation().Match(text) is not { Success: true, Groups: var parts })
        {
            return text;
        }

        var (verb, types) = (parts["verb"].Value, parts["type"].Captures);
        if (verb == "compare")
        {
            return $"attempt to compare {types[0].Value} with {types[^1].Value}";
        }

        var culprit = types.Count == 2 && types[0].Value is "number" or "string" ? types.Count - 1 : 0;
        var (type, name) = (types[culprit].Value, parts["name"].Captures[culprit].Value);
        verb = verb is "index" or "call" ? verb : "perform arithmetic on";
        return name.Length == 0 || name.StartsWith(" (constant", StringComparison.Ordinal)
            ? $"attempt to {verb} a {type} value"
            : $"attempt to {verb} {name[2..^1]} (a {type} value)";
    }

    [GeneratedRegex(@"^attempt to (?<verb>[a-z ]+?)(?:(?: with)? a (?<type>\w+) value(?<name> \(\w+ '[^']{0,200}'\)|)){1,2}$")]
    private static partial Regex Operation();
}
