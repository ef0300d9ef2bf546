using System.Security.Authentication;
using System.Text.RegularExpressions;
using Holdfast.Storage;
using StackExchange.Redis;

namespace Holdfast.Move.Old;

/// <summary>Puts the failures of an old store into words. Its own texts are not passed on, because they can quote keys.</summary>
internal static partial class OldFailures
{
    private const string Forbidding = "forbids";
    private const string Lacking = "lacks or has renamed";
    private const string Password =
        "refuses the credentials: check the user in the URL, and the password in move.password_file or the URL";

    public static bool IsOfLibrary(Exception failure) =>
        failure
            is RedisException
                or RedisTimeoutException
                or RedisCommandException
                or ObjectDisposedException
                or TaskCanceledException;

    /// <summary>A missing right is no outage, so no client waits for its end.</summary>
    /// <param name="cause">The result of <see cref="Explain"/> or <see cref="ExplainHandshake"/>.</param>
    public static bool IsPermanent(string cause) =>
        cause.StartsWith(Forbidding, StringComparison.Ordinal) || cause.StartsWith(Lacking, StringComparison.Ordinal);

    /// <summary>Whether a failure shows that the server runs.</summary>
    public static bool IsRefusal(StoreFailedException failure) =>
        failure.IsPermanent || failure.Message.Contains(Password, StringComparison.Ordinal);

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
            RedisCommandException => $"does not take {command}: name the primary, and not a replica",
            ObjectDisposedException or TaskCanceledException => "has changed its primary while a command was under way",
            _ => "does not answer within move.timeout",
        };

    /// <summary>The same for a connection that was never ready. Returns null if the exception tells enough.</summary>
    /// <param name="log">What the library has noted meanwhile.</param>
    public static string? ExplainHandshake(RedisConnectionException failure, string log, bool isSocket)
    {
        if (RefusedRight().Match($"{log}\n{failure}") is { Success: true } refusal)
        {
            return ExplainReply(refusal.Value, "a command that each connection sends");
        }

        return isSocket && failure.FailureType != ConnectionFailureType.AuthenticationFailure
            ? "cannot be reached: check that it runs, and that Holdfast's user may open its socket"
            : null;
    }

    /// <param name="what">A command, or several.</param>
    public static string Forbids(string what) => $"{Forbidding} {what}: the move needs a user with all keys and all commands";

    private static string ExplainReply(string error, string command) =>
        error.Split(' ')[0] switch
        {
            "NOAUTH" or "WRONGPASS" => Password,
            _ when RefusedCommand().Match(error) is { Success: true } refused => Forbids(
                refused.Groups[1].Value.ToUpperInvariant()
            ),
            "NOPERM" => Forbids(error.Contains("key", StringComparison.Ordinal) ? "some keys" : command),
            _ when error.Contains("The user executing the script", StringComparison.Ordinal)
                    || error.Contains("ACL failure", StringComparison.Ordinal) => Forbids(
                "a command or a key in the move's script"
            ),
            "READONLY" or "MASTERDOWN" => "is a replica: name its primary",
            "OOM" => "has no memory for more: raise its maxmemory",
            "LOADING" => "is still loading its data",
            "BUSY" => "is busy with a script",
            "MISCONF" => "takes no writes, because it cannot save its data",
            _ when error.Contains("unknown command", StringComparison.OrdinalIgnoreCase)
                    || error.Contains("Unknown Redis command", StringComparison.Ordinal) =>
                $"{Lacking} {command} or a command in it",
            _ => $"answers {command} with an error: look at its log, its limits, and the rights of the move's user",
        };

    private static AuthenticationException? FindTlsFailure(Exception? failure) =>
        failure is null ? null : FindTlsFailure(failure.InnerException) ?? failure as AuthenticationException;

    [GeneratedRegex("NOPERM [^\r\n]*")]
    private static partial Regex RefusedRight();

    [GeneratedRegex("has no permissions to run the '([a-z|]{1,40})' command")]
    private static partial Regex RefusedCommand();
}
