using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>Searches a text for a pattern of Lua 5.1. Every step counts on the meter, because backtracking can take years.</summary>
internal sealed class Pattern(string text, string pattern, bool allowsAnchor)
{
    private const int NoMatch = -1;
    private const int Open = -1;
    private const int PositionOnly = -2;
    private const int MostCaptures = 32;

    private readonly List<(int Start, int Length)> _captures = [];
    private Invocation _call;

    public bool IsAnchored { get; } = allowsAnchor && pattern.StartsWith('^');

    public int Start { get; private set; }

    public int End { get; private set; }

    /// <summary>Where the search for a further match starts.</summary>
    public int Next { get; private set; }

    public ReadOnlySpan<char> Whole => text.AsSpan(Start..End);

    public bool Find(Invocation call, int from)
    {
        _call = call;
        for (Start = from; Start <= (IsAnchored ? from : text.Length); Start++)
        {
            _captures.Clear();
            End = Match(Start, IsAnchored ? 1 : 0, 0);
            if (End != NoMatch)
            {
                Next = Math.Max(End, Start + 1);
                return true;
            }
        }

        return false;
    }

    public LuaValue[] Captures(bool orWhole = true)
    {
        var values = new LuaValue[Math.Max(_captures.Count, orWhole ? 1 : 0)];
        for (var index = 0; index < values.Length; index++)
        {
            values[index] = Capture(index);
        }

        return values;
    }

    public LuaValue Capture(int index)
    {
        if (index >= _captures.Count)
        {
            return index == 0 ? Whole.ToString() : throw _call.Error("invalid capture index");
        }

        var (start, length) = _captures[index];
        _call.Meter.ReserveText(length);
        return length switch
        {
            Open => throw _call.Error("unfinished capture"),
            PositionOnly => new LuaValue(start + 1),
            _ => text.Substring(start, length),
        };
    }

    private static bool IsInClass(char letter, char name)
    {
        bool? isIn = (char.IsAsciiLetter(name) ? (char)(name | 0x20) : name) switch
        {
            'a' => char.IsAsciiLetter(letter),
            'c' => letter is < ' ' or '\x7f',
            'd' => char.IsAsciiDigit(letter),
            'l' => char.IsAsciiLetterLower(letter),
            'p' => letter is > ' ' and < '\x7f' && !char.IsAsciiLetterOrDigit(letter),
            's' => letter is ' ' or (>= '\t' and <= '\r'),
            'u' => char.IsAsciiLetterUpper(letter),
            'w' => char.IsAsciiLetterOrDigit(letter),
            'x' => char.IsAsciiHexDigit(letter),
            'z' => letter == '\0',
            _ => null,
        };
        return isIn is null ? letter == name : isIn != char.IsAsciiLetterUpper(name);
    }

    private char PatternAt(int item) => item < pattern.Length ? pattern[item] : '\0';

    /// <summary>Returns the end of the match of the pattern from an item on.</summary>
    private int Match(int at, int item, int depth)
    {
        if (depth > ScriptLimits.Depth)
        {
            throw ScriptLimits.TooDeep();
        }

        while (at != NoMatch && item < pattern.Length)
        {
            _call.Meter.Step();
            switch (pattern[item], PatternAt(item + 1))
            {
                case ('(', ')'):
                    return OpenCapture(at, item + 2, PositionOnly, depth);
                case ('(', _):
                    return OpenCapture(at, item + 1, Open, depth);
                case (')', _):
                    return CloseCapture(at, item + 1, depth);
                case ('$', _) when item + 1 == pattern.Length:
                    return at == text.Length ? at : NoMatch;
                case ('%', 'b'):
                    (at, item) = (MatchBalanced(at, item + 2), item + 4);
                    continue;
                case ('%', 'f'):
                    (at, item) = (MatchFrontier(at, item + 2), EndOfItem(item + 2));
                    continue;
                case ('%', >= '0' and <= '9'):
                    (at, item) = (MatchCapture(at, pattern[item + 1] - '1'), item + 2);
                    continue;
            }

            var end = EndOfItem(item);
            if (PatternAt(end) is '?' or '*' or '+' or '-')
            {
                return pattern[end] == '-' ? MatchFewest(at, item, end, depth) : MatchMost(at, item, end, depth);
            }

            (at, item) = (IsAt(at, item, end) ? at + 1 : NoMatch, end);
        }

        return at;
    }

    private int MatchMost(int at, int item, int end, int depth)
    {
        var (least, most) = (pattern[end] == '+' ? 1 : 0, pattern[end] == '?' ? 1 : int.MaxValue);
        var count = 0;
        while (count < most && IsAt(at + count, item, end))
        {
            count++;
        }

        var found = NoMatch;
        for (; count >= least && found == NoMatch; count--)
        {
            found = Match(at + count, end + 1, depth + 1);
        }

        return found;
    }

    private int MatchFewest(int at, int item, int end, int depth)
    {
        var found = Match(at, end + 1, depth + 1);
        while (found == NoMatch && IsAt(at++, item, end))
        {
            found = Match(at, end + 1, depth + 1);
        }

        return found;
    }

    private int OpenCapture(int at, int next, int kind, int depth)
    {
        _captures.Add(_captures.Count < MostCaptures ? (at, kind) : throw _call.Error("too many captures"));
        var found = Match(at, next, depth + 1);
        if (found == NoMatch)
        {
            _captures.RemoveAt(_captures.Count - 1);
        }

        return found;
    }

    private int CloseCapture(int at, int next, int depth)
    {
        var index = _captures.FindLastIndex(capture => capture.Length == Open);
        var open = index >= 0 ? _captures[index] : throw _call.Error("invalid pattern capture");
        _captures[index] = (open.Start, at - open.Start);
        var found = Match(at, next, depth + 1);
        if (found == NoMatch)
        {
            _captures[index] = open;
        }

        return found;
    }

    private int MatchCapture(int at, int index)
    {
        if (index < 0 || index >= _captures.Count || _captures[index].Length == Open)
        {
            throw _call.Error("invalid capture index");
        }

        var (start, length) = _captures[index];
        _call.Meter.Step(Math.Max(0, length));
        return length >= 0 && text.AsSpan(at).StartsWith(text.AsSpan(start, length)) ? at + length : NoMatch;
    }

    private int MatchBalanced(int at, int pair)
    {
        if (pair + 1 >= pattern.Length)
        {
            throw _call.Error("unbalanced pattern");
        }

        var open = at < text.Length && text[at] == pattern[pair] ? 1 : 0;
        while (open > 0 && ++at < text.Length)
        {
            _call.Meter.Step();
            if (text[at] != pattern[pair + 1])
            {
                open += text[at] == pattern[pair] ? 1 : 0;
            }
            else if (--open == 0)
            {
                return at + 1;
            }
        }

        return NoMatch;
    }

    private int MatchFrontier(int at, int set)
    {
        var end = PatternAt(set) == '[' ? EndOfItem(set) : throw _call.Error("missing '[' after '%f' in pattern");
        var (before, after) = (at == 0 ? '\0' : text[at - 1], at == text.Length ? '\0' : text[at]);
        return !IsInSet(before, set, end) && IsInSet(after, set, end) ? at : NoMatch;
    }

    /// <summary>The end of the letter, class or set that starts here.</summary>
    private int EndOfItem(int item)
    {
        if (pattern[item] == '%')
        {
            return item + 1 < pattern.Length ? item + 2 : throw _call.Error("malformed pattern (ends with '%')");
        }

        if (pattern[item] != '[')
        {
            return item + 1;
        }

        var end = item + (PatternAt(item + 1) == '^' ? 2 : 1);
        do
        {
            _call.Meter.Step();
            end += end < pattern.Length ? 1 : throw _call.Error("malformed pattern (missing ']')");
            end += pattern[end - 1] == '%' ? 1 : 0;
        } while (PatternAt(end) != ']');

        return end + 1;
    }

    private bool IsAt(int at, int item, int end)
    {
        _call.Meter.Step(end - item);
        return at < text.Length
            && pattern[item] switch
            {
                '.' => true,
                '%' => IsInClass(text[at], pattern[item + 1]),
                '[' => IsInSet(text[at], item, end),
                var letter => text[at] == letter,
            };
    }

    private bool IsInSet(char letter, int set, int end)
    {
        var isNegated = pattern[set + 1] == '^';
        var members = pattern.AsSpan((set + (isNegated ? 2 : 1))..(end - 1));
        while (!members.IsEmpty)
        {
            var (isIn, length) = members switch
            {
                ['%', var name, ..] => (IsInClass(letter, name), 2),
                [var first, '-', var last, ..] => (letter >= first && letter <= last, 3),
                _ => (letter == members[0], 1),
            };
            if (isIn)
            {
                return !isNegated;
            }

            members = members[length..];
        }

        return isNegated;
    }
}
