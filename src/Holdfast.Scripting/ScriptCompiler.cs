using Lua;
using Lua.Runtime;

namespace Holdfast.Scripting;

/// <summary>Turns a text into code that any number of runs can share. It never loads bytecode.</summary>
internal static class ScriptCompiler
{
    private const int ShortSourceBytes = 32 * 1024;

    /// <param name="source">A character is a byte.</param>
    /// <exception cref="ScriptError">The text is not Lua.</exception>
    public static Prototype Compile(string source, string chunk, ScriptMeter meter)
    {
        if (source.Length > ScriptLimits.SourceBytes)
        {
            throw ScriptLimits.TooLong();
        }

        if (source.Length > ShortSourceBytes)
        {
            meter.BecomeLong();
        }

        try
        {
            return Detours.Add(StringOperands.Guard(LuaState.Create().Load(Literals.Normalize(source).AsSpan(), chunk).Proto));
        }
        catch (LuaCompileException error)
        {
            throw new ScriptError(new SourceLine(chunk, error.Position.Line).Prefix + error.MessageWithNearToken);
        }
    }
}
