using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace Holdfast.AspNetCore.Storage;

/// <summary>Sends commands to Holdfast, and repeats them through an outage. So each command must be safe to repeat.</summary>
/// <remarks>Reads have their own connection. In a failover, standbys answer them while writes wait.</remarks>
internal sealed class Connection : IDisposable
{
    /// <summary>As the default of <c>redis.storage_wait</c>. The site's connection string can override these.</summary>
    private const string Defaults = "asyncTimeout=150000,keepAlive=10,";

    private const int MaxBackgroundWrites = 1000;

    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(200);

    private readonly Task<ConnectionMultiplexer> _reads;
    private readonly Task<ConnectionMultiplexer> _writes;
    private readonly TimeSpan _timeout;
    private readonly HashSet<string> _renewing = [];

    public Connection(string connection, ILoggerFactory loggers)
    {
        var options = ConfigurationOptions.Parse(Defaults + connection);
        options.AbortOnConnectFail = false;
        options.IncludeDetailInExceptions = false; // the details have the key
        options.ReconnectRetryPolicy = new LinearRetry(1000);
        options.BacklogPolicy = BacklogPolicy.FailFast; // a page that its browser has left must not stay queued
        _timeout = TimeSpan.FromMilliseconds(options.AsyncTimeout);
        (_reads, _writes) = (ConnectionMultiplexer.ConnectAsync(options), ConnectionMultiplexer.ConnectAsync(options.Clone()));
        Logger = loggers.CreateLogger("Holdfast.AspNetCore");
    }

    public ILogger Logger { get; }

    public static bool IsFailure(Exception failure) => failure is RedisException or TimeoutException;

    public static bool IsDiskFull(Exception failure) => CodeOf(failure) == "OOM";

    public static bool IsOutage(Exception failure) =>
        failure is RedisConnectionException or TimeoutException || CodeOf(failure) is "LOADING" or "TRYAGAIN" or "INDOUBT";

    public Task<T> ReadAsync<T>(Func<IDatabase, Task<T>> read, CancellationToken cancellationToken) =>
        SendAsync(_reads, read, cancellationToken);

    /// <summary>A browser that leaves cancels no write, because the write may be its logout.</summary>
    public Task<T> WriteAsync<T>(Func<IDatabase, Task<T>> write) => SendAsync(_writes, write, CancellationToken.None);

    public async Task<long> RunAsync(string script, RedisKey key, params RedisValue[] arguments) =>
        (long)await WriteAsync(redis => redis.ScriptEvaluateAsync(script, [key], arguments));

    /// <summary>A renewal that fails leaves its login valid, so it must not fail the page.</summary>
    public async Task RenewOrWarnAsync(Func<Task> renew)
    {
        try
        {
            await renew();
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            Logger.NotRenewed(failure);
        }
    }

    /// <summary>Starts a renewal that no page waits for. While writes are held up, a later page makes up for a skipped one.</summary>
    public void RenewInBackground(string name, Func<Task> renew)
    {
        lock (_renewing)
        {
            if (_renewing.Count >= MaxBackgroundWrites || !_renewing.Add(name))
            {
                return;
            }
        }

        _ = RenewAsync(name, renew);
    }

    public void Dispose()
    {
        _ = CloseAsync(_reads);
        _ = CloseAsync(_writes);

        static async Task CloseAsync(Task<ConnectionMultiplexer> opening) => await (await opening).DisposeAsync();
    }

    private static string? CodeOf(Exception failure) => (failure as RedisServerException)?.Message.Split(' ')[0];

    private async Task RenewAsync(string name, Func<Task> renew)
    {
        try
        {
            await RenewOrWarnAsync(renew);
        }
        finally
        {
            lock (_renewing)
            {
                _renewing.Remove(name);
            }
        }
    }

    private async Task<T> SendAsync<T>(
        Task<ConnectionMultiplexer> opening,
        Func<IDatabase, Task<T>> send,
        CancellationToken cancellationToken
    )
    {
        var time = TimeProvider.System; // an outage takes real time, even if the site's tests control the expiry of cookies
        var began = time.GetTimestamp();
        var redis = await opening.WaitAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            try
            {
                var left = TimeSpan.FromTicks(Math.Max((_timeout - time.GetElapsedTime(began)).Ticks, s_retryPause.Ticks));
                return await send(redis.GetDatabase()).WaitAsync(left, time, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure) when (IsOutage(failure) && time.GetElapsedTime(began) < _timeout)
            {
                await Task.Delay(s_retryPause, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
