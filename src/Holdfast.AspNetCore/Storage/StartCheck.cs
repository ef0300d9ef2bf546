using System.Security.Cryptography;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;

namespace Holdfast.AspNetCore.Storage;

/// <summary>Stops the start if Holdfast refuses what the package needs. An outage only causes a warning.</summary>
/// <param name="ttl">The longest that the package will ask for.</param>
internal sealed class StartCheck(Connection connection, string prefix, TimeSpan ttl) : IHostedService
{
    private const string Trial = """
        redis.call('HSET', KEYS[1], 'a', redis.call('HLEN', KEYS[1]), 'b', '')
        redis.call('HDEL', KEYS[1], 'b')
        local longest = redis.pcall('PEXPIRE', KEYS[1], ARGV[1])
        redis.call('PEXPIRE', KEYS[1], 1000)
        return longest
        """;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await connection
                .RunAsync(
                    Trial,
                    $"{prefix}{RandomNumberGenerator.GetHexString(32, lowercase: true)}",
                    (long)ttl.TotalMilliseconds
                )
                .WaitAsync(s_timeout, TimeProvider.System, cancellationToken);
        }
        catch (Exception failure) when (Connection.IsOutage(failure) || Connection.IsDiskFull(failure))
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
}
