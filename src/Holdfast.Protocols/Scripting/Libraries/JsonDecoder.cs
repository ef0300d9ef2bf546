using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Values;
using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary><c>cjson.decode</c>.</summary>
internal sealed class JsonDecoder(Invocation call, string json)
{
    private static readonly SearchValues<char> s_wordEnds = SearchValues.Create(" \t\r\n{}[]:,\"");

    private int _start;
    private int _next;
    private Token _token = Token.End;
    private LuaValue _value;

    /// <summary>The names are those in the errors of cjson.</summary>
    private sealed record Token(string Name)
    {
        public static readonly Token ObjectStart = new("T_OBJ_BEGIN");
        public static readonly Token ObjectEnd = new("T_OBJ_END");
        public static readonly Token ArrayStart = new("T_ARR_BEGIN");
        public static readonly Token ArrayEnd = new("T_ARR_END");
        public static readonly Token Colon = new("T_COLON");
        public static readonly Token Comma = new("T_COMMA");
        public static readonly Token End = new("T_END");
        public static readonly Token String = new("T_STRING") { IsValue = true };
        public static readonly Token Number = new("T_NUMBER") { IsValue = true };
        public static readonly Token Boolean = new("T_BOOLEAN") { IsValue = true };
        public static readonly Token Null = new("T_NULL") { IsValue = true };

        public bool IsValue { get; private init; }
    }

    public LuaValue Decode()
    {
        Advance();
        var value = ReadValue(1);
        Expect(Token.End, "the end");
        return value;
    }

    private LuaValue ReadValue(int depth)
    {
        if (_token != Token.ObjectStart && _token != Token.ArrayStart)
        {
            var value = _token.IsValue ? _value : throw Unexpected("value");
            Advance();
            return value;
        }

        return depth <= JsonLibrary.MostDepth
            ? ReadTable(_token == Token.ObjectStart, depth)
            : throw call.Error($"Found too many nested data structures ({depth}) at character {_next}");
    }

    private LuaTable ReadTable(bool isObject, int depth)
    {
        LuaTable table = new(0, 0);
        var end = isObject ? Token.ObjectEnd : Token.ArrayEnd;
        Advance();
        for (var index = 1; _token != end; index++)
        {
            if (index > 1)
            {
                Expect(Token.Comma, isObject ? "comma or object end" : "comma or array end");
            }

            var key = isObject ? _value : index;
            if (isObject)
            {
                Expect(Token.String, "object key string");
                Expect(Token.Colon, "colon");
            }

            table[key] = ReadValue(depth + 1);
        }

        Advance();
        return table;
    }

    private void Expect(Token token, string description)
    {
        if (_token != token)
        {
            throw Unexpected(description);
        }

        Advance();
    }

    private ScriptError Unexpected(string expected) =>
        call.Error($"Expected {expected} but found {_token.Name} at character {_start + 1}");

    private void Advance()
    {
        call.Meter.Step(16);
        var rest = json.AsSpan(_next).TrimStart(" \t\r\n");
        _start = json.Length - rest.Length;
        _next = Math.Min(json.Length, _start + 1);
        _token = rest switch
        {
            [] => Token.End,
            ['{', ..] => Token.ObjectStart,
            ['}', ..] => Token.ObjectEnd,
            ['[', ..] => Token.ArrayStart,
            [']', ..] => Token.ArrayEnd,
            [':', ..] => Token.Colon,
            [',', ..] => Token.Comma,
            ['"', ..] => ReadString(),
            _ => ReadWord(rest),
        };
    }

    private Token ReadWord(ReadOnlySpan<char> rest)
    {
        var word = rest.IndexOfAny(s_wordEnds) is >= 0 and var end ? rest[..end] : rest;
        _next = _start + word.Length;
        (var token, _value) = word switch
        {
            "true" or "false" => (Token.Boolean, word is "true"),
            "null" => (Token.Null, JsonLibrary.Null),
            _ when Numbers.Parse(word) is { } number => (Token.Number, number),
            _ => (new Token(word[0] == '-' ? "invalid number" : "invalid token"), LuaValue.Nil),
        };
        return token;
    }

    private Token ReadString()
    {
        TextBuilder text = new(call.Meter);
        while (json.AsSpan(_next).IndexOfAny('"', '\\') is >= 0 and var length)
        {
            text.Add(json.AsSpan(_next, length));
            _next += length;
            if (json[_next] == '"')
            {
                _next++;
                _value = text.Finish();
                return Token.String;
            }

            if (json.AsSpan(_next) is [_, var name, ..] && "\"\\/bfnrt".IndexOf(name) is >= 0 and var known)
            {
                text.Add("\"\\/\b\f\n\r\t"[known]);
                _next += 2;
            }
            else if (!TryAddCodePoint(text))
            {
                _start = _next;
                return new(json.AsSpan(_next) is [_, 'u', ..] ? "invalid unicode escape code" : "invalid escape code");
            }
        }

        _start = _next = json.Length;
        return new("unexpected end of string");
    }

    private bool TryAddCodePoint(TextBuilder text)
    {
        if (
            UnitAt(_next) is not { } unit
            || !(Rune.TryCreate(unit, out var rune) || Rune.TryCreate(unit, UnitAt(_next + 6) ?? '\0', out rune))
        )
        {
            return false;
        }

        _next += 6 * rune.Utf16SequenceLength;
        Span<byte> bytes = stackalloc byte[4];
        foreach (var part in bytes[..rune.EncodeToUtf8(bytes)])
        {
            text.Add((char)part);
        }

        return true;
    }

    private char? UnitAt(int at) =>
        json.AsSpan(at) is ['\\', 'u', _, _, _, _, ..]
        && ushort.TryParse(json.AsSpan(at + 2, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var unit)
            ? (char)unit
            : null;
}
