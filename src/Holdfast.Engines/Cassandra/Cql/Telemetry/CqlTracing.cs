using System.Diagnostics;
using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra.Cql.Telemetry;

/// <summary>
/// The CLIENT span of an attempt, by OpenTelemetry's conventions for Cassandra. Only for requests of a recorded trace. No attribute has a value
/// or the text of an error.
/// </summary>
internal sealed class CqlTracing(string keyspace)
{
    private static readonly ActivitySource s_source = new(CqlCluster.ActivitySourceName);

    /// <summary>The recorded span that a request belongs to; null for none.</summary>
    public static Activity? Caller() => s_source.HasListeners() && Activity.Current is { Recorded: true } caller ? caller : null;

    /// <summary>Begins the span of an attempt; null if its request is not traced.</summary>
    /// <param name="caller">The span of the caller; null for none.</param>
    /// <param name="statement">The statement.</param>
    /// <param name="coordinator">The coordinator.</param>
    /// <param name="ordinal">1 for the first attempt.</param>
    /// <param name="isSpeculative">True for a speculative attempt.</param>
    public Activity? Begin(Activity? caller, CqlStatement statement, Coordinator coordinator, int ordinal, bool isSpeculative)
    {
        if (caller is null)
        {
            return null;
        }

        // The current span of this thread may belong to another request.
        Activity? current = Activity.Current;
        Activity? span = s_source.StartActivity($"{statement.Attributes.Operation} {keyspace}", ActivityKind.Client, caller.Context);
        Activity.Current = current;
        if (span is not { IsAllDataRequested: true })
        {
            return span;
        }

        span.SetTag("db.system.name", "cassandra");
        span.SetTag("db.namespace", keyspace);
        span.SetTag("db.operation.name", statement.Attributes.Operation);
        span.SetTag("cassandra.consistency.level", statement.Attributes.Consistency);
        span.SetTag("cassandra.coordinator.id", coordinator.Id.ToString());
        span.SetTag("cassandra.coordinator.dc", coordinator.Host.DataCenter);
        span.SetTag("server.address", coordinator.Host.EndPoint.Address.ToString());
        span.SetTag("server.port", coordinator.Host.EndPoint.Port);
        span.SetTag("holdfast.attempt", ordinal);
        span.SetTag("holdfast.speculative", isSpeculative);
        return span;
    }

    /// <summary>Ends it, where there is one.</summary>
    public static void End(Activity? span, AttemptOutcome result)
    {
        if (span is null)
        {
            return;
        }

        if (result != AttemptOutcome.Success)
        {
            span.SetTag(StatementAttributes.ErrorType, StatementAttributes.Word(result));
            span.SetStatus(ActivityStatusCode.Error);
        }

        Activity? current = Activity.Current;
        span.Dispose();
        Activity.Current = current;
    }
}
