using System.Globalization;
using Holdfast.Limiting;
using Holdfast.Storage;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Holdfast.Protocols.Http;

/// <summary>The header Holdfast-TTL: whole seconds; 0 for an entry that never expires.</summary>
internal static class TtlHeader
{
    /// <summary>Returns the error if the header is malformed, is given twice, or is beyond the limit.</summary>
    /// <param name="life">Null if the request has no such header.</param>
    public static string? Parse(IHeaderDictionary headers, Limits limits, out SessionTtl? life, out bool isBeyondLimit)
    {
        life = null;
        isBeyondLimit = false;
        if (!headers.TryGetValue(HeaderValues.Ttl, out var header))
        {
            return null;
        }

        if (header is not [{ Length: > 0 } text])
        {
            return header.Count > 1 ? "Holdfast-TTL is given more than once" : "Holdfast-TTL is empty";
        }

        if (!text.All(char.IsAsciiDigit))
        {
            return "Holdfast-TTL is not a whole number of seconds";
        }

        var seconds = long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : long.MaxValue;
        if (!limits.RefusesLife(seconds))
        {
            life = new SessionTtl((int)seconds);
            return null;
        }

        isBeyondLimit = true;
        var limit = limits.LifeSeconds;
        if (seconds == 0)
        {
            return $"Holdfast-TTL 0 (no expiry) is allowed only with {limit.Setting} 0";
        }

        return limits.AllowsEndlessLife
            ? $"Holdfast-TTL {seconds} exceeds {limit.Most}"
            : $"Holdfast-TTL {seconds} exceeds {limit.Setting} {limit.Most}";
    }

    public static StringValues Format(int secondsLeft) => secondsLeft.ToString(CultureInfo.InvariantCulture);
}
