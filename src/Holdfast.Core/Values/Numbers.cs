using System.Globalization;

namespace Holdfast.Values;

/// <summary>Reads and writes numbers as C does, because Lua and the sorted sets of Redis leave that to C.</summary>
public static class Numbers
{
    private const string Blanks = " \t\n\v\f\r";

    /// <summary>As <c>%.14g</c>, or with other digits.</summary>
    /// <param name="keepsZeros">The flag <c>#</c>.</param>
    public static string ToText(double number, int digits = 14, bool keepsZeros = false)
    {
        if (digits >= 14 && !keepsZeros && double.IsInteger(number) && number != 0 && Math.Abs(number) < 1e14)
        {
            return ((long)number).ToString(CultureInfo.InvariantCulture);
        }

        var text = Format(number, 'e', digits - 1);
        if (!double.IsFinite(number))
        {
            return text;
        }

        var exponent = int.Parse(text.AsSpan(text.IndexOf('e') + 1), CultureInfo.InvariantCulture);
        if (exponent >= -4 && exponent < digits)
        {
            text = Format(number, 'f', digits - 1 - exponent);
        }

        var end = text.Contains('e') ? text.IndexOf('e') : text.Length;
        return keepsZeros || !text.Contains('.') ? text : text[..end].TrimEnd('0').TrimEnd('.') + text[end..];
    }

    /// <summary>As <c>%e</c> or <c>%f</c>.</summary>
    public static string Format(double number, char style, int decimals)
    {
        if (!double.IsFinite(number))
        {
            return (double.IsNegative(number) ? "-" : "") + (double.IsNaN(number) ? "nan" : "inf");
        }

        // C rounds an exact half to the even digit, and .NET away from zero.
        const string Half = "5000000000000000000000000";
        var parts = number.ToString($"{style}{decimals + Half.Length}", CultureInfo.InvariantCulture).Split('e');
        var kept = parts[0][..^Half.Length].TrimEnd('.');
        if (parts[0].EndsWith(Half, StringComparison.Ordinal) && kept[^1] % 2 == 0)
        {
            parts[0] = kept;
        }
        else
        {
            parts = number.ToString($"{style}{decimals}", CultureInfo.InvariantCulture).Split('e');
        }

        return style == 'f' ? parts[0] : $"{parts[0]}e{parts[1][0]}{parts[1][1..].TrimStart('0').PadLeft(2, '0')}";
    }

    /// <summary>Returns null for a text that is no number.</summary>
    public static double? Parse(ReadOnlySpan<char> text)
    {
        text = text.Trim(Blanks);
        var sign = text is ['-', ..] ? -1 : 1;
        var digits = text is ['-' or '+', ..] ? text[1..] : text;
        if (digits is ['0', 'x' or 'X', ..])
        {
            // C does not need the binary exponent, and .NET does.
            var withExponent = digits.ContainsAny('p', 'P') ? text : $"{text}p0";
            return double.TryParse(withExponent, NumberStyles.HexFloat, CultureInfo.InvariantCulture, out var value)
                ? value
                : null;
        }

        if (digits.Equals("inf", StringComparison.OrdinalIgnoreCase))
        {
            return sign * double.PositiveInfinity;
        }

        return double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>Reads a whole number without a sign.</summary>
    public static double? Parse(ReadOnlySpan<char> text, int radix)
    {
        text = text.Trim(Blanks);
        text = radix == 16 && text is ['0', 'x' or 'X', ..] ? text[2..] : text;
        double number = 0;
        foreach (var letter in text)
        {
            var digit = char.IsAsciiDigit(letter) ? letter - '0' : (letter | 0x20) - 'a' + 10;
            if (!char.IsAsciiLetterOrDigit(letter) || digit >= radix)
            {
                return null;
            }

            number = (number * radix) + digit;
        }

        return text.IsEmpty ? null : number;
    }

    /// <summary>As a cast in C on x86-64, on every processor.</summary>
    public static long Truncate(double number) => Math.Abs(number) < 9223372036854775808.0 ? (long)number : long.MinValue;
}
