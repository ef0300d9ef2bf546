using Holdfast.Operations;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Protocols.Http;

/// <summary>
/// Counts the work of the other door as the HTTP requests that do the same. Alerts, dashboards and the objective rest on Kask's request
/// metrics, and must see all clients. PATCH stands for a new life.
/// </summary>
public sealed class EquivalentRequests(RequestMetrics metrics) : IRequestCounter
{
    public void Count(Operation operation, Outcome outcome, TimeSpan duration)
    {
        var (method, success) = Describe(operation);
        var status = outcome switch
        {
            Outcome.Done => success,
            Outcome.Exists => StatusCodes.Status200OK,
            _ => ProblemDetails.For(outcome).Status,
        };
        metrics.Record(method, status, duration);
    }

    private static (string Method, int Success) Describe(Operation operation)
    {
        if ((operation & Operation.Write) != 0)
        {
            return (HttpMethods.Post, StatusCodes.Status201Created);
        }

        if ((operation & Operation.Delete) != 0)
        {
            return (HttpMethods.Delete, StatusCodes.Status204NoContent);
        }

        if ((operation & Operation.Renew) != 0)
        {
            return (HttpMethods.Patch, StatusCodes.Status200OK);
        }

        return (operation == Operation.None ? RequestMetrics.OtherMethod : HttpMethods.Get, StatusCodes.Status200OK);
    }
}
