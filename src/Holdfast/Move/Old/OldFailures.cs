using System.Security.Authentication;
using StackExchange.Redis;

namespace Holdfast.Move.Old;

/// <summary>Puts the failures of an old store into words. Its own texts are not passed on, because they can quote keys.</summary>
internal static class OldFailures
{
    private const string Password =
        "refuses the login: check the user in the URL, and the password in move.password_file or the URL";

    /// <summary>Returns the rest of a sentence that begins with the store.</summary>
    public static string Explain(Exception failure, string command) =>
        failure switch
        {
            RedisServerException => ExplainReply(failure.Message, command),
            RedisConnectionException when FindTlsFailure(failure) is { } tls =>
                $"fails the TLS handshake ({tls.Message.TrimEnd('.')}): check move.tls",
            RedisConnectionException { FailureType: ConnectionFailureType.AuthenticationFailure } => Password,
            RedisConnectionException =>
                "cannot be reached: check that it runs, that this port speaks the Redis protocol, and whether it needs TLS (rediss://)",
            RedisCommandException => $"does not take {command}: name the primary, and not a replica or a sentinel",
            _ => "does not answer within move.timeout",
        };

    private static string ExplainReply(string error, string command) =>
        error.Split(' ')[0] switch
        {
            "NOAUTH" or "WRONGPASS" => Password,
            "NOPERM" => $"forbids {command}: the move needs a user with all keys and all commands",
            "READONLY" => "is a replica: name its primary",
            "OOM" => "has no memory for more: raise its maxmemory",
            "LOADING" => "is still loading its data",
            "BUSY" => "is busy with a script",
            "MISCONF" => "takes no writes, because it cannot save its data",
            _ when error.Contains("unknown command", StringComparison.OrdinalIgnoreCase) =>
                $"lacks or has renamed {command} or a command in it",
            _ => $"answers {command} with an error: look at its log, its limits, and the rights of the move's user",
        };

    private static AuthenticationException? FindTlsFailure(Exception? failure) =>
        failure is null ? null : failure as AuthenticationException ?? FindTlsFailure(failure.InnerException);
}
