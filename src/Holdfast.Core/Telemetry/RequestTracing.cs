using System.Diagnostics;

namespace Holdfast.Telemetry;

/// <summary>
/// The SERVER span of a session request, as in OpenTelemetry's conventions for HTTP. The span never contains the key: the name has the
/// route, and the path is redacted.
/// </summary>
public sealed class RequestTracing(string baseUri)
{
    public const string SourceName = "Holdfast";

    private static readonly ActivitySource s_source = new(SourceName);

    private readonly string _route = $"{baseUri}{{key}}";
    private readonly string _path = $"{baseUri}REDACTED";

    /// <summary>False while no exporter listens. A request then has only the cost of this check.</summary>
    public static bool IsWanted => s_source.HasListeners();

    /// <summary>Starts the span and makes it current. Returns null if the request is not traced.</summary>
    /// <param name="method">As the client sent it.</param>
    /// <param name="parent">The trace context from the client, or default.</param>
    public Activity? Begin(string method, string scheme, ActivityContext parent)
    {
        var label = RequestMetrics.MethodLabel(method);
        var verb = label == RequestMetrics.OtherMethod ? "HTTP" : label;
        var span = s_source.StartActivity($"{verb} {_route}", ActivityKind.Server, parent);
        if (span is { IsAllDataRequested: true })
        {
            span.SetTag("http.request.method", label);
            span.SetTag("http.route", _route);
            span.SetTag("url.path", _path);
            span.SetTag("url.scheme", scheme);
            span.SetTag("network.protocol.version", "1.1");
        }

        return span;
    }

    public static void End(Activity span, int status)
    {
        if (span.IsAllDataRequested)
        {
            span.SetTag("http.response.status_code", status);
            if (status >= 500 || status == RequestMetrics.ClientGone)
            {
                span.SetTag("error.type", status.ToString(System.Globalization.CultureInfo.InvariantCulture));
                span.SetStatus(ActivityStatusCode.Error);
            }
        }

        span.Dispose();
    }
}
