using System.Globalization;
using Holdfast.Values;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary><c>string.format</c>, with the conversions of C.</summary>
internal static class StringFormat
{
    public static int Format(Invocation call)
    {
        var rest = call.Text(0).AsSpan();
        TextBuilder text = new(call.Meter);
        var argument = 0;
        while (rest.IndexOf('%') is >= 0 and var start)
        {
            text.Add(rest[..start]);
            rest = rest[(start + 1)..];
            if (rest is ['%', ..])
            {
                text.Add('%');
                rest = rest[1..];
            }
            else if (++argument < call.Count)
            {
                call.Meter.Step(call[argument].AsString()?.Length ?? 1);
                Add(call, argument, ReadConversion(call, ref rest), text);
            }
            else
            {
                throw call.BadArgument(argument, "no value");
            }
        }

        return call.Return(text.Add(rest).Finish());
    }

    private static Conversion ReadConversion(Invocation call, ref ReadOnlySpan<char> rest)
    {
        var flags = Take(ref rest, "-+ #0");
        var width = Take(ref rest, "0123456789");
        var dot = Take(ref rest, ".");
        var precision = Take(ref rest, "0123456789");
        if (flags.Length > 5)
        {
            throw call.Error("invalid format (repeated flags)");
        }

        if (width.Length > 2 || dot.Length > 1 || precision.Length > 2)
        {
            throw call.Error("invalid format (width or precision too long)");
        }

        var letter = rest.IsEmpty ? throw call.Error("invalid option '%' to 'format'") : rest[0];
        rest = rest[1..];
        return new(flags, (int)(Numbers.Parse(width) ?? 0), dot == "" ? null : (int)(Numbers.Parse(precision) ?? 0), letter);
    }

    private static string Take(ref ReadOnlySpan<char> rest, string letters)
    {
        var taken = rest[..^rest.TrimStart(letters).Length].ToString();
        rest = rest[taken.Length..];
        return taken;
    }

    private static void Add(Invocation call, int argument, Conversion conversion, TextBuilder text)
    {
        switch (conversion.Letter)
        {
            case 'q':
                Quote(call.Text(argument), text);
                break;
            case 's':
                var whole = call.Text(argument);
                text.Add(conversion.Pad("", whole[..Math.Min(whole.Length, conversion.Precision ?? whole.Length)], false));
                break;
            case 'c':
                text.Add(conversion.Pad("", ((char)(byte)call.Integer(argument)).ToString(), false).TrimEnd('\0'));
                break;
            case 'd' or 'i' or 'u' or 'o' or 'x' or 'X':
                text.Add(Whole(call.Number(argument), conversion));
                break;
            case 'e' or 'E' or 'f' or 'g' or 'G':
                text.Add(Fraction(call.Number(argument), conversion));
                break;
            default:
                throw call.Error($"invalid option '%{conversion.Letter}' to 'format'");
        }
    }

    private static string Whole(double number, Conversion conversion)
    {
        var signed = Numbers.Truncate(number);
        var bits = number > 0 ? (ulong)number : (ulong)signed;
        var hasPrefix = conversion.Flags.Contains('#') && bits != 0;
        var (prefix, digits) = conversion.Letter switch
        {
            'u' => ("", bits.ToString(CultureInfo.InvariantCulture)),
            'o' => (hasPrefix ? "0" : "", Convert.ToString((long)bits, 8)),
            'x' => (hasPrefix ? "0x" : "", bits.ToString("x", CultureInfo.InvariantCulture)),
            'X' => (hasPrefix ? "0X" : "", bits.ToString("X", CultureInfo.InvariantCulture)),
            _ => (conversion.Sign(signed < 0), signed.ToString(CultureInfo.InvariantCulture).TrimStart('-')),
        };
        return conversion.Pad(
            prefix,
            digits.TrimStart('0').PadLeft(conversion.Precision ?? 1, '0'),
            conversion.Precision is null
        );
    }

    private static string Fraction(double number, Conversion conversion)
    {
        var style = char.ToLowerInvariant(conversion.Letter);
        var precision = conversion.Precision ?? 6;
        var digits =
            style == 'g'
                ? Numbers.ToText(Math.Abs(number), Math.Max(1, precision), keepsZeros: conversion.Flags.Contains('#'))
                : Numbers.Format(Math.Abs(number), style, precision);
        digits = style == conversion.Letter ? digits : digits.ToUpperInvariant();
        return conversion.Pad(conversion.Sign(double.IsNegative(number)), digits, double.IsFinite(number));
    }

    private static void Quote(string value, TextBuilder text)
    {
        text.Add('"');
        foreach (var letter in value)
        {
            _ = letter switch
            {
                '"' or '\\' or '\n' => text.Add('\\').Add(letter),
                '\r' => text.Add("\\r"),
                '\0' => text.Add("\\000"),
                _ => text.Add(letter),
            };
        }

        text.Add('"');
    }

    private readonly record struct Conversion(string Flags, int Width, int? Precision, char Letter)
    {
        public string Sign(bool isNegative) =>
            isNegative switch
            {
                true => "-",
                _ when Flags.Contains('+') => "+",
                _ => Flags.Contains(' ') ? " " : "",
            };

        public string Pad(string prefix, string body, bool allowsZeros)
        {
            if (Flags.Contains('-'))
            {
                return (prefix + body).PadRight(Width);
            }

            return allowsZeros && Flags.Contains('0')
                ? prefix + body.PadLeft(Math.Max(0, Width - prefix.Length), '0')
                : (prefix + body).PadLeft(Width);
        }
    }
}
