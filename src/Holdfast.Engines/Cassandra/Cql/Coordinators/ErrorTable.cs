using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>Maps errors of the protocol to outcomes.</summary>
internal static class ErrorTable
{
    /// <summary>The error Invalid has this text when Cassandra 4.1 or later refuses a write because of <c>data_disk_usage_percentage_fail_threshold</c>.</summary>
    private const string DiskFull = "disk usage exceeds failure threshold";

    /// <summary>
    /// The error WriteFailure has this text when ScyllaDB rejects a write because the disk of a replica is nearly full.
    /// </summary>
    private const string ScyllaDiskFull = "critical disk utilization";

    public static AttemptOutcome Read(ErrorResponse error) => error.Code switch
    {
        ErrorCode.Unavailable => AttemptOutcome.Unavailable,
        ErrorCode.IsBootstrapping => AttemptOutcome.IsBootstrapping,
        ErrorCode.Overloaded => AttemptOutcome.Overloaded,
        ErrorCode.ServerError or ErrorCode.ProtocolError or ErrorCode.Unprepared => AttemptOutcome.ServerError,
        ErrorCode.ReadTimeout => AttemptOutcome.ReadTimeout,
        ErrorCode.WriteTimeout or ErrorCode.CasWriteUnknown => AttemptOutcome.WriteTimeout,
        ErrorCode.ReadFailure => AttemptOutcome.ReadFailure,
        ErrorCode.WriteFailure when error.Message.Contains(ScyllaDiskFull, StringComparison.OrdinalIgnoreCase) =>
            AttemptOutcome.OutOfSpace,
        ErrorCode.WriteFailure => AttemptOutcome.WriteFailure,
        ErrorCode.Unauthorized => AttemptOutcome.Unauthorized,
        ErrorCode.Invalid when error.Message.Contains(DiskFull, StringComparison.OrdinalIgnoreCase) => AttemptOutcome.OutOfSpace,

        // Syntax and schema are the same on all coordinators.
        _ => AttemptOutcome.Refused,
    };
}
