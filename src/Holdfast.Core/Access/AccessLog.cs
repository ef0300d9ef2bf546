namespace Holdfast.Access;

/// <summary>The log lines about <c>redis.password</c>.</summary>
internal static partial class AccessLog
{
    [LoggerMessage(1130, LogLevel.Information, "Clients with redis.password can read and change every session")]
    public static partial void PasswordGiven(this ILogger logger);

    [LoggerMessage(1131, LogLevel.Information, "redis.password has changed. Open Redis connections stay logged in")]
    public static partial void PasswordChanged(this ILogger logger);

    [LoggerMessage(1132, LogLevel.Error, "redis.password stays as it was: {Reason}")]
    public static partial void PasswordNotReloaded(this ILogger logger, string reason);

    [LoggerMessage(820, LogLevel.Warning, "In redis.password_file, {Warning}")]
    public static partial void DoubtfulPassword(this ILogger logger, string warning);
}
