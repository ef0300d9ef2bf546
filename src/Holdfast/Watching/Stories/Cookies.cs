using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Frameworks;

namespace Holdfast.Watching.Stories;

/// <summary>Turns what an operator has pasted into the keys that it can stand for.</summary>
internal static partial class Cookies
{
    /// <summary>Each costs reads in every database. Those with the name of a session go first.</summary>
    private const int MaxCookies = 8;

    /// <param name="text">A key, the value of a cookie, <c>name=value</c>, or a whole Cookie header.</param>
    /// <param name="prefixes">The application's own. Each may replace the framework's prefix, or stand before it.</param>
    public static List<string> KeysOf(string text, IEnumerable<string> prefixes)
    {
        List<string> keys = [text, text.Trim()];
        keys.AddRange([.. prefixes.SelectMany(prefix => keys.Select(key => prefix + key))]);
        foreach (var (name, value) in Split(text))
        {
            // An application can have ids of its own, so all frameworks are tried if the id has the form of none.
            var readings = FrameworkTable
                .All.Select(row => (Row: row, Id: row.Cookie.ReadId(value)))
                .Where(one => one.Id is not null)
                .ToList();
            var isUsual = readings.Exists(one => one.Row.Cookie != CookieForm.Hashed && Fits(one));
            foreach (var (framework, id) in readings.Where(one => !isUsual || Fits(one)))
            {
                string[] starts = ["", .. framework.Keys.Select(form => form.Prefix)];
                var own = prefixes.Append(framework.Cookie.ReadSiteName(name)).OfType<string>();
                keys.AddRange(
                    starts
                        .Concat(
                            own.SelectMany(prefix => framework.PrefixesFor(prefix).Concat(starts.Select(start => prefix + start)))
                        )
                        .Select(start => start + id)
                );
                keys.AddRange(
                    prefixes.Prepend("").SelectMany(prefix => framework.OtherPrefixes.Select(other => prefix + other + value))
                );
            }
        }

        return [.. keys.Distinct(StringComparer.Ordinal)];

        static bool Fits((Framework Row, string? Id) reading) => reading.Row.Id.Fits(Encoding.UTF8.GetBytes(reading.Id!));
    }

    /// <summary>Returns the framework that has encrypted a cookie of the text; null for none.</summary>
    public static Framework? FindEncrypter(string text) =>
        FrameworkTable.All.FirstOrDefault(framework => Split(text).Any(cookie => framework.Cookie.IsEncrypted(cookie.Value)));

    private static IEnumerable<(string Name, string Value)> Split(string text) =>
        text.Split(';')
            .Select(cookie => Cookie().Match(Uri.UnescapeDataString(cookie).Trim()))
            .Where(match => match.Success)
            .Select(match => (Name: match.Groups["name"].Value, match.Groups["value"].Value))
            .OrderByDescending(cookie => SessionName().IsMatch(cookie.Name))
            .Take(MaxCookies);

    /// <summary>A value in Base64 can end with <c>=</c>, which begins no value.</summary>
    [GeneratedRegex(
        """^(?i:cookie:\s*(?=[^=]+=))?((?<name>[^=]+)=(?!=*$))?"?(?<value>[^"\s]+)"?$""",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex Cookie();

    [GeneratedRegex("sess|sid", RegexOptions.IgnoreCase)]
    private static partial Regex SessionName();
}
