using Holdfast.Values;
using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary><c>cmsgpack.pack</c>.</summary>
internal sealed class MessagePackEncoder(ScriptMeter meter)
{
    /// <summary>A deeper table becomes nil, as in Redis.</summary>
    private const int MostDepth = 16;

    private readonly TextBuilder _bytes = new(meter);

    public static int Pack(Invocation call)
    {
        MessagePackEncoder encoder = new(call.Meter);
        foreach (var value in call.Count > 0 ? call.From(0) : throw call.BadArgument(-1, "MessagePack pack needs input."))
        {
            encoder.Add(value, 0);
        }

        return call.Return(encoder._bytes.Finish());
    }

    private void Add(LuaValue value, int depth)
    {
        switch (value.Type)
        {
            case LuaValueType.Boolean:
                AddHead(value.ToBoolean() ? 0xc3 : 0xc2);
                break;
            case LuaValueType.Number:
                AddNumber(value.Read<double>());
                break;
            case LuaValueType.String:
                AddString(value.Read<string>());
                break;
            case LuaValueType.Table when depth < MostDepth:
                AddTable(value.Read<LuaTable>(), depth + 1);
                break;
            default:
                AddHead(0xc0);
                break;
        }
    }

    private void AddNumber(double number)
    {
        var whole = Numbers.Truncate(number);
        var (marker, size) = whole switch
        {
            _ when whole != number => (float)number == number ? (0xca, 4) : (0xcb, 8),
            >= -32 and <= sbyte.MaxValue => ((byte)whole, 0),
            > uint.MaxValue => (0xcf, 8),
            > ushort.MaxValue => (0xce, 4),
            > byte.MaxValue => (0xcd, 2),
            > 0 => (0xcc, 1),
            >= sbyte.MinValue => (0xd0, 1),
            >= short.MinValue => (0xd1, 2),
            >= int.MinValue => (0xd2, 4),
            _ => (0xd3, 8),
        };
        var fraction = size == 4 ? BitConverter.SingleToInt32Bits((float)number) : BitConverter.DoubleToInt64Bits(number);
        AddHead(marker, whole == number ? whole : fraction, size);
    }

    private void AddString(string text)
    {
        var (marker, size) = text.Length switch
        {
            < 32 => (0xa0 + text.Length, 0),
            <= byte.MaxValue => (0xd9, 1),
            <= ushort.MaxValue => (0xda, 2),
            _ => (0xdb, 4),
        };
        AddHead(marker, text.Length, size);
        _bytes.Add(text);
    }

    private void AddTable(LuaTable table, int depth)
    {
        if (table.CountIndexes(meter) is var (count, highest) && count == highest)
        {
            AddCount(count, 0x90, 0xdc);
            for (var index = 1; index <= count; index++)
            {
                Add(table[index], depth);
            }

            return;
        }

        AddCount(table.Count(), 0x80, 0xde);
        foreach (var (key, value) in table)
        {
            Add(key, depth);
            Add(value, depth);
        }
    }

    private void AddCount(int count, int shortMarker, int longMarker)
    {
        var (marker, size) = count switch
        {
            < 16 => (shortMarker + count, 0),
            <= ushort.MaxValue => (longMarker, 2),
            _ => (longMarker + 1, 4),
        };
        AddHead(marker, count, size);
    }

    private void AddHead(int marker, long number = 0, int size = 0) =>
        BinaryNumbers.Add(_bytes.Add((char)marker), (ulong)number, size, isBigEndian: true);
}
