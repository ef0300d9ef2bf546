using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Engines.Features;
using Holdfast.Health;
using Holdfast.Move;
using Holdfast.Protocols.Http;
using Holdfast.Telemetry;
using Holdfast.Watching.Stories;

namespace Holdfast.Admin;

/// <summary>A refusal, as a problem document (RFC 7807).</summary>
internal sealed record AdminError(string Title, int Status, string Detail)
{
    public static AdminError BadRequest(string detail) => new("Bad request", StatusCodes.Status400BadRequest, detail);

    public static AdminError NotImplemented(string detail) => new("Not implemented", StatusCodes.Status501NotImplemented, detail);
}

/// <summary>Reads requests and writes answers of the admin endpoints, as JSON. Errors are problem documents.</summary>
internal static class AdminHttp
{
    /// <summary>Reads the body. If the body is invalid, refuses the request and returns null.</summary>
    /// <param name="example">An example of a valid body, for the error message.</param>
    public static async Task<T?> ReadAsync<T>(HttpContext context, JsonTypeInfo<T> type, string example)
        where T : class
    {
        try
        {
            if (await JsonSerializer.DeserializeAsync(context.Request.Body, type, context.RequestAborted) is { } request)
            {
                await Task.Yield(); // a body that came late has brought the request back to the socket's thread
                return request;
            }
        }
        catch (JsonException)
        {
            // Refused below, as the text 'null' is.
        }

        await RefuseAsync(context, AdminError.BadRequest($"The body must be {example}."));
        return null;
    }

    public static Task AnswerAsync<T>(HttpContext context, T answer, JsonTypeInfo<T> type, string contentType = "application/json")
    {
        context.Response.Headers.CacheControl = "no-store";
        context.Response.ContentType = contentType;
        return context.Response.Body.WriteAsync(JsonSerializer.SerializeToUtf8Bytes(answer, type), context.RequestAborted).AsTask();
    }

    public static Task RefuseAsync(HttpContext context, AdminError refusal)
    {
        context.Response.StatusCode = refusal.Status;
        return AnswerAsync(context, refusal, AdminJson.Default.AdminError, "application/problem+json");
    }
}

/// <summary>The JSON format of the requests and answers.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AcceptedStorage))]
[JsonSerializable(typeof(AdminError))]
[JsonSerializable(typeof(BackupRequest))]
[JsonSerializable(typeof(ClusterView))]
[JsonSerializable(typeof(CoordinatorRequest))]
[JsonSerializable(typeof(EndAllRequest))]
[JsonSerializable(typeof(DropLockedRequest))]
[JsonSerializable(typeof(DropLockedAnswer))]
[JsonSerializable(typeof(ExpireUnlistedRequest))]
[JsonSerializable(typeof(ExpireUnlistedAnswer))]
[JsonSerializable(typeof(HealthModeRequest))]
[JsonSerializable(typeof(IReadOnlyList<HistoryStep>))]
[JsonSerializable(typeof(IReadOnlyList<RecentEvent>))]
[JsonSerializable(typeof(MoveView))]
[JsonSerializable(typeof(MoveOutRequest))]
[JsonSerializable(typeof(PoolAnswer))]
[JsonSerializable(typeof(PoolRequest))]
[JsonSerializable(typeof(RequestReport))]
[JsonSerializable(typeof(SessionCount))]
[JsonSerializable(typeof(SessionStory))]
[JsonSerializable(typeof(StatusView))]
[JsonSerializable(typeof(StopAnswer))]
[JsonSerializable(typeof(StopRequest))]
[JsonSerializable(typeof(EndRequest))]
[JsonSerializable(typeof(EndStep))]
[JsonSerializable(typeof(WhyRequest))]
internal sealed partial class AdminJson : JsonSerializerContext;

/// <summary>Decides who may use the admin endpoints. Changes need the Unix socket. Web pages cannot read answers of the admin port.</summary>
/// <param name="listenAddress">The configured address of the admin port, which the Host header may contain.</param>
/// <param name="isSocket">Whether a request came through the Unix socket. Only root and the user of the server can open it.</param>
internal sealed class AdminGuard(string listenAddress, Func<HttpContext, bool> isSocket)
{
    /// <summary>The same endpoint behind this check.</summary>
    public AdminEndpoint Protect(AdminEndpoint endpoint) => endpoint with
    {
        HandleAsync = context => FindRefusal(context) is { } refusal
            ? AdminHttp.RefuseAsync(context, new AdminError("Forbidden", StatusCodes.Status403Forbidden, refusal))
            : endpoint.HandleAsync(context),
    };

    private string? FindRefusal(HttpContext context) =>
        isSocket(context) ? null
        : !HttpMethods.IsGet(context.Request.Method) ? "This port changes nothing. Use the Unix socket (admin.socket), as the command 'holdfast' does."
        : CrossSiteGuard.HasOrigin(context.Request) ? "Web pages may not ask for this (the request has an Origin)."
        : !CrossSiteGuard.NamesLoopback(context.Request) && !IsOwnName(context) ? "The Host header must name this listener's own address or loopback."
        : null;

    private bool IsOwnName(HttpContext context)
    {
        var host = context.Request.Host.Host;
        return IPAddress.TryParse(host, out var address)
            ? Plain(address).Equals(Plain(context.Connection.LocalIpAddress ?? IPAddress.None))
            : host.Length > 0 && (host.Equals(listenAddress, StringComparison.OrdinalIgnoreCase) || host.Equals(Environment.MachineName, StringComparison.OrdinalIgnoreCase));
    }

    private static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
