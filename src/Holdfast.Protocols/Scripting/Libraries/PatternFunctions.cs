using System.Buffers;
using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>The functions of <c>string</c> that take a pattern.</summary>
internal static class PatternFunctions
{
    private static readonly SearchValues<char> s_special = SearchValues.Create("^$*+?.([%-");

    public static int Find(Invocation call)
    {
        var (text, pattern) = (call.Text(0), call.Text(1));
        if (call[3].ToBoolean() || !pattern.AsSpan().ContainsAny(s_special))
        {
            return FindPlain(call, text, pattern);
        }

        Pattern search = new(text, pattern, allowsAnchor: true);
        return search.Find(call, StartOf(call, text))
            ? call.Return([search.Start + 1, search.End, .. search.Captures(orWhole: false)])
            : call.Return(LuaValue.Nil);
    }

    public static int Match(Invocation call)
    {
        Pattern search = new(call.Text(0), call.Text(1), allowsAnchor: true);
        return search.Find(call, StartOf(call, call.Text(0))) ? call.Return(search.Captures()) : call.Return(LuaValue.Nil);
    }

    public static int MatchAll(Invocation call)
    {
        Pattern search = new(call.Text(0), call.Text(1), allowsAnchor: false);
        return call.Return(
            Invocation.Function("gmatch", next => search.Find(next, search.Next) ? next.Return(search.Captures()) : next.Return())
        );
    }

    public static int Substitute(Invocation call)
    {
        var text = call.Text(0);
        Pattern search = new(text, call.Text(1), allowsAnchor: true);
        if (call[2].Type is not (LuaValueType.String or LuaValueType.Number or LuaValueType.Table or LuaValueType.Function))
        {
            throw call.BadArgument(2, "string/function/table expected");
        }

        var most = Math.Min(call.Integer(3, int.MaxValue), search.IsAnchored ? 1 : int.MaxValue);
        TextBuilder result = new(call.Meter);
        var (count, copied) = (0, 0);
        for (; count < most && search.Find(call, search.Next); count++)
        {
            result.Add(text.AsSpan(copied..search.Start));
            AddReplacement(call, search, result);
            copied = search.End;
        }

        return call.Return(result.Add(text.AsSpan(copied)).Finish(), count);
    }

    private static int StartOf(Invocation call, string text) =>
        Math.Clamp(StringLibrary.Position(call.Integer(2, 1), text) - 1, 0, text.Length);

    /// <summary>Searches in windows, because one search of .NET can take the product of both lengths.</summary>
    private static int FindPlain(Invocation call, string text, string wanted)
    {
        var starts = Math.Max(1, (1 << 20) / (wanted.Length + 1));
        for (var start = StartOf(call, text); start <= text.Length - wanted.Length; start += starts)
        {
            var window = text.AsSpan(start, Math.Min(text.Length - start, starts + wanted.Length));
            if (window.IndexOf(wanted) is >= 0 and var found)
            {
                return call.Return(start + found + 1, start + found + wanted.Length);
            }

            call.Meter.Step(window.Length);
        }

        return call.Return(LuaValue.Nil);
    }

    private static void AddReplacement(Invocation call, Pattern search, TextBuilder result)
    {
        if (call[2].ToText() is { } template)
        {
            AddTemplate(template, search, result);
            return;
        }

        call.Meter.Check();
        var value =
            call[2].Type == LuaValueType.Function
                ? call.Run.Call(call[2], search.Captures())
                : call.Run.Call(Operators.Index, call[2], search.Capture(0));
        result.Add(
            value.ToBoolean()
                ? value.ToText() ?? throw call.Error($"invalid replacement value (a {value.TypeName()})")
                : search.Whole
        );
    }

    private static void AddTemplate(string template, Pattern search, TextBuilder result)
    {
        for (var index = 0; index < template.Length; index++)
        {
            if (template[index] != '%')
            {
                result.Add(template[index]);
                continue;
            }

            var letter = ++index < template.Length ? template[index] : '\0';
            _ = letter switch
            {
                '0' => result.Add(search.Whole),
                >= '1' and <= '9' => result.Add(search.Capture(letter - '1').ToText()),
                _ => result.Add(letter),
            };
        }
    }
}
