using System.Runtime.CompilerServices;
using Holdfast.Values;
using Lua;
using Lua.Runtime;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>The global functions of Lua 5.1.</summary>
internal static class BaseLibrary
{
    private static readonly LuaFunction s_next = Invocation.Function("next", Next);
    private static readonly LuaFunction s_nextIndex = Invocation.Function("ipairs", NextIndex);

    public static Library Create() =>
        new Library("")
            .With("_VERSION", "Lua 5.1")
            .With("assert", Assert)
            .With("collectgarbage", call => call.Return(call[0] == "count" ? call.Meter.AllocatedBytes / 1024.0 : 0))
            .With("error", Error)
            .With("gcinfo", call => call.Return(call.Meter.AllocatedBytes / 1024))
            .With("getmetatable", call => call.Return(MetatableOf(call)))
            .With("ipairs", call => Iterate(call, s_nextIndex, 0))
            .With("loadstring", LoadString)
            .With("next", s_next)
            .With("pairs", call => Iterate(call, s_next, LuaValue.Nil))
            .With("pcall", ProtectedCall)
            .With("rawequal", call => call.Return(call.Any(0) == call.Any(1)))
            .With("rawget", call => call.Return(call.Table(0).TryGetValue(call.Any(1), out var value) ? value : LuaValue.Nil))
            .With("rawset", RawSet)
            .With("select", Select)
            .With("setmetatable", SetMetatable)
            .With("tonumber", ToNumber)
            .With("tostring", ToText)
            .With("type", call => call.Return(call.Any(0).TypeName()))
            .With("unpack", Unpack)
            .With("xpcall", HandledCall)
            .Without("getfenv", "setfenv", "load", "newproxy");

    private static int Assert(Invocation call) =>
        call.Any(0).ToBoolean()
            ? call.Return(call.From(0))
            : throw call.Error(call[1].IsNil() ? "assertion failed!" : call.Text(1));

    private static int Error(Invocation call) =>
        throw (
            call[0].ToText() is { } text && call.Integer(1, 1) > 0 ? call.Error(text, call.Integer(1, 1)) : call.Raise(call[0])
        );

    private static LuaValue MetatableOf(Invocation call)
    {
        if (call.Any(0).Type == LuaValueType.String)
        {
            return ReadOnlyTables.Of(Globals.StringMetatable);
        }

        if (call[0].AsTable() is not { Metatable: { } metatable } table)
        {
            return LuaValue.Nil;
        }

        if (ReadOnlyTables.IsReadOnly(table))
        {
            return table == call.Run.Globals ? ReadOnlyTables.Of(new()) : LuaValue.Nil;
        }

        return metatable.TryGetValue("__metatable", out var substitute) ? substitute : metatable;
    }

    private static int SetMetatable(Invocation call)
    {
        var table = call.WritableTable(0);
        if (call.Count < 2 || call[1].Type is not (LuaValueType.Nil or LuaValueType.Table))
        {
            throw call.BadArgument(1, "nil or table expected");
        }

        table.Metatable = call[0].Metamethod("__metatable").IsNil()
            ? call[1].AsTable()
            : throw call.Error("cannot change a protected metatable");
        return call.Return(table);
    }

    private static int RawSet(Invocation call)
    {
        var table = call.WritableTable(0);
        table[call.Any(1).IsNil() ? throw call.Raise("table index is nil") : call[1]] = call.Any(2);
        return call.Return(table);
    }

    private static int Iterate(Invocation call, LuaFunction next, LuaValue start) =>
        call[0].Type == LuaValueType.Table ? call.Return(next, call[0], start) : throw call.WrongType(0, "table");

    private static int Next(Invocation call) =>
        call.Table(0).TryGetNext(call[1], out var pair) ? call.Return(pair.Key, pair.Value) : call.Return(LuaValue.Nil);

    private static int NextIndex(Invocation call)
    {
        var index = call.Number(1) + 1;
        return call.Table(0).TryGetValue(index, out var value) ? call.Return(index, value) : call.Return();
    }

    private static int LoadString(Invocation call)
    {
        call.Meter.Check();
        try
        {
            return call.Return(
                new LuaClosure(call.Run.State, ScriptCompiler.Compile(call.Text(0), "[string]", call.Meter), call.Run.Globals)
            );
        }
        catch (ScriptError error) when (call[0].ToText() is not null)
        {
            return call.Return(LuaValue.Nil, error.Value);
        }
    }

    /// <summary>As in Redis 7, the error of a command arrives as its text.</summary>
    private static int ProtectedCall(Invocation call)
    {
        if (call.Run.Protect(call.Any(0), call.From(1), out var results) is not { } error)
        {
            return call.Return([true, .. results]);
        }

        return call.Return(false, error.Value.AsTable()?["err"] is { } text && text.ToText() is not null ? text : error.Value);
    }

    private static int HandledCall(Invocation call)
    {
        var handler = call.Any(1);
        if (call.Run.Protect(call[0], [], out var results) is not { } error)
        {
            return call.Return([true, .. results]);
        }

        var isHandled = call.Run.Protect(handler, [error.Value], out results) is null;
        return call.Return(false, isHandled ? results.FirstOrDefault() : "error in error handling");
    }

    private static int Select(Invocation call)
    {
        if (call[0] == "#")
        {
            return call.Return(call.Count - 1);
        }

        var index = call.Integer(0) < 0 ? call.Count + call.Integer(0) : call.Integer(0);
        return index < 1 ? throw call.BadArgument(0, "index out of range") : call.Return(call.From(index));
    }

    private static int ToNumber(Invocation call) =>
        call.Integer(1, 10) switch
        {
            10 => call.ReturnOrNil(call.Any(0).ToNumber()),
            >= 2 and <= 36 and var radix => call.ReturnOrNil(Numbers.Parse(call.Text(0), radix)),
            _ => throw call.BadArgument(1, "base out of range"),
        };

    private static int ToText(Invocation call)
    {
        var value = call.Any(0);
        if (value.Metamethod("__tostring") is { Type: not LuaValueType.Nil } method)
        {
            return call.Return(call.Run.Call(method, value));
        }

        return call.Return(
            value.Type switch
            {
                LuaValueType.Nil => "nil",
                LuaValueType.Boolean => value.ToBoolean() ? "true" : "false",
                LuaValueType.LightUserData => "userdata: (nil)",
                _ => value.ToText() ?? $"{value.TypeName()}: 0x{RuntimeHelpers.GetHashCode(value.Read<object>()):x8}",
            }
        );
    }

    private static int Unpack(Invocation call)
    {
        var table = call.Table(0);
        long first = call.Integer(1, 1);
        var count = Math.Max(0, call.Integer(2, table.Length()) - first + 1);
        var values = count < ScriptLimits.Values ? new LuaValue[count] : throw call.Error("too many results to unpack");
        for (var index = 0; index < count; index++)
        {
            values[index] = table[first + index];
        }

        return call.Return(values);
    }
}
