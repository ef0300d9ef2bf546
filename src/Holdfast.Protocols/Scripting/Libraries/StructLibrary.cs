using Holdfast.Values;
using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>The library <c>struct</c>, with the sizes and the byte order of C on x86-64.</summary>
internal static class StructLibrary
{
    public static LuaTable Create() => new Library("struct.").With("pack", Pack).With("unpack", Unpack).With("size", Size).Seal();

    private static int Pack(Invocation call)
    {
        TextBuilder bytes = new(call.Meter);
        var argument = 1;
        foreach (var field in FieldsOf(call))
        {
            bytes.Add(new string('\0', field.PaddingAt(bytes.Length)));
            call.Meter.Step(call[argument].AsString()?.Length ?? 1);
            switch (field.Letter)
            {
                case 'x':
                    bytes.Add('\0');
                    continue;
                case 's':
                    bytes.Add(call.Text(argument)).Add('\0');
                    break;
                case 'c':
                    var text = call.Text(argument).AsSpan();
                    text = text.Length < field.Size ? throw call.BadArgument(argument + 1, "string too short") : text;
                    bytes.Add(field.Size == 0 ? text : text[..field.Size]);
                    break;
                default:
                    BinaryNumbers.Add(bytes, BitsOf(call.Number(argument), field.Letter), field.Size, field.IsBigEndian);
                    break;
            }

            argument++;
        }

        return call.Return(bytes.Finish());
    }

    private static ulong BitsOf(double number, char letter) =>
        letter switch
        {
            'f' => BitConverter.SingleToUInt32Bits((float)number),
            'd' => BitConverter.DoubleToUInt64Bits(number),
            _ => number < 0 ? (ulong)Numbers.Truncate(number) : (ulong)number,
        };

    private static int Unpack(Invocation call)
    {
        var bytes = call.Text(1);
        var at = call.Integer(2, 1) >= 1 ? call.Integer(2, 1) - 1L : throw call.BadArgument(2, "offset must be 1 or greater");
        List<LuaValue> values = [];
        foreach (var field in FieldsOf(call))
        {
            at += field.PaddingAt(at);
            var size = at > bytes.Length ? 0 : SizeOf(call, field, bytes.AsSpan((int)at), values);
            var part =
                at + size <= bytes.Length ? bytes.AsSpan((int)at, size) : throw call.BadArgument(1, "data string too short");
            at += size;
            call.Meter.Step(size);
            if (field.Letter != 'x')
            {
                values.Add(values.Count < ScriptLimits.Values ? ValueOf(field, part) : throw call.Error("too many results"));
            }
        }

        return call.Return([.. values, at + 1]);
    }

    private static int SizeOf(Invocation call, Field field, ReadOnlySpan<char> rest, List<LuaValue> values)
    {
        if (field.Letter == 's')
        {
            return rest.Contains('\0') ? rest.IndexOf('\0') + 1 : throw call.Error("unfinished string in data");
        }

        if (field is not { Letter: 'c', Size: 0 })
        {
            return field.Size;
        }

        var size = values.LastOrDefault().ToNumber() ?? throw call.Error("format 'c0' needs a previous size");
        values.RemoveAt(values.Count - 1);
        return size >= 0 ? (int)size : int.MaxValue;
    }

    private static LuaValue ValueOf(Field field, ReadOnlySpan<char> bytes) =>
        field.Letter switch
        {
            'c' => bytes.ToString(),
            's' => bytes[..^1].ToString(),
            'f' or 'd' => BinaryNumbers.ReadFloat(bytes, field.IsBigEndian),
            _ => new LuaValue(BinaryNumbers.ReadWhole(bytes, field.IsBigEndian, hasSign: char.IsAsciiLetterLower(field.Letter))),
        };

    private static int Size(Invocation call)
    {
        long size = 0;
        foreach (var field in FieldsOf(call))
        {
            size += field is { Letter: 's' } or { Letter: 'c', Size: 0 }
                ? throw call.BadArgument(0, $"option '{(field.Letter == 's' ? "s" : "c0")}' has no fixed size")
                : field.PaddingAt(size) + (long)field.Size;
        }

        return call.Return(size);
    }

    private static IEnumerable<Field> FieldsOf(Invocation call)
    {
        var format = call.Text(0);
        var (isBigEndian, alignment) = (false, 1);
        for (var next = 0; next < format.Length; )
        {
            call.Meter.Step();
            var letter = format[next++];
            var number = letter is 'c' or 'i' or 'I' or '!' ? ReadNumber(call, format, ref next) : null;
            switch (letter)
            {
                case ' ':
                    break;
                case '<' or '>':
                    isBigEndian = letter == '>';
                    break;
                case '!':
                    alignment = int.IsPow2(number ?? 8)
                        ? number ?? 8
                        : throw call.Error($"alignment {number} is not a power of 2");
                    break;
                default:
                    yield return new(letter, SizeOf(call, letter, number), isBigEndian, alignment);
                    break;
            }
        }
    }

    private static int? ReadNumber(Invocation call, string format, ref int next)
    {
        var digits = format.AsSpan(next)[..^format.AsSpan(next).TrimStart("0123456789").Length];
        next += digits.Length;
        var number = Numbers.Parse(digits, 10);
        return number > int.MaxValue ? throw call.Error("integral size overflow") : (int?)number;
    }

    private static int SizeOf(Invocation call, char letter, int? number) =>
        letter switch
        {
            's' or 'b' or 'B' or 'x' => 1,
            'h' or 'H' => 2,
            'f' => 4,
            'l' or 'L' or 'T' or 'd' => 8,
            'c' => number ?? 1,
            'i' or 'I' when number > 32 => throw call.Error($"integral size {number} is larger than limit of 32"),
            'i' or 'I' => number ?? 4,
            _ => throw call.BadArgument(0, $"invalid format option '{letter}'"),
        };

    private readonly record struct Field(char Letter, int Size, bool IsBigEndian, int Alignment)
    {
        public int PaddingAt(long offset) => Letter == 'c' || Size == 0 ? 0 : (int)(-offset & (Math.Min(Size, Alignment) - 1));
    }
}
