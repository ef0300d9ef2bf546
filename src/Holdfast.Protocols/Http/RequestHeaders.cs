using System.Diagnostics;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Holdfast.Protocols.Http;

/// <summary>Header names of ours, and header values made once.</summary>
public static class HeaderValues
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
    public const string None = Log.NoRequestId;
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
