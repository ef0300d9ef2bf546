using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace Holdfast.AspNetCore.Storage;

/// <summary>One connection to Holdfast, which is replaced if it stays silent while a new one answers. Thread-safe.</summary>
/// <remarks>
/// StackExchange.Redis drops a silent connection only after several timeouts of a command, and commands here wait for minutes. Silence alone
/// proves nothing, because Holdfast is also silent while its storage is away. A trial on a new connection then waits too.
/// </remarks>
/// <param name="trial">A command that needs the storage as those of this line do.</param>
internal sealed class Line(ConfigurationOptions options, Func<IDatabase, Task> trial, ILogger logger) : IDisposable
{
    /// <summary>A waiting command calls <see cref="NoteWait"/> so often.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_suspiciousSilence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_betweenTrials = TimeSpan.FromSeconds(10);

    /// <summary>An outage takes real time, even if the site's tests control the expiry of cookies.</summary>
    private static readonly TimeProvider s_time = TimeProvider.System;

    private readonly Lock _lock = new();
    private volatile Task<ConnectionMultiplexer> _current = ConnectionMultiplexer.ConnectAsync(options.Clone());
    private long _answeredAt = s_time.GetTimestamp();
    private long? _triedAt;
    private bool _isDisposed;

    public Task<ConnectionMultiplexer> Current => _current;

    public void NoteAnswer() => Volatile.Write(ref _answeredAt, s_time.GetTimestamp());

    /// <param name="began">When the waiting command was first sent.</param>
    public void NoteWait(long began)
    {
        lock (_lock)
        {
            var silence = s_time.GetElapsedTime(Math.Max(began, Volatile.Read(ref _answeredAt)));
            if (
                _isDisposed
                || silence < s_suspiciousSilence
                || (_triedAt is { } last && s_time.GetElapsedTime(last) < s_betweenTrials)
            )
            {
                return;
            }

            _triedAt = s_time.GetTimestamp();
        }

        _ = TryAnotherAsync();
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _ = CloseAsync(_current);
        }
    }

    private static async Task CloseAsync(Task<ConnectionMultiplexer> opening)
    {
        await using var redis = await opening.ConfigureAwait(false);
        await redis.CloseAsync(allowCommandsToComplete: false).ConfigureAwait(false);
    }

    private async Task TryAnotherAsync()
    {
        var (began, silent, other) = (s_time.GetTimestamp(), _current, ConnectionMultiplexer.ConnectAsync(options.Clone()));
        var hasAnswered = await AnswersAsync(other).ConfigureAwait(false);

        // At the end of an outage, both connections answer at about the same time.
        await Task.Delay(Tick, s_time).ConfigureAwait(false);
        lock (_lock)
        {
            var replaces = hasAnswered && !_isDisposed && _current == silent && Volatile.Read(ref _answeredAt) < began;
            if (replaces)
            {
                _current = other;
                logger.ConnectionReplaced();
            }

            _ = CloseAsync(replaces ? silent : other);
        }
    }

    private async Task<bool> AnswersAsync(Task<ConnectionMultiplexer> opening)
    {
        try
        {
            await trial((await opening.ConfigureAwait(false)).GetDatabase()).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (Connection.IsFailure(failure))
        {
            return !Connection.IsOutage(failure);
        }
    }
}
