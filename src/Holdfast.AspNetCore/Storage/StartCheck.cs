using System.Security.Cryptography;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;

namespace Holdfast.AspNetCore.Storage;

/// <summary>Stops the start if Holdfast refuses what the package needs. An outage only causes a warning.</summary>
internal sealed class StartCheck(Connection connection, string prefix) : IHostedService
{
    private const string Trial = """
        redis.call('HSET', KEYS[1], 'a', redis.call('HLEN', KEYS[1]), 'b', '')
        redis.call('HDEL', KEYS[1], 'b')
        return redis.call('PEXPIRE', KEYS[1], 1000)
        """;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await connection
                .RunAsync(Trial, $"{prefix}{RandomNumberGenerator.GetHexString(32, lowercase: true)}")
                .WaitAsync(s_timeout, TimeProvider.System, cancellationToken);
        }
        catch (Exception failure) when (Connection.IsOutage(failure) || Connection.IsDiskFull(failure))
        {
            connection.Logger.NotChecked(failure);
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
