using System.Globalization;
using System.Text.Json;

namespace Holdfast.Engines.Postgres.Failover;

/// <summary>Reads a setting or a tag as Patroni does. Patroni's API returns these values as the operator wrote them, without checking them.</summary>
internal static class PatroniValues
{
    /// <summary>Returns null if the parent is no object, or has no such value.</summary>
    public static JsonElement? Find(this JsonElement? parent, string name) =>
        parent is { ValueKind: JsonValueKind.Object } found
        && found.TryGetProperty(name, out var value)
        && value.ValueKind != JsonValueKind.Null
            ? value
            : null;

    /// <summary>Returns the value in lower case, and an empty text for none.</summary>
    public static string ToWord(this JsonElement? value) => $"{value}".ToLowerInvariant();

    /// <summary>Patroni's <c>parse_bool</c>.</summary>
    public static bool IsOn(this JsonElement? value) => value.ToWord() is "true" or "on" or "yes" or "1";

    /// <summary>Python's <c>bool</c>, by which Patroni reads its older tags. So the text "false" is true.</summary>
    public static bool IsTruthy(this JsonElement? value) =>
        value?.ValueKind switch
        {
            null or JsonValueKind.False => false,
            JsonValueKind.Number => value.ToNumber() != 0,
            _ => value.ToWord() != "",
        };

    /// <summary>Patroni's <c>parse_int</c>. Returns null for a value that Patroni replaces by its default, such as one with a unit.</summary>
    public static double? ToNumber(this JsonElement? value) =>
        value.ToWord().Trim() switch
        {
            ['0', 'x', .. var digits] => ReadDigits(digits, "0123456789abcdef"),
            ['0', >= '0' and <= '9', ..] digits => ReadDigits(digits, "01234567"),
            var text => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            && double.IsFinite(number)
                ? Math.Round(number)
                : null,
        };

    private static double? ReadDigits(string digits, string alphabet) =>
        digits is "" || digits.AsSpan().ContainsAnyExcept(alphabet)
            ? null
            : digits.Aggregate(0.0, (sum, digit) => (sum * alphabet.Length) + alphabet.IndexOf(digit, StringComparison.Ordinal));
}
