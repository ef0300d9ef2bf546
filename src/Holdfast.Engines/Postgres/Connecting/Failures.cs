using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using Npgsql;

namespace Holdfast.Engines.Postgres.Connecting;

/// <summary>What an exception of Npgsql means.</summary>
internal static class Failures
{
    /// <summary>For an operator. PostgreSQL quotes values only in the detail of an error, which is left out.</summary>
    public static string Explain(Exception failure) =>
        failure switch
        {
            PostgresException { SqlState: PostgresErrorCodes.InvalidPassword } error =>
                $"{error.MessageText}. Correct the password. A password_file is read again without a restart",
            PostgresException error => $"{error.MessageText} (SQLSTATE {error.SqlState})",
            OperationCanceledException or TimeoutException => "it does not answer",
            HopelessException => failure.Message,
            EndOfStreamException => "it has closed the connection",
            NpgsqlException or IOException when failure.InnerException is { } cause => Explain(cause),
            AuthenticationException =>
                $"{failure.Message.TrimEnd('.')}. The server's certificate must come from the authority in "
                    + "sslrootcert, and must name the host unless postgres.url has sslmode=verify-ca",
            NpgsqlException or SocketException or IOException or CryptographicException => failure.Message.TrimEnd('.'),
            UnauthorizedAccessException => failure.Message.TrimEnd('.'),
            _ => $"Npgsql failed with {failure.GetType().Name}",
        };

    public static bool IsDiskFull(Exception failure) => failure is PostgresException { SqlState: PostgresErrorCodes.DiskFull };

    public static bool IsStarting(Exception failure) =>
        failure is PostgresException { SqlState: PostgresErrorCodes.CannotConnectNow };

    /// <summary>True if another attempt would fail alike: a missing table or right, invalid data, a limit, a full disk.</summary>
    public static bool IsLasting(Exception failure) =>
        IsDiskFull(failure)
        || failure is HopelessException
        || (failure is PostgresException error && error.SqlState[..2] is "22" or "3F" or "42" or "54");
}
