using Holdfast.Limiting;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Protocols.Http;

/// <summary>Refuses HTTP requests that are meant for another session store, and reports each refusal.</summary>
internal static class ForeignClients
{
    /// <summary>Returns null for a request of any other client. Call this only for a path that Holdfast does not have.</summary>
    public static Refusal? Recognize(HttpRequest request) =>
        request
            .Headers.Select(header => $"{header.Key}: {header.Value}")
            .Prepend($"{request.Method} {request.Path} {request.Protocol}")
            .Select(ForeignProtocols.FindHttp)
            .FirstOrDefault(found => found is not null);

    public static Task RefuseAsync(HttpContext context, Refusal refusal, Refusals refusals)
    {
        refusals.Report(refusal, Refusals.NameOf(context.Connection.RemoteIpAddress));

        // The clients of Upstash show the field "error", and those of DynamoDB the field "message". The text needs no escapes.
        var text = $"Holdfast refuses this request: {refusal.Cause}. {refusal.Remedy}";
        context.Response.StatusCode = StatusCodes.Status404NotFound;
        context.Response.ContentType = ProblemDetails.Json;
        return context.Response.WriteAsync($$"""{"error": "{{text}}", "message": "{{text}}"}""", context.RequestAborted);
    }
}
