using Holdfast.Telemetry.Writers;

namespace Holdfast.Telemetry;

/// <summary>The answer of <c>GET /admin/requests</c>. Counts start at zero with the process.</summary>
/// <param name="Seconds">How long the process has counted.</param>
internal sealed record RequestReport(double Seconds, IReadOnlyList<RequestCount> Requests)
{
    /// <summary>They cover only the last minute. A server of an older version sends none.</summary>
    public WriterReport? Writers { get; init; }
}

internal sealed record RequestCount(string Method, int Status, long Count);
