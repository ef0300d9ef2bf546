using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>The library <c>string</c> of Lua 5.1.</summary>
internal static class StringLibrary
{
    public static LuaTable Create() =>
        new Library("string.")
            .With("byte", Bytes)
            .With("char", Characters)
            .With("find", PatternFunctions.Find)
            .With("format", StringFormat.Format)
            .With("gfind", PatternFunctions.MatchAll)
            .With("gmatch", PatternFunctions.MatchAll)
            .With("gsub", PatternFunctions.Substitute)
            .With("len", call => call.Return(call.Text(0).Length))
            .With("lower", call => Map(call, letter => char.IsAsciiLetterUpper(letter) ? (char)(letter + 32) : letter))
            .With("match", PatternFunctions.Match)
            .With("rep", Repeat)
            .With("reverse", Reverse)
            .With("sub", call => call.Return(Part(call.Text(0), call.Integer(1), call.Integer(2, -1)).ToString()))
            .With("upper", call => Map(call, letter => char.IsAsciiLetterLower(letter) ? (char)(letter - 32) : letter))
            .Without("dump")
            .Seal();

    /// <summary>A position from 1 on. One below 0 counts from the end.</summary>
    public static int Position(int position, string text) => position < 0 ? Math.Max(0, text.Length + position + 1) : position;

    private static ReadOnlySpan<char> Part(string text, int first, int last)
    {
        (first, last) = (Math.Max(1, Position(first, text)), Math.Min(text.Length, Position(last, text)));
        return first > last ? [] : text.AsSpan((first - 1)..last);
    }

    private static int Bytes(Invocation call)
    {
        var part = Part(call.Text(0), call.Integer(1, 1), call.Integer(2, call.Integer(1, 1)));
        if (part.Length == 1)
        {
            return call.Return((int)part[0]);
        }

        return part.Length < ScriptLimits.Values
            ? call.Return(Array.ConvertAll(part.ToArray(), letter => new LuaValue((int)letter)))
            : throw call.Error("stack overflow (string slice too long)");
    }

    private static int Characters(Invocation call)
    {
        var letters = new char[call.Count];
        for (var index = 0; index < letters.Length; index++)
        {
            call.Meter.Step(call[index].AsString()?.Length ?? 1);
            var code = call.Integer(index);
            letters[index] = code is >= 0 and <= 255 ? (char)code : throw call.BadArgument(index, "invalid value");
        }

        return call.Return(new string(letters));
    }

    private static int Map(Invocation call, Func<char, char> map) => Build(call, call.Text(0).Length, (result, text) =>
        {
            for (var index = 0; index < text.Length; index++)
            {
                result[index] = map(text[index]);
            }
        });

    private static int Reverse(Invocation call) => Build(call, call.Text(0).Length, (result, text) =>
        {
            text.CopyTo(result);
            result.Reverse();
        });

    private static int Repeat(Invocation call) =>
        Build(call, (long)call.Text(0).Length * Math.Max(0, call.Integer(1)), (result, text) =>
        {
            text.CopyTo(result);
            for (var filled = text.Length; filled < result.Length; filled *= 2)
            {
                result[..Math.Min(filled, result.Length - filled)].CopyTo(result[filled..]);
            }
        });

    /// <param name="fill">Gets the first argument.</param>
    private static int Build(Invocation call, long length, System.Buffers.SpanAction<char, string> fill)
    {
        call.Meter.ReserveText(length);
        return call.Return(string.Create((int)length, call.Text(0), fill));
    }
}
