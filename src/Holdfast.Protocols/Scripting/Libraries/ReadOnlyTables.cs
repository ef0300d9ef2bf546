using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>
/// The tables that scripts share. A script only ever holds an empty table whose metatable passes reads on and refuses writes. No function hands
/// out that metatable or the contents.
/// </summary>
internal static class ReadOnlyTables
{
    public const string Refusal = "Attempt to modify a readonly table";

    private static readonly LuaFunction s_refuse = Invocation.Function("newindex", call => throw call.Error(Refusal));

    public static LuaTable Of(LuaTable contents) =>
        new(0, 0)
        {
            Metatable = new(0, 2) { ["__index"] = contents, ["__newindex"] = s_refuse },
        };

    public static bool IsReadOnly(LuaTable table) => table.Metatable?["__newindex"] == s_refuse;

    /// <summary>Any other table is its own contents.</summary>
    public static LuaTable ContentsOf(LuaTable table) => IsReadOnly(table) ? table.Metatable!["__index"].AsTable()! : table;
}
