namespace Holdfast.Values;

/// <summary>The patterns of KEYS and SCAN: <c>*</c>, <c>?</c>, <c>[a-z]</c>, <c>[^a]</c>, and a backslash before a byte that is meant as it is.</summary>
public static class Glob
{
    /// <summary>Takes at most the product of both lengths in steps, because only the last star is ever tried again.</summary>
    public static bool Matches(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> text)
    {
        var (at, read) = (0, 0);
        var (afterStar, starRead) = (-1, 0);
        while (read < text.Length)
        {
            if (at < pattern.Length && pattern[at] == '*')
            {
                (afterStar, starRead) = (++at, read);
            }
            else if (at < pattern.Length && MatchesOne(pattern, ref at, text[read]))
            {
                read++;
            }
            else if (afterStar >= 0)
            {
                (at, read) = (afterStar, ++starRead);
            }
            else
            {
                return false;
            }
        }

        return !pattern[at..].ContainsAnyExcept((byte)'*');
    }

    /// <summary>Moves behind the part of the pattern that stands for one byte.</summary>
    private static bool MatchesOne(ReadOnlySpan<byte> pattern, ref int at, byte letter) =>
        pattern[at++] switch
        {
            (byte)'?' => true,
            (byte)'[' => MatchesClass(pattern, ref at, letter),
            (byte)'\\' when at < pattern.Length => pattern[at++] == letter,
            var literal => literal == letter,
        };

    /// <summary>A class without its closing bracket ends with the pattern.</summary>
    private static bool MatchesClass(ReadOnlySpan<byte> pattern, ref int at, byte letter)
    {
        var isNegated = pattern[at..].StartsWith((byte)'^');
        var isFound = false;
        for (at += isNegated ? 1 : 0; at < pattern.Length && pattern[at] != ']'; at++)
        {
            if (pattern[at..] is [(byte)'\\', var escaped, ..])
            {
                isFound |= escaped == letter;
                at++;
            }
            else if (pattern[at..] is [var one, (byte)'-', var other, ..])
            {
                isFound |= letter >= Math.Min(one, other) && letter <= Math.Max(one, other);
                at += 2;
            }
            else
            {
                isFound |= pattern[at] == letter;
            }
        }

        at = Math.Min(at + 1, pattern.Length);
        return isFound != isNegated;
    }
}
