using System.Text;
using Holdfast.Values;
using Lua;

namespace Holdfast.Protocols.Scripting;

/// <summary>The conversions of Lua 5.1. In a string of Lua, a character is a byte.</summary>
internal static class LuaValues
{
    public static bool IsNil(this LuaValue value) => value.Type == LuaValueType.Nil;

    public static LuaTable? AsTable(this LuaValue value) => value.Type == LuaValueType.Table ? value.Read<LuaTable>() : null;

    /// <summary>Null for all but a string.</summary>
    public static string? AsString(this LuaValue value) => value.Type == LuaValueType.String ? value.Read<string>() : null;

    /// <summary>Null for all but a string or a number.</summary>
    public static string? ToText(this LuaValue value) =>
        value.Type == LuaValueType.Number ? Numbers.ToText(value.Read<double>()) : value.AsString();

    public static double? ToNumber(this LuaValue value)
    {
        if (value.AsString() is { } text)
        {
            return Numbers.Parse(text);
        }

        return value.Type == LuaValueType.Number ? value.Read<double>() : null;
    }

    public static string TypeName(this LuaValue value) =>
        value.Type == LuaValueType.LightUserData ? "userdata" : value.TypeToString();

    /// <summary>A field of the value's metatable, or nil.</summary>
    public static LuaValue Metamethod(this LuaValue value, string name) => value.AsTable()?.Metatable?[name] ?? LuaValue.Nil;

    public static LuaTable TableWith(string field, LuaValue value) => new(0, 1) { [field] = value };

    public static string Decode(ReadOnlySpan<byte> bytes, ScriptMeter meter)
    {
        meter.ReserveText(bytes.Length);
        return Encoding.Latin1.GetString(bytes);
    }

    public static byte[] Encode(string text, ScriptMeter meter)
    {
        meter.Reserve(text.Length);
        return Encoding.Latin1.GetBytes(text);
    }

    /// <summary>Returns null if a key is no whole number from 1 on.</summary>
    public static (int Count, int Highest)? CountIndexes(this LuaTable table, ScriptMeter meter)
    {
        var (count, highest) = (0, 0);
        meter.Step(table.GetArraySpan().Length + table.HashMapCount + 1);
        foreach (var (key, _) in table)
        {
            if (key.Type != LuaValueType.Number || key.Read<double>() is not (>= 1 and var index) || !double.IsInteger(index))
            {
                return null;
            }

            (count, highest) = (count + 1, Math.Max(highest, (int)index));
        }

        return (count, highest);
    }

    /// <summary>The operator <c>#</c>: an index with a value, whose next has none. The library's own takes linear time.</summary>
    public static int Length(this LuaTable table)
    {
        var (present, absent) = (0, table.GetArraySpan().Length);
        if (absent == 0 || !table[absent].IsNil())
        {
            (present, absent) = (absent, absent + 1);
            while (absent < int.MaxValue / 2 && !table[absent].IsNil())
            {
                (present, absent) = (absent, absent * 2);
            }
        }

        while (absent - present > 1)
        {
            var middle = present + ((absent - present) / 2);
            (present, absent) = table[middle].IsNil() ? (present, middle) : (middle, absent);
        }

        return present;
    }
}
