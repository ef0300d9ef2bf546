using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>All that a script can name. The libraries of the interpreter are not among it: they know no limits, and reach files.</summary>
/// <remarks>
/// Each function must count its loops on the <c>ScriptMeter</c>, and check the memory limit before it allocates. All scripts
/// share the libraries through read-only tables, so each run can have a new Lua state at little cost.
/// </remarks>
internal static class Globals
{
    private static readonly LuaTable s_strings = StringLibrary.Create();

    private static readonly LuaTable s_shared = BaseLibrary
        .Create()
        .With("string", s_strings)
        .With("table", TableLibrary.Create())
        .With("math", MathLibrary.Create())
        .With("bit", BitLibrary.Create())
        .With("cjson", JsonLibrary.Create())
        .With(
            "cmsgpack",
            new Library("cmsgpack.")
                .With("pack", MessagePackEncoder.Pack)
                .With("unpack", MessagePackDecoder.Unpack)
                .With("unpack_one", MessagePackDecoder.UnpackOne)
                .With("unpack_limit", MessagePackDecoder.UnpackSome)
                .Seal()
        )
        .With("struct", StructLibrary.Create())
        .With("redis", RedisLibrary.Create())
        .With("coroutine", new Library("coroutine.").Without("create", "resume", "running", "status", "wrap", "yield").Seal())
        .Members;

    private static readonly LuaTable s_missingIsError = LuaValues.TableWith("__index", Invocation.Function("index", Missing));

    public static LuaTable StringMetatable { get; } = LuaValues.TableWith("__index", s_strings);

    public static LuaTable For(LuaTable keys, LuaTable arguments)
    {
        LuaTable contents = new(0, s_shared.HashMapCount + 3) { Metatable = s_missingIsError };
        foreach (var (name, value) in s_shared)
        {
            contents[name] = value;
        }

        var globals = ReadOnlyTables.Of(contents);
        (contents["KEYS"], contents["ARGV"], contents["_G"]) = (keys, arguments, globals);
        return globals;
    }

    private static int Missing(Invocation call) =>
        throw call.Error($"Script attempted to access nonexistent global variable '{call.Text(1)}'");
}
