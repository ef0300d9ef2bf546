using Holdfast.Engines.Postgres.Connecting;

namespace Holdfast.Engines.Postgres;

/// <summary>All log messages of the store. Event ids are stable. Keys, values and the password are never in a message.</summary>
internal static partial class StoreLog
{
    [LoggerMessage(EventId = 600, Message = "PostgreSQL at {Host} {State}")]
    public static partial void HostChanged(this ILogger logger, LogLevel level, HostAddress host, string state);

    [LoggerMessage(601, LogLevel.Information, "The tables in PostgreSQL were {How}, in format {Format}")]
    public static partial void TablesReady(this ILogger logger, string how, int format);

    [LoggerMessage(602, LogLevel.Error, "No session is served, because {Problem}")]
    public static partial void TablesUnusable(this ILogger logger, string problem);

    [LoggerMessage(603, LogLevel.Warning, "Expired sessions cannot be removed, so the table grows: {Problem}")]
    public static partial void SweepFailed(this ILogger logger, string problem);

    [LoggerMessage(
        604,
        LogLevel.Warning,
        "Other roles can delete or prolong sessions: {Roles}. Unless that is wanted, run REVOKE ALL ON holdfast_entries, "
            + "holdfast_receipts, holdfast_format FROM each of them"
    )]
    public static partial void OtherRolesCanWrite(this ILogger logger, string roles);

    [LoggerMessage(605, LogLevel.Error, "{Warning}")]
    public static partial void WritesLost(this ILogger logger, string warning);

    [LoggerMessage(
        606,
        LogLevel.Warning,
        "The functions in PostgreSQL are those of an earlier release, so keys that change often are slower. {Remedy}"
    )]
    public static partial void FunctionsAreOld(this ILogger logger, string remedy);

    [LoggerMessage(607, LogLevel.Warning, "{Warning}")]
    public static partial void VacuumHeldBack(this ILogger logger, string warning);

    [LoggerMessage(
        608,
        LogLevel.Warning,
        "The status cannot name what keeps vacuum from Holdfast's tables: {Problem}. Allow that for Holdfast's user, or monitor long transactions yourself"
    )]
    public static partial void VacuumUnchecked(this ILogger logger, string problem);

    [LoggerMessage(609, LogLevel.Warning, "{Warning}")]
    public static partial void ClockWrong(this ILogger logger, string warning);

    [LoggerMessage(610, LogLevel.Information, "The clocks of PostgreSQL's hosts and of this machine agree again")]
    public static partial void ClocksAgree(this ILogger logger);
}
