using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary><c>cmsgpack.unpack</c> and its forms that start at an offset.</summary>
internal sealed class MessagePackDecoder(Invocation call, string bytes, int offset)
{
    private int _next = offset;

    public static int Unpack(Invocation call) => call.Return(new MessagePackDecoder(call, call.Text(0), 0).Read(int.MaxValue));

    public static int UnpackOne(Invocation call) => UnpackFrom(call, call.Integer(1, 0), 1);

    public static int UnpackSome(Invocation call) => UnpackFrom(call, call.Integer(2, 0), call.Integer(1));

    /// <summary>The first result is the next offset, or -1 at the end.</summary>
    private static int UnpackFrom(Invocation call, int offset, int most)
    {
        var bytes = call.Text(0);
        if (offset < 0 || most < 0 || offset > bytes.Length)
        {
            throw call.Error($"Invalid request to unpack with offset of {offset} and limit of {most}.");
        }

        MessagePackDecoder decoder = new(call, bytes, offset);
        var values = decoder.Read(most);
        return call.Return([decoder._next == bytes.Length ? -1 : decoder._next, .. values]);
    }

    private LuaValue[] Read(int most)
    {
        List<LuaValue> values = [];
        while (_next < bytes.Length && values.Count < most)
        {
            values.Add(values.Count < ScriptLimits.Values ? ReadValue(0) : throw call.Error("too many return values at once"));
        }

        return [.. values];
    }

    private LuaValue ReadValue(int depth)
    {
        int marker = Take(1)[0];
        return marker switch
        {
            < 0x80 or >= 0xe0 => (sbyte)marker,
            < 0x90 => ReadTable(marker - 0x80, isMap: true, depth),
            < 0xa0 => ReadTable(marker - 0x90, isMap: false, depth),
            < 0xc0 => Take(marker - 0xa0).ToString(),
            0xc0 => LuaValue.Nil,
            0xc2 or 0xc3 => marker == 0xc3,
            0xca or 0xcb => BinaryNumbers.ReadFloat(Take(4 << (marker - 0xca)), isBigEndian: true),
            >= 0xcc and <= 0xcf => ReadWhole(1 << (marker - 0xcc)),
            >= 0xd0 and <= 0xd3 => ReadWhole(1 << (marker - 0xd0), hasSign: true),
            >= 0xd9 and <= 0xdb => Take((int)ReadWhole(1 << (marker - 0xd9))).ToString(),
            >= 0xdc and <= 0xdf => ReadTable((int)ReadWhole(2 << (marker & 1)), isMap: marker >= 0xde, depth),
            _ => throw call.Error("Bad data format in input."),
        };
    }

    private double ReadWhole(int size, bool hasSign = false) => BinaryNumbers.ReadWhole(Take(size), isBigEndian: true, hasSign);

    private LuaTable ReadTable(int count, bool isMap, int depth)
    {
        LuaTable table = depth < ScriptLimits.Depth ? new(0, 0) : throw ScriptLimits.TooDeep();
        for (var index = 0; index < count; index++)
        {
            var key = isMap ? ReadValue(depth + 1) : index + 1;
            table[key.IsNil() ? throw call.Raise("table index is nil") : key] = ReadValue(depth + 1);
        }

        return table;
    }

    private ReadOnlySpan<char> Take(int count)
    {
        var taken = count <= bytes.Length - _next ? bytes.AsSpan(_next, count) : throw call.Error("Missing bytes in input.");
        call.Meter.Step(count);
        _next += count;
        return taken;
    }
}
