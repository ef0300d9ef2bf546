using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Holdfast.Configuration;
using Holdfast.Health;
using Holdfast.Peers;
using Holdfast.Protocols.Http;

namespace Holdfast.Admin;

/// <summary>/healthz: alive, in Kask's shape. /readyz: whether to send requests here. /openapi: the API's description.</summary>
/// <param name="options">Their limits are part of the description.</param>
/// <param name="health">Null for the endpoints that answer while the store is being opened.</param>
/// <param name="peers">Null then too, and for an engine that has only one instance.</param>
/// <param name="isAdmin">Whether a request came to the admin listener. Only its answers contain the reason, because the reason names
/// hosts.</param>
internal sealed class ServiceEndpoints(HoldfastOptions options, ServiceHealth? health, PeerWatch? peers, Depooling depooling, Func<HttpContext, bool> isAdmin)
{
    private readonly byte[] _health = Encoding.UTF8.GetBytes(
        $$"""
        {
          "version": "{{BuildInfo.Version}}",
          "build_date": "{{BuildInfo.Date}}",
          "build_host": "{{BuildInfo.Host}}",
          "go_version": "{{BuildInfo.Runtime}}"
        }
        """);

    private byte[] Description => field ??= Describe(options);

    /// <remarks>
    /// Kask listens only after it has logged in to Cassandra, so its pods take this path on the main port for their readiness. There
    /// it has the status of <c>/readyz</c>. An early 200 would let a rollout with a wrong password replace all good pods.
    /// </remarks>
    public async Task HealthAsync(HttpContext context)
    {
        var isWell = !options.Service.ReplacesKask || isAdmin(context) || (await CheckAsync()).IsReady;
        await SendAsync(context, isWell ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable, ProblemDetails.Json, _health);
    }

    public async Task ReadyAsync(HttpContext context)
    {
        if (peers is not null && context.Request.Headers.ContainsKey(PeerAnswer.Header))
        {
            var answer = JsonSerializer.SerializeToUtf8Bytes(peers.Answer(), PeerJson.Default.PeerAnswer);
            await SendAsync(context, StatusCodes.Status200OK, ProblemDetails.Json, answer);
            return;
        }

        var (ready, status) = await CheckAsync();
        var reason = !ready && isAdmin(context) && (depooling.Current?.Reason ?? FindProblem()) is { } why ? $",\n  \"reason\": \"{Escape(why)}\"" : "";
        var body = Encoding.UTF8.GetBytes($"{{\n  \"status\": \"{status}\"{reason}\n}}\n");
        await SendAsync(context, ready ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable, ProblemDetails.Json, body);
    }

    /// <summary>Kask sends YAML here. JSON is valid YAML, so only the content type differs.</summary>
    public Task DescriptionAsync(HttpContext context) => SendAsync(
        context, StatusCodes.Status200OK,
        context.Request.Headers.Accept.ToString().Contains(ProblemDetails.Json, StringComparison.OrdinalIgnoreCase) ? ProblemDetails.Json : "application/x-yaml",
        Description);

    public Task DescriptionAsJsonAsync(HttpContext context) => SendAsync(context, StatusCodes.Status200OK, ProblemDetails.Json, Description);

    private ValueTask<(bool IsReady, string Status)> CheckAsync() => health?.CheckAsync() ?? new((false, "starting"));

    private string? FindProblem() => health is null ? StorageProbe.NotOpenYet : health.LeftPool ?? health.StorageProblem;

    private static byte[] Describe(HoldfastOptions options)
    {
        using StreamReader resource = new(typeof(HttpRouter).Assembly.GetManifestResourceStream("Holdfast.Protocols.Http.openapi.json")!);
        var (limits, service) = (options.Limits, options.Service);
        var text = resource.ReadToEnd()
            .Replace("$VERSION", BuildInfo.Version, StringComparison.Ordinal)
            .Replace("$MAX_KEY_BYTES", limits.MaxKeyBytes.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
            .Replace("$MAX_VALUE_BYTES", limits.MaxValueBytes.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
            .Replace("$DEFAULT_TTL", service.DefaultTtl.Seconds.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
            .Replace("$MAX_TTL", limits.MaxTtl.IsNever ? "0 never expires." : $"At most {limits.MaxTtl.Seconds}.", StringComparison.Ordinal)
            .Replace("$BASE_URI", Escape(service.BaseUri), StringComparison.Ordinal)
            .Replace("$SERVICE_NAME", Escape(service.ServiceName), StringComparison.Ordinal);
        return Encoding.UTF8.GetBytes(text);
    }

    private static string Escape(string text) => JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).ToString();

    private static async Task SendAsync(HttpContext context, int status, string contentType, ReadOnlyMemory<byte> body)
    {
        var response = context.Response;
        response.StatusCode = status;
        response.Headers.ContentType = contentType;
        response.Headers.CacheControl = HeaderValues.NoStore;
        response.ContentLength = body.Length;
        await response.BodyWriter.WriteAsync(body, context.RequestAborted);
    }
}
