using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace Holdfast.AspNetCore.Storage;

/// <summary>Sends commands to Holdfast, and repeats them through an outage. So each command must be safe to repeat.</summary>
/// <remarks>Reads have their own connection. In a failover, standbys answer them while writes wait.</remarks>
internal sealed class Connection : IDisposable
{
    private const int MaxBackgroundWrites = 1000;

    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(200);

    private readonly ConfigurationOptions _options;
    private readonly Line _reads;
    private readonly Line _writes;
    private readonly TimeSpan _timeout;
    private readonly HashSet<string> _renewing = [];

    /// <param name="prefix">That of all keys which this connection may use.</param>
    public Connection(string connection, string prefix, ILoggerFactory loggers)
    {
        (_options, Prefix, Logger) = (ConnectionText.Parse(connection), prefix, loggers.CreateLogger("Holdfast.AspNetCore"));
        _timeout = TimeSpan.FromMilliseconds(_options.AsyncTimeout);
        _reads = new(_options, redis => redis.KeyExistsAsync(NewTrialKey()), Logger);
        _writes = new(_options, redis => redis.StringSetAsync(NewTrialKey(), "", Line.Tick, When.Always), Logger);
    }

    public string Prefix { get; }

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

    public string NewTrialKey() => Prefix + RandomNumberGenerator.GetHexString(32, lowercase: true);

    /// <summary>Connects once, and throws if that fails. On the other connections, a wrong password looks like an outage.</summary>
    public async Task ConnectOnceAsync()
    {
        var options = _options.Clone();
        (options.AbortOnConnectFail, options.ConnectRetry) = (true, 1);
        await using var redis = await ConnectionMultiplexer.ConnectAsync(options);
    }

    public void Dispose()
    {
        _reads.Dispose();
        _writes.Dispose();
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

    private async Task<T> SendAsync<T>(Line line, Func<IDatabase, Task<T>> send, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System; // an outage takes real time, even if the site's tests control the expiry of cookies
        var began = time.GetTimestamp();
        while (true)
        {
            var used = line.Current;
            try
            {
                var redis = await WaitAsync(used, used).ConfigureAwait(false);
                var reply = await WaitAsync(send(redis.GetDatabase()), used).ConfigureAwait(false);
                line.NoteAnswer();
                return reply;
            }
            catch (Exception failure)
                when ((IsOutage(failure) || line.Current != used) && !cancellationToken.IsCancellationRequested && !IsLate())
            {
                line.NoteWait(began);
                await Task.Delay(s_retryPause, time, cancellationToken).ConfigureAwait(false);
            }
        }

        bool IsLate() => time.GetElapsedTime(began) >= _timeout;

        async Task<TResult> WaitAsync<TResult>(Task<TResult> waiting, Task<ConnectionMultiplexer> used)
        {
            while (true)
            {
                await ((Task)waiting.WaitAsync(Line.Tick, time, cancellationToken)).ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing
                );
                if (waiting.IsCompleted)
                {
                    return await waiting.ConfigureAwait(false);
                }

                cancellationToken.ThrowIfCancellationRequested();
                line.NoteWait(began);
                if (line.Current != used || IsLate())
                {
                    throw new TimeoutException("Holdfast has not answered. See 'holdfast status'.");
                }
            }
        }
    }
}
