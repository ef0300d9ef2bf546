using System.Globalization;
using System.Text;
using Holdfast.Access;
using Holdfast.Engines.Embedded;
using Holdfast.Frameworks;
using Holdfast.Storage;

namespace Holdfast.Configuration;

internal delegate bool TryParse<T>(string text, out T? value);

/// <summary>
/// Reads an entry's value. Returns null if the value is valid, or else the end of the error message, such as <c>, found a list</c>.
/// </summary>
internal delegate string? ReadEntry<T>(SettingEntry entry, out T? value);

/// <summary>How a setting's value is written.</summary>
/// <param name="Description">The valid values: the type and its range.</param>
/// <param name="Read">From a file's entry or a variable.</param>
/// <param name="Format">To YAML; null when the value means 'not set'.</param>
internal sealed record SettingFormat<T>(string Description, ReadEntry<T> Read, Func<T, string?> Format)
{
    /// <summary>Whether the value names a file or a folder. See <see cref="WrittenPath"/>.</summary>
    public bool IsPath { get; private init; }

    public SettingFormat<T> AsPath() => this with { IsPath = true };
}

internal static class SettingFormat
{
    /// <summary>Stands for a secret in all output.</summary>
    public const string Mask = "********";

    private const int MaxMessageChars = 100;
    private const int MaxHosts = 8;

    private static readonly (string Suffix, long Factor)[] s_byteUnits =
        [("TiB", 1L << 40), ("GiB", 1L << 30), ("MiB", 1L << 20), ("KiB", 1L << 10), ("", 1)];

    private static readonly (string Suffix, long Factor)[] s_timeUnits = [("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)];

    public static SettingFormat<int> Integer(int minimum, int maximum) => Number(
        $"a whole number from {minimum} to {maximum}",
        minimum, maximum, Amounts.ParseWhole, number => (int)number, value => value);

    public static SettingFormat<int?> OptionalInteger(int minimum, int maximum) => Optional(Integer(minimum, maximum));

    /// <summary>For Kask's keys that end in <c>_ms</c>. A number without a unit is in milliseconds.</summary>
    public static SettingFormat<TimeSpan> Milliseconds(int minimum, int maximum) => Number(
        $"milliseconds from {minimum} to {maximum}, or a time such as 5s",
        minimum, maximum, text => ParseTimeIn(1, text), number => TimeSpan.FromMilliseconds(number),
        value => (long)value.TotalMilliseconds, Amounts.ExplainTime);

    /// <summary>For times to live. A number without a unit is in seconds, as in Kask.</summary>
    public static SettingFormat<SessionTtl> Seconds(string meaningOfZero) => Number(
        $"whole seconds from 0 ({meaningOfZero}) to {SessionTtl.MaxSeconds}, or a time such as 30d",
        0, SessionTtl.MaxSeconds, text => ParseTimeIn(1_000, text), number => new SessionTtl((int)number),
        value => value.Seconds, Amounts.ExplainTime);

    /// <inheritdoc cref="Seconds"/>
    public static SettingFormat<SessionTtl?> OptionalSeconds(string meaningOfZero) => Optional(Seconds(meaningOfZero));

    public static SettingFormat<TimeOfDay?> OptionalTimeOfDay() => Scalar<TimeOfDay?>(
        "a time of day such as 02:30, 02:30 UTC or 02:30 Europe/Berlin",
        (text, out value) => (value = TimeOfDay.Parse(text)) is not null || text.Length == 0,
        value => value is null ? null : Quote(value.ToString()),
        explain: text => TimeOfDay.Parse(text.Split(' ')[0]) is null ? null : "this machine knows no such time zone: check its name, or install tzdata");

    /// <summary>For timeouts that Redis has too. A number without a unit is in seconds, as there.</summary>
    public static SettingFormat<TimeSpan> TimeoutSeconds() => Number(
        "whole seconds, or a time such as 5m; 0 for never",
        0, int.MaxValue, text => ParseTimeIn(1_000, text), number => TimeSpan.FromSeconds(number),
        value => (long)value.TotalSeconds, Amounts.ExplainTime);

    public static SettingFormat<double> Ratio() => Scalar<double>(
        "a number from 0 to 1, such as 0.01",
        (text, out value) => double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out value) && value is >= 0 and <= 1,
        value => value.ToString("0.################", CultureInfo.InvariantCulture));

    public static SettingFormat<long> Bytes(long minimum, long maximum) => Scalar<long>(
        $"bytes from {WithUnit(minimum, s_byteUnits, "0")} to {WithUnit(maximum, s_byteUnits, "0")}"
            + (maximum > 256 * 1024 * 1024 ? ", such as 1048576 or 256MiB" : ""),
        (text, out value) => IsWithin(Amounts.ParseBytes(text), minimum, maximum, out value),
        value => WithUnit(value, s_byteUnits, "0"),
        explain: Amounts.ExplainBytes);

    public static SettingFormat<TimeSpan> Duration(TimeSpan minimum, TimeSpan maximum)
    {
        Func<TimeSpan, string> format = value => WithUnit((long)value.TotalMilliseconds, s_timeUnits, "0s");
        string examples = minimum < TimeSpan.FromMinutes(1) ? "100ms, 5s or 1m" : "15m or 6h";
        return Scalar<TimeSpan>(
            $"a time with its unit from {format(minimum)} to {format(maximum)}, such as {examples}",
            (text, out value) => TryParseDuration(text, minimum, maximum, out value),
            format,
            explain: text => Amounts.ParseWhole(text) > 0 ? "the unit is missing" : Amounts.ExplainTime(text));
    }

    public static bool TryParseDuration(string text, TimeSpan minimum, TimeSpan maximum, out TimeSpan value)
    {
        var isRead = IsWithin(
            Amounts.ParseMilliseconds(text), (long)minimum.TotalMilliseconds, (long)maximum.TotalMilliseconds,
            out var milliseconds);
        value = TimeSpan.FromMilliseconds(milliseconds);
        return isRead;
    }

    public static SettingFormat<bool> Boolean() => Scalar<bool>(
        "true or false (yes or no, on or off)",
        (text, out value) => (value = text.ToLowerInvariant() is "true" or "yes" or "on" or "1")
            || text.ToLowerInvariant() is "false" or "no" or "off" or "0",
        value => value ? "true" : "false");

    /// <summary>For a setting whose default is neither true nor false.</summary>
    public static SettingFormat<bool?> OptionalBoolean() => Optional(Boolean());

    /// <summary>Permissions in octal, as <c>chmod</c> takes them.</summary>
    public static SettingFormat<UnixFileMode> FileMode() => Scalar<UnixFileMode>(
        "three octal digits, such as 660",
        (text, out value) =>
        {
            var digits = text.StartsWith("0o", StringComparison.Ordinal) ? text[2..] : text;
            var isValid = digits is [_, _, _] or ['0', _, _, _] && digits.All(digit => digit is >= '0' and <= '7');
            value = isValid ? (UnixFileMode)Convert.ToInt32(digits, 8) : default;
            return isValid;
        },
        value => $"\"{Convert.ToString((int)value, 8).PadLeft(3, '0')}\"");

    /// <summary>One of a few words, in any case. A later word for the same value is an alias, which no message lists.</summary>
    public static SettingFormat<T> OneOf<T>(params (string Word, T Value)[] words)
        where T : struct, Enum => Scalar<T>(
            $"one of {string.Join(", ", words.DistinctBy(word => word.Value).Select(word => word.Word))}",
            (text, out value) =>
            {
                var index = Array.FindIndex(words, word => word.Word.Equals(text, StringComparison.OrdinalIgnoreCase));
                value = index < 0 ? default : words[index].Value;
                return index >= 0;
            },
            value => words.Where(word => word.Value.Equals(value)).Select(word => word.Word).FirstOrDefault(value.ToString()));

    public static SettingFormat<string> Text(string description, Func<string, bool> isValid) =>
        Scalar<string>(description, (text, out value) => isValid(value = text), Quote, isPrivate: true);

    /// <summary>Text that may be missing. Empty text means the same, as in Kask.</summary>
    public static SettingFormat<string?> OptionalText(string description, Func<string, bool>? isValid = null) => Scalar<string?>(
        description,
        (text, out value) => (value = text.Length == 0 ? null : text) is null || isValid is null || isValid(text),
        value => value is null ? null : Quote(value),
        isPrivate: true);

    /// <summary>Text that may be missing, but not empty. An unset variable in a template must not turn a protection off.</summary>
    public static SettingFormat<string?> NonEmptyText(string description) => Scalar<string?>(
        description, (text, out value) => (value = text).Length > 0, value => value is null ? null : Quote(value),
        isPrivate: true);

    /// <summary>A password that clients must give. The mask is refused, or the output of <c>config show</c> would set a known one.</summary>
    public static SettingFormat<string?> Password() => Scalar<string?>(
        "a password of 1 to 1024 bytes, other than the asterisks that 'config show' prints",
        (text, out value) => PasswordFile.HasValidLength(value = text) && text != Mask,
        value => value is null ? null : Quote(value),
        isPrivate: true);

    /// <summary>An address without credentials: they belong into a header.</summary>
    public static SettingFormat<Uri?> HttpUri() => Scalar<Uri?>(
        "an http:// or https:// address without a user, a query or a fragment",
        (text, out value) => (Uri.TryCreate(text, UriKind.Absolute, out value) && value.Scheme is "http" or "https" && value.Host.Length > 0
            && !text.AsSpan().ContainsAny("?# @")) || text.Length == 0,
        value => value is null ? null : Quote(value.OriginalString),
        isPrivate: true);

    /// <summary>A YAML list, or text with commas.</summary>
    public static SettingFormat<IReadOnlyList<string>> List(string description, Func<string, bool> isValid) => new(
        description,
        (entry, out value) =>
        {
            value = entry.Kind is TextKind.List or TextKind.Section
                ? entry.Items
                : entry.Text.Split(',', StringSplitOptions.TrimEntries);
            return value is null ? ", written as a YAML list or with commas between"
                : value.FirstOrDefault(item => !isValid(item)) is { } invalid ? $", found '{Abbreviate(invalid)}'"
                : entry.Kind is not (TextKind.List or TextKind.Section) && value.Contains("") ? ", found an empty one, which only a YAML list may have"
                : value.Count == 0 ? ", found none"
                : null;
        },
        value => value.Count == 0 ? null : $"[{string.Join(", ", value.Select(Quote))}]");

    /// <summary>A YAML list, or text with commas. An item of the list may have commas too.</summary>
    public static SettingFormat<IReadOnlyList<NamedFramework>> FrameworkList() => new(
        $"one or more of {string.Join(", ", FrameworkTable.All.Select(row => row.Name).Order(StringComparer.Ordinal))}, "
            + "each with a prefix and a database if it needs them, as in 'express,prefix=shop:,database=1'",
        (entry, out value) =>
        {
            var items = entry.Kind is TextKind.List or TextKind.Section ? entry.Items : [entry.Text];
            var words = (items ?? []).SelectMany(item => item.Split(',', StringSplitOptions.TrimEntries));
            var wrong = NamedFramework.Parse(words, out var named);
            value = named;
            return items is null ? ", with quotes around each item that has a colon"
                : wrong is not null ? $", found '{Abbreviate(wrong)}'"
                : named.Count == 0 ? ", found none"
                : null;
        },
        value => value.Count == 0 ? null : $"[{string.Join(", ", value.Select(named => Quote(named.ToString())))}]");

    /// <summary>A YAML list, or text with commas or spaces. The value has commas. An empty host is valid only alone.</summary>
    public static SettingFormat<string> HostList(string description, Func<string, bool> isValid) => new(
        description,
        (entry, out value) =>
        {
            var hosts = entry.Kind is TextKind.List or TextKind.Section ? entry.Items ?? []
                : entry.Text.Length == 0 ? [""]
                : entry.Text.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);
            value = string.Join(',', hosts);
            return hosts.Count is 0 or > MaxHosts ? $", found {hosts.Count} of them, but 1 to {MaxHosts} are allowed"
                : hosts.All(host => isValid(host) && !host.StartsWith('-') && (host.Length > 0 || hosts.Count == 1)) ? null
                : "";
        },
        value => Hosts.Split(value) is [_, _, ..] hosts ? $"[{string.Join(", ", hosts.Select(Quote))}]" : Quote(value));

    /// <summary>Text as a message repeats it: on one line, short, without control characters.</summary>
    public static string Abbreviate(string text)
    {
        var shown = string.Concat(text.EnumerateRunes().Take(MaxMessageChars).Select(rune => Rune.IsControl(rune) ? Rune.ReplacementChar : rune));
        return shown.Length < text.Length ? $"{shown}…" : shown;
    }

    /// <param name="description">The valid values.</param>
    /// <param name="tryParse">From text.</param>
    /// <param name="format">To YAML.</param>
    /// <param name="isPrivate">Whether the value may be a secret, which no message repeats.</param>
    /// <param name="explain">Why a refused text has two meanings; null if it has not.</param>
    private static SettingFormat<T> Scalar<T>(
        string description, TryParse<T> tryParse, Func<T, string?> format, bool isPrivate = false,
        Func<string, string?>? explain = null) => new(
        description,
        (entry, out value) =>
        {
            value = default;
            return entry.Kind switch
            {
                TextKind.List => ", found a list",
                TextKind.Section => ", found a section of keys",
                _ when tryParse(entry.Text, out value) => null,
                _ when isPrivate => "",
                _ when explain?.Invoke(entry.Text) is { } cause => $", found '{Abbreviate(entry.Text)}': {cause}",
                _ => $", found '{Abbreviate(entry.Text)}'",
            };
        },
        format);

    /// <summary>The same format for a setting that is null until it is given.</summary>
    private static SettingFormat<T?> Optional<T>(SettingFormat<T> format)
        where T : struct => new(
        format.Description,
        (entry, out value) =>
        {
            var problem = format.Read(entry, out var given);
            value = given;
            return problem;
        },
        value => value is { } given ? format.Format(given) : null);

    private static SettingFormat<T> Number<T>(
        string description, long minimum, long maximum, Func<string, long?> parse, Func<long, T> create, Func<T, long> read,
        Func<string, string?>? explain = null) => Scalar<T>(
        description,
        (text, out value) =>
        {
            var isRead = IsWithin(parse(text), minimum, maximum, out var number);
            value = isRead ? create(number) : default;
            return isRead;
        },
        value => read(value).ToString(CultureInfo.InvariantCulture),
        explain: explain ?? Amounts.ExplainNumber);

    private static bool IsWithin(long? amount, long minimum, long maximum, out long value)
    {
        var isWithin = amount >= minimum && amount <= maximum;
        value = isWithin ? amount.GetValueOrDefault() : 0;
        return isWithin;
    }

    /// <summary>A time is never rounded: half a second would become 0, which means 'never expires'.</summary>
    private static long? ParseTimeIn(long unitMilliseconds, string text) =>
        Amounts.ParseMilliseconds(text) is { } time && time % unitMilliseconds == 0
            ? time / unitMilliseconds
            : Amounts.ParseWhole(text);

    private static string WithUnit(long value, (string Suffix, long Factor)[] units, string zero)
    {
        var (suffix, factor) = units.First(unit => value % unit.Factor == 0);
        return value == 0 ? zero : $"{value / factor}{suffix}";
    }

    /// <summary>Adds quotes where YAML would not read the text back as the same text.</summary>
    private static string Quote(string text)
    {
        var isPlain = text.Length > 0 && (char.IsAsciiLetter(text[0]) || text[0] is '/' or '.' || (char.IsAsciiDigit(text[0]) && text.Count('.') == 3))
            && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or '.' or '_' or '-')
            && text.ToUpperInvariant() is not ("TRUE" or "FALSE" or "NULL" or "YES" or "NO" or "ON" or "OFF" or "Y" or "N");
        return isPlain ? text : $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
    }
}
