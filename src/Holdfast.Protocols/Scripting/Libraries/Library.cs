using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>Collects the members of a library.</summary>
/// <param name="prefix">The name of the library with a dot, for refusals.</param>
internal sealed class Library(string prefix)
{
    public LuaTable Members { get; } = new();

    public Library With(string name, LuaValue value)
    {
        Members[name] = value;
        return this;
    }

    public Library With(string name, Func<Invocation, int> body) => With(name, Invocation.Function(name, body));

    /// <summary>Adds functions that Redis has and Holdfast refuses, so that the operator hears of a script that calls one.</summary>
    public Library Without(params string[] names)
    {
        foreach (var name in names)
        {
            With(name, _ => throw ScriptLimits.NotOffered(prefix + name));
        }

        return this;
    }

    public LuaTable Seal() => ReadOnlyTables.Of(Members);
}
