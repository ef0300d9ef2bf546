using System.Diagnostics;
using System.Globalization;
using Holdfast.Sessions;
using Microsoft.Extensions.Primitives;

namespace Holdfast.Http;

/// <summary>Header names of ours, and header values made once.</summary>
internal static class HeaderValues
{
    /// <summary>
    /// In a request that writes or reads: the seconds until the entry shall expire. In an answer: the seconds that are left, or 0 if the entry
    /// never expires.
    /// </summary>
    public const string Ttl = "Holdfast-TTL";

    public const string RequestId = "X-Request-ID";

    public static readonly StringValues Json = ProblemDetails.Json;
    public static readonly StringValues ProblemJson = ProblemDetails.ProblemJson;
    public static readonly StringValues OctetStream = "application/octet-stream";
    public static readonly StringValues NoStore = "no-store";
    public static readonly StringValues NoSniff = "nosniff";
    public static readonly StringValues RetryAfterOneSecond = "1";
    public static readonly StringValues Bearer = "Bearer";
    public static readonly StringValues Close = "close";
}

/// <summary>The request's id in the log: the header X-Request-ID, or Kask's zero UUID.</summary>
internal static class RequestIds
{
    public const string None = "00000000-0000-0000-0000-000000000000";
    public const int MaxLength = 128;

    /// <summary>The id is short and has visible ASCII only, so that a client cannot forge log lines.</summary>
    public static string Of(HttpRequest request)
    {
        var id = request.Headers[HeaderValues.RequestId].ToString();
        return id.Length == 0 ? None : string.Concat(id.Take(MaxLength).Select(letter => letter is > ' ' and <= '~' ? letter : '_'));
    }

    /// <summary>Makes Kestrel log the request's id with an exception that it gets.</summary>
    public static void SetTraceIdentifier(HttpContext context)
    {
        if (Of(context.Request) is var id and not None)
        {
            context.TraceIdentifier = id;
        }
    }
}

/// <summary>The header Holdfast-TTL: whole seconds; 0 for an entry that never expires.</summary>
internal static class TtlHeader
{
    /// <summary>
    /// Reads the TTL of a request. Returns the error if the header is malformed, is given twice, or is longer than <paramref name="max"/>. A TTL
    /// of 0 is allowed only if <paramref name="max"/> sets no limit.
    /// </summary>
    public static string? Parse(StringValues header, SessionTtl max, out SessionTtl ttl, out bool exceedsLimit)
    {
        ttl = default;
        exceedsLimit = false;
        if (header is not [{ Length: > 0 } text])
        {
            return header.Count > 1 ? "Holdfast-TTL is given more than once" : "Holdfast-TTL is empty";
        }

        if (!text.All(char.IsAsciiDigit))
        {
            return "Holdfast-TTL is not a whole number of seconds";
        }

        var seconds = long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : long.MaxValue;
        var longest = max.IsNever ? SessionTtl.MaxSeconds : max.Seconds;
        exceedsLimit = seconds > longest || (seconds == 0 && !max.IsNever);
        if (exceedsLimit)
        {
            return seconds == 0 ? "Holdfast-TTL 0 (no expiry) is allowed only with limits.max_ttl 0"
                : max.IsNever ? $"Holdfast-TTL {seconds} exceeds {longest}" : $"Holdfast-TTL {seconds} exceeds limits.max_ttl {longest}";
        }

        ttl = new SessionTtl((int)seconds);
        return null;
    }

    public static StringValues Format(int secondsLeft) => secondsLeft.ToString(CultureInfo.InvariantCulture);
}

/// <summary>
/// The W3C trace context of a request. Malformed or very long headers are ignored, as the recommendation asks
/// (https://www.w3.org/TR/trace-context/). The request is served in any case.
/// </summary>
internal static class TraceContext
{
    /// <summary>Version 00 has 55 characters; a later version may add to them.</summary>
    private const int ParentMax = 128;

    /// <summary>The limits up to which the recommendation asks services to pass the state on.</summary>
    private const int StateMax = 512;
    private const int StateMembersMax = 32;

    public static ActivityContext Of(IHeaderDictionary headers)
    {
        var parent = headers.TraceParent;
        return parent.Count == 1 && parent.ToString() is { Length: <= ParentMax } text
            && ActivityContext.TryParse(text, State(headers.TraceState), isRemote: true, out var context)
                ? context
                : default;
    }

    private static string? State(StringValues headers)
    {
        var state = headers.ToString();
        return state.Length is > 0 and <= StateMax && state.AsSpan().Count(',') < StateMembersMax && state.All(letter => letter is >= ' ' and <= '~')
            ? state
            : null;
    }
}
