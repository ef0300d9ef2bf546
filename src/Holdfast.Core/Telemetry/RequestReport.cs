using Holdfast.Telemetry.Prefixes;
using Holdfast.Telemetry.Writers;

namespace Holdfast.Telemetry;

/// <summary>The answer of <c>GET /admin/requests</c>. Counts start at zero with the process.</summary>
/// <param name="Seconds">How long the process has counted.</param>
public sealed record RequestReport(double Seconds, IReadOnlyList<RequestCount> Requests)
{
    /// <summary>They cover only the last minute.</summary>
    public required WriterReport Writers { get; init; }

    /// <inheritdoc cref="Writers"/>
    public required PrefixReport Prefixes { get; init; }

    /// <summary>The Redis commands by name. <see cref="Requests"/> has them too, as the HTTP requests that would do the same.</summary>
    public required IReadOnlyList<CommandCount> Commands { get; init; }

    /// <summary>Only the requests of HTTP clients.</summary>
    public required IReadOnlyList<RequestCount> HttpRequests { get; init; }
}

public sealed record RequestCount(string Method, int Status, long Count);

/// <param name="Result">As in <c>holdfast_redis_commands_total</c>.</param>
public sealed record CommandCount(string Command, string Result, long Count);
