using System.Security.Authentication;
using System.Security.Cryptography;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;

namespace Holdfast.AspNetCore.Storage;

/// <summary>Stops the start if Holdfast refuses what the package needs. An outage only causes a warning.</summary>
/// <param name="ttl">The longest that the package will ask for.</param>
internal sealed class StartCheck(Connection connection, TimeSpan ttl) : IHostedService
{
    private const string Trial = """
        redis.call('HSET', KEYS[1], 'a', redis.call('HLEN', KEYS[1]), 'b', '')
        redis.call('HDEL', KEYS[1], 'b')
        local longest = redis.pcall('PEXPIRE', KEYS[1], ARGV[1])
        redis.call('PEXPIRE', KEYS[1], 1000)
        return longest
        """;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    /// <summary>What the package does at each start, once Holdfast has passed the check.</summary>
    public Func<Task> Afterwards { get; init; } = () => Task.CompletedTask;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var prefix = connection.Prefix;
        try
        {
            await CheckAsync().WaitAsync(s_timeout, TimeProvider.System, cancellationToken);
        }
        catch (RedisConnectionException refusal) when (FindCause(refusal) is { } cause)
        {
            throw new InvalidOperationException(cause, refusal);
        }
        catch (Exception failure)
            when (Connection.IsOutage(failure) || Connection.IsDiskFull(failure) || failure is CryptographicException)
        {
            connection.Logger.NotChecked(failure);
        }
        catch (RedisServerException refusal) when (refusal.Message.Contains("max_ttl", StringComparison.Ordinal))
        {
            throw new InvalidOperationException(
                $"The keys '{prefix}*' need a TTL of up to {Math.Ceiling(ttl.TotalDays)} days. Raise limits.max_ttl of Holdfast, or remove it.",
                refusal
            );
        }
        catch (RedisServerException refusal)
        {
            throw new InvalidOperationException(
                $"Holdfast must run scripts that read, write and delete the keys '{prefix}*'. On Cassandra, add that pattern to "
                    + $"cassandra.atomic_keys, or add defaultDatabase=1 to the connection string. Holdfast answered: {refusal.Message}",
                refusal
            );
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Returns null for a failure that can pass.</summary>
    private static string? FindCause(Exception? failure) =>
        failure switch
        {
            null => null,
            AuthenticationException => $"The certificate of Holdfast is not accepted: {failure.Message}",
            { Message: var text }
                when text.Contains("WRONGPASS", StringComparison.Ordinal) || text.Contains("NOAUTH", StringComparison.Ordinal) =>
                "Holdfast refuses the password of the connection string, or the string has none. Give it redis.password, or a token of the access file.",
            _ => FindCause(failure.InnerException),
        };

    private async Task CheckAsync()
    {
        try
        {
            await connection.ConnectOnceAsync();
        }
        catch (RedisConnectionException failure) when (FindCause(failure) is null)
        {
            // Holdfast may be starting too. The trial waits for it.
        }

        await connection.RunAsync(Trial, connection.NewTrialKey(), (long)ttl.TotalMilliseconds);
        await Afterwards();
    }
}
