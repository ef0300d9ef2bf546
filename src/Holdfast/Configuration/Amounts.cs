using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast.Configuration;

/// <summary>Reads numbers, sizes and times. Each method returns null for a text that is none, or that has two meanings.</summary>
internal static partial class Amounts
{
    private const long Second = 1_000;
    private const long Minute = 60 * Second;
    private const long Hour = 60 * Minute;
    private const long Day = 24 * Hour;

    /// <summary>
    /// Accepts only numbers that have the same value in all YAML readers. For example, 010 can be eight or ten. <c>1_000</c> is 1000, as in
    /// YAML 1.1. A template of Helm writes each number from a million on with an exponent, such as <c>3.1536e+07</c>.
    /// </summary>
    public static long? ParseWhole(string text)
    {
        if (WithExponent().Match(text) is { Success: true, Groups: [_, var digits, var exponent] })
        {
            var factor = (long)Math.Pow(10, int.Parse(exponent.Value, CultureInfo.InvariantCulture));
            return Multiply(digits.Value, factor) is { } number && decimal.IsInteger(number) ? (long)number : null;
        }

        return text.Contains('.', StringComparison.Ordinal) ? null : (long?)Multiply(text, 1);
    }

    /// <summary>A whole number, or a number with a unit. A part of a byte is dropped.</summary>
    public static long? ParseBytes(string text)
    {
        if (Split(text) is [var part] && BytesOf(part.Unit) is { } factor)
        {
            return (long?)Multiply(part.Number, factor);
        }

        return ParseWhole(text.TrimEnd(' '));
    }

    /// <summary>Numbers with units, the largest first: <c>1m30s</c>. Zero needs no unit.</summary>
    public static long? ParseMilliseconds(string text)
    {
        if (text == "0")
        {
            return 0;
        }

        var parts = Split(text);
        var (sum, previous) = (0m, long.MaxValue);
        foreach (var part in parts)
        {
            if (
                MillisecondsOf(part.Unit) is not { } factor
                || factor >= previous
                || Multiply(part.Number, factor) is not { } amount
            )
            {
                return null;
            }

            (sum, previous) = (sum + amount, factor);
        }

        return parts.Count > 0 && sum <= long.MaxValue && decimal.IsInteger(sum) ? (long)sum : null;
    }

    /// <summary>Says why a number has two meanings. Null if that is not its fault.</summary>
    public static string? ExplainNumber(string text)
    {
        if (text is ['0', >= '0' and <= '9', ..])
        {
            return "a leading zero can mean an octal number, so remove it";
        }

        return text is [>= '0' and <= '9', ..] && text.Contains(',', StringComparison.Ordinal)
            ? "a comma can mark a fraction or thousands, so write 1.5 or 1500"
            : null;
    }

    /// <summary>As <see cref="ExplainNumber"/>, for a size.</summary>
    public static string? ExplainBytes(string text) =>
        Split(text) is [var part] && part.Unit.ToUpperInvariant() is ("K" or "M" or "G" or "T") and var unit
            ? $"the unit can count in 1000 or in 1024, so write {unit}B or {unit}iB"
            : ExplainNumber(text);

    /// <summary>As <see cref="ExplainNumber"/>, for a time.</summary>
    public static string? ExplainTime(string text)
    {
        var units = Split(text).Select(part => part.Unit).ToList();
        if (units.Contains("M"))
        {
            return "M can mean minutes or months, so write m or d";
        }

        return units.Any(unit => unit.ToLowerInvariant() is "mo" or "month" or "months" or "y" or "year" or "years")
            ? "months and years differ in length, so write days"
            : ExplainNumber(text);
    }

    private static long? BytesOf(string unit) =>
        unit.ToUpperInvariant() switch
        {
            "B" => 1,
            "KB" => 1_000,
            "MB" => 1_000_000,
            "GB" => 1_000_000_000,
            "TB" => 1_000_000_000_000,
            "KI" or "KIB" => 1L << 10,
            "MI" or "MIB" => 1L << 20,
            "GI" or "GIB" => 1L << 30,
            "TI" or "TIB" => 1L << 40,
            _ => null,
        };

    private static long? MillisecondsOf(string unit) =>
        unit.ToLowerInvariant() switch
        {
            "ms" => 1,
            "s" or "sec" or "second" or "seconds" => Second,
            "m" when unit == "M" => null,
            "m" or "min" or "minute" or "minutes" => Minute,
            "h" or "hour" or "hours" => Hour,
            "d" or "day" or "days" => Day,
            "w" or "week" or "weeks" => 7 * Day,
            _ => null,
        };

    /// <summary>Returns null if the text is no number, or if the product does not fit into a <see cref="long"/>.</summary>
    private static decimal? Multiply(string number, long factor)
    {
        var digits = number.Replace("_", "", StringComparison.Ordinal);
        return
            Number().IsMatch(number)
            && decimal.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var amount)
            && amount <= long.MaxValue / factor
            ? amount * factor
            : null;
    }

    /// <summary>Empty unless the whole text is numbers with units.</summary>
    private static List<Part> Split(string text)
    {
        var groups = Parts().Match(text).Groups;
        return [.. groups[1].Captures.Zip(groups[2].Captures, (number, unit) => new Part(number.Value, unit.Value))];
    }

    [GeneratedRegex(@"\A(?:0|[1-9](?:[0-9_]*[0-9])?)(?:\.[0-9]+)?\z")]
    private static partial Regex Number();

    [GeneratedRegex(@"\A([1-9](?:\.[0-9]+)?)e\+(0[0-9]|1[0-8])\z")]
    private static partial Regex WithExponent();

    [GeneratedRegex(@"\A(?:([0-9_.]+) *([A-Za-z]+) *)+\z")]
    private static partial Regex Parts();

    private sealed record Part(string Number, string Unit);
}
