using System.Text;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Holdfast.Protocols.Http;

/// <summary>An error document (RFC 7807). Kask's own have Kask's texts.</summary>
public sealed class ProblemDetails(int status, string name, string title, string detail)
{
    public const string Json = "application/json";
    public const string ProblemJson = "application/problem+json";

    private const string TypePrefix = "https://www.mediawiki.org/wiki/Kask/errors/";
    private const string Incorrect = "The request was incorrect or malformed";

    // The document up to where the instance begins.
    private readonly byte[] _head = Encoding.UTF8.GetBytes(
        $"{{\n  \"type\": \"{TypePrefix}{name}\",\n  \"title\": \"{title}\",\n  \"detail\": \"{detail}\",\n  \"instance\": \"");

    public static ProblemDetails BadRequest { get; } = new(400, "bad_request", "Bad request", Incorrect);

    public static ProblemDetails MalformedPath { get; } = BadRequestFor("the path is not percent-encoded UTF-8, or contains %00");

    public static ProblemDetails NotAuthorized { get; } = new(401, "not_authorized", "Not authorized", "Unable to authorize request");

    public static ProblemDetails Forbidden { get; } = new(403, "forbidden", "Forbidden", "Web pages may not send requests to this service");

    /// <summary>A client would take a 404 for a missing session, and log its user out.</summary>
    public static ProblemDetails NotEnabled { get; } = new(
        403, "forbidden", "Forbidden", $"Sessions are served only to Redis clients. {Refusal.HttpNotEnabled.Remedy}") { HidesKey = true };

    public static ProblemDetails NotFound { get; } = new(404, "not_found", "Not found", "The value you requested was not found");

    public static ProblemDetails Collection { get; } = new(
        409, "wrong_kind", "Wrong kind of value", "The key has a hash, set or list, which only Redis clients can read");

    public static ProblemDetails Overtaken { get; } = new(
        409, "overtaken", "Overtaken by a delete", "The write was held up, and its key was deleted meanwhile: do not repeat it");

    public static ProblemDetails PreconditionFailed { get; } = new(
        412, "precondition_failed", "Precondition failed", "The condition in If-Match or If-None-Match does not hold");

    public static ProblemDetails TooLarge { get; } = new(413, "value_too_large", "Value too large", "The value is larger than this service accepts");

    public static ProblemDetails ServerError { get; } = new(
        500, "server_error", "Internal server error", "The server encountered an error with your request");

    /// <summary>A load balancer retries a 503 on another instance, whose version may be able to read the entry.</summary>
    public static ProblemDetails Damaged { get; } = new(
        503, "storage_unavailable", "Storage unavailable", "A stored entry is damaged or from a later version, or needs a missing secret, see the log of Holdfast");

    public static ProblemDetails Unavailable { get; } = new(
        503, "storage_unavailable", "Storage unavailable", "The storage cannot serve right now, try again");

    public static ProblemDetails OutOfSpace { get; } = new(
        507, "insufficient_storage", "Insufficient storage", "The storage has no room for more values");

    public int Status => status;

    /// <summary>Whether the instance ends before the key. Clients log this document, because it is about their configuration.</summary>
    public bool HidesKey { get; private init; }

    private static ReadOnlySpan<byte> Tail => "\"\n}\n"u8;

    /// <summary>A bad request with its cause after Kask's sentence.</summary>
    /// <param name="cause">ASCII without characters that JSON escapes. Never contains a key.</param>
    public static ProblemDetails BadRequestFor(string cause) => new(400, "bad_request", "Bad request", $"{Incorrect}: {cause}");

    /// <summary>The same for a cause with any characters.</summary>
    public static ProblemDetails BadRequestWith(string text) => BadRequestFor(JsonEncodedText.Encode(text).ToString());

    /// <summary>The document for an outcome other than <see cref="Outcome.Done"/>.</summary>
    public static ProblemDetails For(Outcome outcome) => outcome switch
    {
        Outcome.Missing => NotFound,
        Outcome.Exists => PreconditionFailed,
        Outcome.Overtaken => Overtaken,
        Outcome.Invalid => BadRequest,
        Outcome.NotLoggedIn => NotAuthorized,
        Outcome.Forbidden => Forbidden,
        Outcome.ValueTooLarge => TooLarge,
        Outcome.Busy or Outcome.Unavailable => Unavailable,
        Outcome.OutOfSpace => OutOfSpace,
        Outcome.Damaged => Damaged,
        _ => ServerError,
    };

    /// <summary>The caller lacks a right for this key.</summary>
    public static ProblemDetails MissingRight(Rights rights) =>
        new(403, "forbidden", "Forbidden", $"This caller does not have the right to {AccessList.ToText(rights)} this session") { HidesKey = true };

    /// <summary>Writes the whole response. The instance is the decoded path, as in Kask.</summary>
    public void Write(HttpContext context, ReadOnlySpan<byte> instance)
    {
        var response = context.Response;
        var headers = response.Headers;
        response.StatusCode = status;
        headers.ContentType = AsksForProblemJson(context.Request.Headers.Accept) ? HeaderValues.ProblemJson : HeaderValues.Json;
        headers.XContentTypeOptions = HeaderValues.NoSniff;
        headers.CacheControl = HeaderValues.NoStore;
        if (this == Unavailable) // the same request may succeed a second later
        {
            headers.RetryAfter = HeaderValues.RetryAfterOneSecond;
        }
        else if (this == NotAuthorized)
        {
            headers.WWWAuthenticate = HeaderValues.Bearer;
        }

        instance = GoJsonEscaping.Escape(instance);
        var length = _head.Length + instance.Length + Tail.Length;
        response.ContentLength = length;
        if (context.Request.Method != HttpMethods.Head)
        {
            response.StartResponse();
            var body = response.BodyWriter.GetSpan(length);
            _head.CopyTo(body);
            instance.CopyTo(body[_head.Length..]);
            Tail.CopyTo(body[(_head.Length + instance.Length)..]);
            response.BodyWriter.Advance(length);
        }
    }

    private static bool AsksForProblemJson(StringValues accept)
    {
        for (var i = 0; i < accept.Count; i++)
        {
            // The header is parsed only if it contains the type. A header with q=0 refuses the type.
            if (accept[i] is { } text
                && text.Contains(ProblemJson, StringComparison.OrdinalIgnoreCase)
                && MediaTypeHeaderValue.TryParseList([text], out var types)
                && types.Any(type => type.MediaType.Equals(ProblemJson, StringComparison.OrdinalIgnoreCase) && type.Quality is not 0))
            {
                return true;
            }
        }

        return false;
    }
}

internal static class ResponseExtensions
{
    /// <summary>
    /// Completes the head of a response before the body is written. The body is then written directly to the connection's buffer. Otherwise the
    /// body would be copied once more. Does not send anything: the response is sent when the request ends.
    /// </summary>
    public static void StartResponse(this HttpResponse response)
    {
        // StartAsync waits only for callbacks of OnStarting, and this service has no such callbacks.
        var starting = response.StartAsync(CancellationToken.None);
        if (!starting.IsCompletedSuccessfully)
        {
            throw new InvalidOperationException("Something registered for the start of responses; the handler must then await it.");
        }
    }
}
