using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary><c>cjson.encode</c>.</summary>
internal sealed class JsonEncoder(Invocation call)
{
    private readonly TextBuilder _json = new(call.Meter);

    public string Encode(LuaValue value)
    {
        Add(value, 1);
        return _json.Finish();
    }

    private void Add(LuaValue value, int depth)
    {
        switch (value.Type)
        {
            case LuaValueType.Nil or LuaValueType.LightUserData:
                _json.Add("null");
                break;
            case LuaValueType.Boolean:
                _json.Add(value.ToBoolean() ? "true" : "false");
                break;
            case LuaValueType.Number:
                _json.Add(double.IsFinite(value.Read<double>()) ? value.ToText() : throw Cannot(value, "must not be NaN or Inf"));
                break;
            case LuaValueType.String:
                AddString(value.Read<string>());
                break;
            case LuaValueType.Table when depth > JsonLibrary.MostDepth:
                throw call.Error($"Cannot serialise, excessive nesting ({depth})");
            case LuaValueType.Table:
                AddTable(value.Read<LuaTable>(), depth);
                break;
            default:
                throw Cannot(value, "type not supported");
        }
    }

    private void AddTable(LuaTable table, int depth)
    {
        var length = LengthAsArray(table);
        if (length > 0)
        {
            for (var index = 1; index <= length; index++)
            {
                _json.Add(index == 1 ? '[' : ',');
                Add(table[index], depth + 1);
            }

            _json.Add(']');
            return;
        }

        var separator = "";
        _json.Add('{');
        foreach (var (key, value) in table)
        {
            _json.Add(separator);
            AddString(key.ToText() ?? throw Cannot(key, "table key must be a number or string"));
            _json.Add(':');
            Add(value, depth + 1);
            separator = ",";
        }

        _json.Add('}');
    }

    /// <summary>0 for a table that is an object.</summary>
    private int LengthAsArray(LuaTable table)
    {
        var (count, highest) = table.CountIndexes(call.Meter) ?? default;
        return highest > 10 && highest > 2L * count ? throw Cannot(table, "excessively sparse array") : highest;
    }

    private void AddString(string text)
    {
        _json.Add('"');
        foreach (var letter in text)
        {
            _ = letter switch
            {
                '"' or '\\' or '/' => _json.Add('\\').Add(letter),
                '\b' => _json.Add("\\b"),
                '\f' => _json.Add("\\f"),
                '\n' => _json.Add("\\n"),
                '\r' => _json.Add("\\r"),
                '\t' => _json.Add("\\t"),
                < ' ' or '\x7f' => _json.Add($"\\u{(int)letter:x4}"),
                _ => _json.Add(letter),
            };
        }

        _json.Add('"');
    }

    private ScriptError Cannot(LuaValue value, string reason) => call.Error($"Cannot serialise {value.TypeName()}: {reason}");
}
