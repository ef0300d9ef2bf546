using Lua;

namespace Holdfast.Protocols.Scripting;

/// <summary>All that a script can reach outside itself. It is called on the script's thread, and may block.</summary>
internal interface IScriptHost
{
    /// <summary>Runs a command. An error is a table with the field <c>err</c>.</summary>
    LuaValue Call(ReadOnlyMemory<byte>[] command, ScriptRun run);

    /// <summary>The script wants to log a text. That may have keys, so it goes nowhere.</summary>
    void ReportDroppedLog();
}
