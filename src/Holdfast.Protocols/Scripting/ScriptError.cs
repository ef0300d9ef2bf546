using Lua;

namespace Holdfast.Protocols.Scripting;

/// <summary>An ordinary error of Lua, which <c>pcall</c> catches. Its value may have keys, so it is not in the message.</summary>
/// <param name="position">Where it was raised; null outside a function of the script.</param>
internal sealed class ScriptError(LuaValue value, SourceLine? position = null) : Exception("A script raised an error.")
{
    public LuaValue Value => value;

    public SourceLine? Position => position;
}
