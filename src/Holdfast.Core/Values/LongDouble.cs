using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Values;

/// <summary>
/// The numbers of INCRBYFLOAT. Redis adds them as C's <c>long double</c>, which has 64 significant bits on x86, and stores 17 decimals. With
/// .NET's <c>double</c>, 10.5 + 0.1 would be stored as 10.59999999999999964.
/// </summary>
/// <param name="Mantissa">The value is this times two to the power of the exponent.</param>
public readonly partial record struct LongDouble(BigInteger Mantissa, int Exponent, bool IsInfinite = false)
{
    private const int Bits = 64;
    private const int BitsOfLargest = 16_384;
    private const int BitsOfSmallest = -16_445;
    private const int Decimals = 17;
    private const int LongestText = 5 * 1024;

    /// <summary>Returns null for text that is no number, or one beyond the range.</summary>
    public static LongDouble? Parse(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length >= LongestText || Syntax().Match(Encoding.Latin1.GetString(bytes)) is not { Success: true } match)
        {
            return null;
        }

        if (match.Groups["infinite"].Success)
        {
            return new LongDouble(0, 0, IsInfinite: true);
        }

        var fraction = match.Groups["fraction"].Value;
        var isHex = match.Groups["hex"].Success;
        var style = isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.None;
        var digits = BigInteger.Parse($"0{match.Groups["whole"].Value}{fraction}", style, CultureInfo.InvariantCulture);
        var power = match.Groups["power"] is { Success: true } written
            ? double.Parse(written.Value, CultureInfo.InvariantCulture)
            : 0;
        if (digits.IsZero || Math.Abs(power) > 2 * BitsOfLargest)
        {
            return digits.IsZero ? default(LongDouble) : null;
        }

        var scale = (int)power - (fraction.Length * (isHex ? 4 : 1));
        var factor = BigInteger.Pow(isHex ? 2 : 10, Math.Abs(scale));
        digits = match.Value[0] == '-' ? -digits : digits;
        var number = scale >= 0 ? Round(digits * factor, 1, 0) : Round(digits, factor, 0);
        return number.IsInfinite || number.Exponent + Bits <= BitsOfSmallest ? null : number;
    }

    public LongDouble Add(LongDouble other)
    {
        var exponent = Math.Min(Exponent, other.Exponent);
        return IsInfinite || other.IsInfinite
            ? this with
            {
                IsInfinite = true,
            }
            : Round((Mantissa << (Exponent - exponent)) + (other.Mantissa << (other.Exponent - exponent)), 1, exponent);
    }

    /// <summary>Without an exponent, and without zeros at the end.</summary>
    public byte[] Format()
    {
        var scaled = BigInteger.Abs(Mantissa) * BigInteger.Pow(10, Decimals);
        scaled = Exponent >= 0 ? scaled << Exponent : Divide(scaled, BigInteger.One << -Exponent);
        var digits = scaled.ToString(CultureInfo.InvariantCulture).PadLeft(Decimals + 1, '0');
        var sign = Mantissa.Sign < 0 && !scaled.IsZero ? "-" : "";
        return Encoding.ASCII.GetBytes($"{sign}{digits[..^Decimals]}.{digits[^Decimals..]}".TrimEnd('0').TrimEnd('.'));
    }

    /// <summary>The nearest number to numerator / denominator × 2^exponent.</summary>
    private static LongDouble Round(BigInteger numerator, BigInteger denominator, int exponent)
    {
        if (numerator.IsZero)
        {
            return default;
        }

        var size = BigInteger.Abs(numerator);
        var shift = Bits - (int)(size.GetBitLength() - denominator.GetBitLength());
        (size, denominator) = shift >= 0 ? (size << shift, denominator) : (size, denominator << -shift);
        if ((size / denominator).GetBitLength() > Bits)
        {
            denominator <<= 1;
            shift--;
        }

        var mantissa = Divide(size, denominator);
        return new(numerator.Sign * mantissa, exponent - shift, mantissa.GetBitLength() + exponent - shift > BitsOfLargest);
    }

    /// <summary>Rounds to the nearest whole number, and a half to the even one.</summary>
    private static BigInteger Divide(BigInteger numerator, BigInteger denominator)
    {
        var (quotient, rest) = BigInteger.DivRem(numerator, denominator);
        var half = (rest * 2).CompareTo(denominator);
        return half > 0 || (half == 0 && !quotient.IsEven) ? quotient + 1 : quotient;
    }

    /// <summary>What C's <c>strtold</c> reads, without spaces and NaN.</summary>
    [GeneratedRegex(
        """
            ^[+-]?(
                (?<infinite>inf(inity)?)
              | (?<hex>0x)(?=\.?[0-9a-f])(?<whole>[0-9a-f]*)(\.(?<fraction>[0-9a-f]*))?(p(?<power>[+-]?[0-9]+))?
              | (?=\.?[0-9])(?<whole>[0-9]*)(\.(?<fraction>[0-9]*))?(e(?<power>[+-]?[0-9]+))?
            )\z
            """,
        RegexOptions.IgnoreCase
            | RegexOptions.IgnorePatternWhitespace
            | RegexOptions.ExplicitCapture
            | RegexOptions.CultureInvariant
    )]
    private static partial Regex Syntax();
}
