using System.Net;
using Holdfast.Options;
using Holdfast.Storage;

namespace Holdfast.Move.Old;

/// <summary>Finds the primary of an old store, and checks it before it gets a request. Thread-safe.</summary>
/// <remarks>
/// The library reconnects by itself, and a connection survives a change of role. So each script first compares the server's role
/// and replication id with the recorded ones, and touches no key if either has changed. Each failure is a
/// <see cref="StoreFailedException"/>.
/// </remarks>
internal sealed class OldPrimary : IAsyncDisposable
{
    /// <summary>A primary that is refused is not connected to for each request.</summary>
    private static readonly TimeSpan s_pauseAfterRefusal = TimeSpan.FromMilliseconds(250);

    /// <summary>Where the operator gives the URL.</summary>
    private readonly string _urlPlace;
    private readonly OldLogin _login;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private readonly Sentinels? _sentinels;
    private readonly Lock _lock = new();
    private Attempt? _attempt;
    private EndPoint? _named;
    private volatile bool _isDisposed;

    /// <param name="isTarget">True for the Redis of a move out. <c>move.password</c> may then be left from a move in, so the URL wins.</param>
    /// <exception cref="IOException">A file of <c>move.tls</c> cannot be used.</exception>
    public OldPrimary(RedisUrl url, MoveOptions options, TimeProvider time, bool isTarget = false)
    {
        (Name, _urlPlace) = isTarget ? ($"the new store {url}", "'holdfast move out'") : ($"the old store {url}", "--from");
        (_timeout, _time) = (options.Timeout, time);
        _login = new(
            url.User,
            () => (isTarget ? url.Password : null) ?? options.ReadPassword?.Invoke() ?? options.Password ?? url.Password,
            url.UsesTls ? options.ReadTls() : null
        );
        OldLogin ofSentinels = new(null, () => options.ReadSentinelPassword?.Invoke() ?? options.SentinelPassword, _login.Tls);
        _sentinels = url.SentinelName is null ? null : new(url, ofSentinels, options.Timeout, time);
        _named = _sentinels is null ? url.Servers[0] : null;
    }

    /// <summary>The primary that any instance of the move has seen last; null if none. News of another one ends the connection.</summary>
    public OldServer? Known
    {
        get;
        set
        {
            lock (_lock)
            {
                var isNews = field is not null && value?.Run != field.Run;
                field = value;
                if (isNews && _attempt?.Primary?.Identity.Run != value?.Run)
                {
                    Drop();
                }
            }
        }
    }

    /// <summary>Begins the message of a failure.</summary>
    public string Name { get; }

    public OldLogin Login => _login;

    /// <summary>Whether requests still take this connection.</summary>
    public bool Is(OldConnection connection) => !_isDisposed && Volatile.Read(ref _attempt)?.Connection == connection;

    /// <summary>Callers share an attempt, and get the same result until it is dropped.</summary>
    public async ValueTask<CheckedPrimary> GetAsync()
    {
        if (_named is null)
        {
            await FollowSentinelsAsync();
        }

        Task<CheckedPrimary> checking;
        lock (_lock)
        {
            if (_attempt is null || (_attempt.Checking.IsFaulted && _time.GetElapsedTime(_attempt.BeganAt) > s_pauseAfterRefusal))
            {
                Drop();
                OldConnection connection = new(_named!, Name, _login, _timeout);
                Attempt attempt = _attempt = new(connection, _time.GetTimestamp());
                attempt.Checking = CheckAsync(attempt);
            }

            checking = _attempt.Checking;
        }

        return await checking;
    }

    /// <summary>Says that a connection no longer leads to the primary that was checked. The next one may, if the name has moved.</summary>
    public void Drop(CheckedPrimary changed)
    {
        lock (_lock)
        {
            if (_attempt?.Connection == changed.Connection)
            {
                Drop();
            }
        }
    }

    /// <summary>Leaves the primary if the Sentinels name another one. Does nothing without Sentinels.</summary>
    public async Task FollowSentinelsAsync()
    {
        var primary = _sentinels is null ? _named : await _sentinels.FindPrimaryAsync();
        lock (_lock)
        {
            if (!primary!.Equals(_named))
            {
                _named = primary;
                Drop();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await (_attempt?.Connection.DisposeAsync() ?? default);
        await (_sentinels?.DisposeAsync() ?? default);
    }

    /// <summary>Call it with the lock.</summary>
    private void Drop()
    {
        if (_attempt is { Connection: var connection })
        {
            _ = Task.Run(() => connection.DisposeAsync().AsTask());
            _attempt = null;
        }
    }

    private async Task<CheckedPrimary> CheckAsync(Attempt attempt) => attempt.Primary = await CheckAsync(attempt.Connection);

    private async Task<CheckedPrimary> CheckAsync(OldConnection connection)
    {
        var server = await connection.ReadInfoAsync("server");
        if (server.HasOnlyStrings)
        {
            return new(connection, server, new(""));
        }

        if (server.Mode != "standalone" || server.RedisMajor < 5)
        {
            var remedy =
                server.Mode == "sentinel"
                    ? "write redis+sentinel://HOST:PORT/NAME"
                    : "a move needs a single primary of version 5 or later";
            throw new StoreFailedException($"{Name} is {server.Product} in the mode '{server.Mode}': {remedy}");
        }

        var replication = await connection.ReadInfoAsync("replication");
        if (replication.IsReplica)
        {
            throw new StoreFailedException(
                $"{Name} is a replica, and could serve deleted sessions: name its primary in {_urlPlace}, or its Sentinels"
            );
        }

        CheckedPrimary found = new(connection, server, replication);
        if (Known?.HasReplaced(found.Identity) == true)
        {
            throw new StoreFailedException(
                $"{Name} leads to a former primary, whose replica was promoted: name that one in {_urlPlace}, or the Sentinels"
            );
        }

        if (
            Known?.MayHaveReturnedAs(server, replication) == true
            && !(await connection.ReadInfoAsync("commandstats")).WasPromoted
        )
        {
            throw new StoreFailedException(
                $"{Name} has just restarted, and a replica may have replaced it: it is used when a replica follows it again, "
                    + $"or {OldServer.DemotionSeconds} s after its start"
            );
        }

        return found;
    }

    private sealed record Attempt(OldConnection Connection, long BeganAt)
    {
        public Task<CheckedPrimary> Checking { get; set; } = null!;

        /// <summary>Null unless the check has passed.</summary>
        public CheckedPrimary? Primary { get; set; }
    }
}

/// <summary>A connection, and what its server said when it was checked.</summary>
/// <param name="Server">The section <c>server</c> of <c>INFO</c>.</param>
/// <param name="Replication">The section <c>replication</c>.</param>
internal sealed record CheckedPrimary(OldConnection Connection, OldInfo Server, OldInfo Replication)
{
    public OldServer Identity { get; } = OldServer.Of(Server, Replication);
}
