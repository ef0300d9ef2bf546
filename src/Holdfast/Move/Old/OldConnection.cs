using System.Net;
using System.Net.Sockets;
using Holdfast.Storage;
using StackExchange.Redis;
using StackExchange.Redis.Configuration;

namespace Holdfast.Move.Old;

/// <summary>The connection to one address. It is opened at the first command. Each failure is a <see cref="StoreFailedException"/>.</summary>
/// <remarks>
/// StackExchange.Redis shares one connection among all requests, reconnects, and loads scripts again. <c>RespClient</c> does none
/// of that. Subscribers use it all the same, because the library keeps no order between channels, and queues messages without a
/// limit.
/// </remarks>
internal sealed class OldConnection : IAsyncDisposable
{
    /// <summary>What the library sends by itself. It would show in the statistics that <c>move check</c> reads, and a Sentinel lacks ECHO.</summary>
    private static readonly HashSet<string> s_unwanted = ["SUBSCRIBE", "PUBLISH", "CONFIG", "CLUSTER", "ECHO"];

    private readonly ConfigurationOptions _options;
    private readonly string _name;
    private readonly Lock _lock = new();
    private readonly Lazy<OldConnection> _forBlocking;
    private Task<ConnectionMultiplexer>? _connecting;
    private bool _isDisposed;

    /// <param name="name">Begins the message of a failure, as in "the old store redis://old:6379".</param>
    public OldConnection(EndPoint server, string name, OldLogin login, TimeSpan timeout)
    {
        (Server, _name) = (server, name);
        _forBlocking = new(() => new(server, name, login, timeout));
        var timeoutMs = (int)timeout.TotalMilliseconds;
        var host = (server as DnsEndPoint)?.Host;
        _options = new()
        {
            EndPoints =
            {
                IPAddress.TryParse(host, out var address) ? new IPEndPoint(address, ((DnsEndPoint)server).Port) : server,
            },
            User = login.User,
            Defaults = new CurrentPassword(login.ReadPassword),
            Ssl = login.Tls is not null,
            SslHost = login.Tls is null ? null : host,
            SslClientAuthenticationOptions = login.Tls is null ? null : _ => login.Tls.OptionsFor(host!),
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
    }

    public EndPoint Server { get; }

    public Task<RedisResult> ExecuteAsync(int database, string command, params object[] arguments) =>
        RunAsync(command, redis => redis.GetDatabase(database).ExecuteAsync(command, arguments));

    /// <summary>For a command that needs no database. It also reaches a replica or a Sentinel.</summary>
    public Task<RedisResult> AskServerAsync(string command, params object[] arguments) =>
        RunAsync(command, redis => redis.GetServers()[0].ExecuteAsync(command, arguments));

    /// <summary>Uses a second connection, so that no other command waits behind this one.</summary>
    public Task ExecuteBlockingAsync(string command, params object[] arguments)
    {
        lock (_lock)
        {
            return (_isDisposed ? this : _forBlocking.Value).ExecuteAsync(0, command, arguments);
        }
    }

    public async Task<OldInfo> ReadInfoAsync(string section) => new((string?)await AskServerAsync("INFO", section) ?? "");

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

    /// <summary>Whether database 0 has a string. Unlike EXISTS, the question counts as a use, which keeps the key from being evicted.</summary>
    public async Task<bool> ExistsAsync(string key) => !(await ExecuteAsync(0, "GET", key)).IsNull;

    /// <summary>Fails the commands that are under way.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }

        await (_forBlocking.IsValueCreated ? _forBlocking.Value.DisposeAsync() : default);
        if (_connecting is { } connecting)
        {
            await ((Task)connecting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (connecting.IsCompletedSuccessfully)
            {
                await (await connecting).CloseAsync(allowCommandsToComplete: false);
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
        catch (Exception failure) when (OldFailures.IsOfLibrary(failure))
        {
            var isFull = failure is RedisServerException && failure.Message.StartsWith("OOM", StringComparison.Ordinal);
            throw Failure(OldFailures.Explain(failure, command), isFull ? StoreStatus.OutOfSpace : StoreStatus.Unavailable);
        }
    }

    private StoreFailedException Failure(string cause, StoreStatus status) =>
        new($"{_name} {cause}", status) { IsPermanent = OldFailures.IsPermanent(cause) };

    /// <summary>Callers share an attempt. After the first success, the library connects again by itself.</summary>
    private Task<ConnectionMultiplexer> ConnectAsync()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            return _connecting is null or { IsFaulted: true } ? _connecting = OpenAsync() : _connecting;
        }
    }

    /// <summary>The library's exception does not tell a missing right from a closed port, but its log does.</summary>
    private async Task<ConnectionMultiplexer> OpenAsync()
    {
        await using StringWriter log = new();
        try
        {
            return await ConnectionMultiplexer.ConnectAsync(_options, log);
        }
        catch (RedisConnectionException failure)
            when (OldFailures.ExplainHandshake(failure, log.ToString(), Server is UnixDomainSocketEndPoint) is { } cause)
        {
            throw Failure(cause, StoreStatus.Unavailable);
        }
    }

    /// <summary>The library asks this at each login, also when it connects again by itself.</summary>
    private sealed class CurrentPassword(Func<string?> read) : DefaultOptionsProvider
    {
        public override string? Password => read();
    }
}
