using Lua;
using Lua.Runtime;

namespace Holdfast.Protocols.Scripting;

/// <summary>Turns a text into code that any number of runs can share. It never loads bytecode.</summary>
/// <remarks>
/// Scripts expect Lua 5.1, where each number is a double. LuaCSharp has such numbers, and is managed code. It follows Lua 5.2,
/// and <c>Literals</c>, <c>Detours</c>, <c>ScriptRun.Unwind</c> and <c>ContextPool</c> make up for the differences. A character
/// of a string stands for a byte. KeraLua is Lua 5.4: it prints 10/2 as 5.0, and its errors longjmp across .NET's frames.
/// MoonSharp 3 is a beta.
/// </remarks>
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
