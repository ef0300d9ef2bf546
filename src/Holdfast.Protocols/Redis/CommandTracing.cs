using System.Diagnostics;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Telemetry;

namespace Holdfast.Protocols.Redis;

/// <summary>The SERVER span of a command, with OpenTelemetry's attributes for databases. It has the command's name, and no argument.</summary>
internal static class CommandTracing
{
    private static readonly ActivitySource s_source = new(RequestTracing.SourceName);

    /// <summary>Starts the span, which does not become the current one. Returns null if the command is not traced.</summary>
    public static Activity? Begin(Command? command)
    {
        if (!s_source.HasListeners())
        {
            return null;
        }

        var name = command?.Name ?? CommandMetrics.UnknownName;
        var current = Activity.Current;
        var span = s_source.StartActivity(name, ActivityKind.Server);
        Activity.Current = current;
        if (span is { IsAllDataRequested: true })
        {
            span.SetTag("db.system.name", "redis");
            span.SetTag("db.operation.name", name);
        }

        return span;
    }

    public static void End(Activity? span, Outcome outcome)
    {
        if (span is { IsAllDataRequested: true } && CommandMetrics.IsFailure(outcome))
        {
            span.SetTag("error.type", outcome.ToString());
            span.SetStatus(ActivityStatusCode.Error);
        }

        span?.Dispose();
    }
}
