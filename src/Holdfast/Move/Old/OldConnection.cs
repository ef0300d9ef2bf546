using Holdfast.Configuration;
using Holdfast.Sessions;
using StackExchange.Redis;

namespace Holdfast.Move.Old;

/// <summary>The connection to an old store. It is opened at the first command. Each failure is a <see cref="StoreFailedException"/>.</summary>
internal sealed class OldConnection : IAsyncDisposable
{
    /// <summary>What the library sends by itself. It would show in the statistics that <c>move check</c> reads.</summary>
    private static readonly HashSet<string> s_unwanted = ["SUBSCRIBE", "PUBLISH", "CONFIG", "CLUSTER", "SENTINEL"];

    private readonly ConfigurationOptions _options;
    private readonly Lock _lock = new();
    private Task<ConnectionMultiplexer>? _connecting;

    /// <exception cref="IOException">A file of <c>move.tls</c> cannot be used.</exception>
    public OldConnection(RedisUrl url, MoveOptions options)
    {
        Url = url;
        var timeoutMs = (int)options.Timeout.TotalMilliseconds;
        _options = new()
        {
            EndPoints = { { url.Host, url.Port } },
            User = url.User,
            Password = options.Password ?? url.Password,
            Ssl = url.UsesTls,
            SslHost = url.UsesTls ? url.Host : null,
            ClientName = "holdfast-move",
            Protocol = RedisProtocol.Resp2,
            CommandMap = CommandMap.Create(s_unwanted, available: false),
            TieBreaker = "",
            ConfigurationChannel = "",
            AllowAdmin = true,
            AbortOnConnectFail = true,
            ConnectRetry = 1,
            ConnectTimeout = timeoutMs,
            AsyncTimeout = timeoutMs,
            SyncTimeout = timeoutMs,
            ReconnectRetryPolicy = new LinearRetry(500),
            IncludeDetailInExceptions = false,
        };
        if (url.UsesTls)
        {
            var tls = OldTls.Read(url.Host, options);
            _options.SslClientAuthenticationOptions = _ => tls;
        }
    }

    public RedisUrl Url { get; }

    public Task<RedisResult> ExecuteAsync(int database, string command, params object[] arguments) =>
        RunAsync(command, redis => redis.GetDatabase(database).ExecuteAsync(command, arguments));

    public Task<RedisResult> EvaluateAsync(string script, RedisKey[] keys, RedisValue[] arguments) =>
        RunAsync("EVAL", redis => redis.GetDatabase(0).ScriptEvaluateAsync(script, keys, arguments));

    /// <summary>
    /// Call this before a write. The library would keep a command until it has a connection, even if the caller has given up by then.
    /// </summary>
    public async Task WaitUntilConnectedAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_connecting is not { IsCompletedSuccessfully: true } connected || !(await connected).IsConnected)
        {
            await ExecuteAsync(0, "EXISTS", "holdfast:connected").WaitAsync(cancellationToken);
        }
    }

    /// <summary>Whether database 0 has a key.</summary>
    public async Task<bool> ExistsAsync(string key) => (long)await ExecuteAsync(0, "EXISTS", key) == 1;

    public async ValueTask DisposeAsync()
    {
        if (_connecting is { } connecting)
        {
            await ((Task)connecting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (connecting.IsCompletedSuccessfully)
            {
                await (await connecting).DisposeAsync();
            }
        }
    }

    private async Task<RedisResult> RunAsync(string command, Func<ConnectionMultiplexer, Task<RedisResult>> send)
    {
        // The library may block, and requests arrive on the threads that read the sockets.
        await Task.Yield();
        try
        {
            return await send(await ConnectAsync());
        }
        catch (Exception failure)
            when (failure is RedisException or RedisTimeoutException or RedisCommandException or ObjectDisposedException)
        {
            var isFull = failure is RedisServerException && failure.Message.StartsWith("OOM", StringComparison.Ordinal);
            throw new StoreFailedException(
                $"the old store {Url} {OldFailures.Explain(failure, command)}",
                isFull ? StoreStatus.OutOfSpace : StoreStatus.Unavailable
            );
        }
    }

    /// <summary>Callers share an attempt. After the first success, the library connects again by itself.</summary>
    private Task<ConnectionMultiplexer> ConnectAsync()
    {
        lock (_lock)
        {
            return _connecting is null or { IsFaulted: true }
                ? _connecting = ConnectionMultiplexer.ConnectAsync(_options)
                : _connecting;
        }
    }
}
