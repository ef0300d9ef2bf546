using System.Buffers;
using System.Text;

namespace Holdfast.Values;

/// <summary>The scores of sorted sets as text. Redis leaves that to C's <c>strtod</c> and <c>%.17g</c>.</summary>
public static class Scores
{
    private const int Digits = 17;

    /// <summary>From here on, a whole number gets an exponent.</summary>
    private const double FirstWithExponent = 1e17;

    private static readonly SearchValues<byte> s_ofZero = SearchValues.Create("+-0.xX"u8);

    /// <summary>Returns null for a text that is no number, and for a number that is too large or too small for a double.</summary>
    public static double? Parse(ReadOnlySpan<byte> text) =>
        ParseNearest(text) is { } score && !Overflows(text, score) && !Underflows(text, score) ? score : null;

    /// <summary>For an end of a range, where Redis takes more: an empty text is 0, spaces may come first, and a NUL ends the text.</summary>
    public static double? ParseBound(ReadOnlySpan<byte> text)
    {
        text = text.IndexOf((byte)0) is >= 0 and var end ? text[..end] : text;
        return text.IsEmpty ? 0 : ParseNearest(text.TrimStart(" \t\n\v\f\r"u8));
    }

    /// <summary><see cref="Parse"/> reads it back exactly.</summary>
    public static byte[] Format(double score) =>
        double.IsInteger(score) && score != 0 && Math.Abs(score) < FirstWithExponent
            ? Integers.Format((long)score)
            : Encoding.ASCII.GetBytes(Numbers.ToText(score, Digits));

    /// <summary>As ZSCAN shows the scores of a small set in Redis: a whole number up to 2^62 has no exponent.</summary>
    public static byte[] FormatForScan(double score) =>
        double.IsInteger(score) && Math.Abs(score) <= 1L << 62 ? Integers.Format((long)score) : Format(score);

    private static double? ParseNearest(ReadOnlySpan<byte> text)
    {
        if (Integers.Parse(text) is { } whole)
        {
            return whole;
        }

        var isOneWord = !text.ContainsAnyExceptInRange((byte)'!', (byte)'~');
        return isOneWord && Numbers.Parse(Encoding.ASCII.GetString(text)) is { } score && !double.IsNaN(score) ? score : null;
    }

    private static bool Overflows(ReadOnlySpan<byte> text, double score) => double.IsInfinity(score) && !text.ContainsAny("iI"u8);

    private static bool Underflows(ReadOnlySpan<byte> text, double score)
    {
        if (score != 0)
        {
            return false;
        }

        var exponentAt = text.IndexOfAny(text.ContainsAny("xX"u8) ? "pP"u8 : "eE"u8);
        return (exponentAt < 0 ? text : text[..exponentAt]).ContainsAnyExcept(s_ofZero);
    }
}
