using System.Globalization;
using System.Text;

namespace Holdfast.Values;

/// <summary>Whole numbers as text. Each has one spelling, as in Redis: no plus sign, no space, no zero in front.</summary>
public static class Integers
{
    /// <summary>Returns null for anything else, and for a number beyond 64 bits.</summary>
    public static long? Parse(ReadOnlySpan<byte> text)
    {
        var digits = text.StartsWith((byte)'-') ? text[1..] : text;
        var isSpelledRight = text is [(byte)'0'] || (digits is [>= (byte)'1' and <= (byte)'9', ..] && digits[^1] != 0);
        return isSpelledRight && long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;
    }

    public static byte[] Format(long number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    /// <summary>Returns null if the sum is beyond 64 bits.</summary>
    public static long? Add(long one, long other) => (Int128)one + other is var sum && sum == (long)sum ? (long)sum : null;
}
