using Holdfast.Postgres.Connecting;
using Microsoft.Extensions.Logging;

namespace Holdfast.Postgres.Hosts;

/// <summary>Keeps asking all hosts what they are, and gives the answers to the <see cref="Election"/>. Thread-safe.</summary>
internal sealed class HostWatch : IAsyncDisposable
{
    /// <summary>Intervals are counted, not time, so that a pause of this process does not make a host look silent.</summary>
    private const int IntervalsUntilSilent = 5;

    /// <summary>After so many intervals, a question is asked again on a new connection.</summary>
    private const int IntervalsUntilReconnect = 25;

    private const int RoundsPerReplication = 5;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly Server[] _servers;
    private readonly Election _election;
    private readonly DatabaseClock _clock;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly long _started;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _watching;
    private CancellationTokenSource _replaced = new();
    private long _promotions;

    public HostWatch(Destination destination, string? password, TimeProvider time, ILogger logger)
    {
        _servers = [.. destination.Hosts.Select(host => new Server(host, destination.SettingsFor(host, password)))];
        _election = new Election(destination.Hosts);
        _clock = new DatabaseClock(time.GetUtcNow().ToUnixTimeMilliseconds());
        (_time, _logger, _started) = (time, logger, time.GetTimestamp());
        _watching = Task.WhenAll(_servers.Select((_, host) => Task.Run(() => WatchAsync(host))));
    }

    /// <summary>The steady clock of the reports.</summary>
    public TimeSpan Now => _time.GetElapsedTime(_started);

    /// <summary>The time of the primary; that of this machine until one has answered.</summary>
    public long NowMs => _clock.NowMs(Now);

    public CancellationToken Stopping => _stopping.Token;

    /// <summary>How often a primary was replaced while this instance watched.</summary>
    public long Promotions => Volatile.Read(ref _promotions);

    /// <summary>What the primary says about its standbys; null without a primary.</summary>
    public Replication? Replication => Read().FirstOrDefault(host => host.State == HostState.Primary)?.Answer!.Replication;

    public IReadOnlyList<HostReport> Read()
    {
        lock (_lock)
        {
            return [.. _election.Hosts];
        }
    }

    /// <inheritdoc cref="Election.Choose"/>
    public Primary? Choose()
    {
        lock (_lock)
        {
            return _election.Choose(Now) is { } host ? new Primary(_servers[host], _election.Timeline, _replaced.Token) : null;
        }
    }

    /// <inheritdoc cref="Election.FindObstacle"/>
    public string? FindObstacle()
    {
        lock (_lock)
        {
            return _election.FindObstacle(Now);
        }
    }

    /// <summary>Checks the timeline that a statement has returned. One name can lead to different servers.</summary>
    /// <exception cref="IOException">It is not that of the primary.</exception>
    public void Confirm(Primary primary, long timeline)
    {
        if (timeline != primary.Timeline)
        {
            Update(election => election.Saw(timeline, Now));
            throw new IOException("the server is on another timeline");
        }
    }

    /// <summary>Ends all waits for a host.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
        await _replaced.CancelAsync().ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        Array.ForEach(_servers, server => server.Dispose());
    }

    private async Task WatchAsync(int host)
    {
        await using Link link = new();
        for (long round = 0; !_stopping.IsCancellationRequested; round++)
        {
            using CancellationTokenSource giveUp = CancellationTokenSource.CreateLinkedTokenSource(Stopping);
            Task asking = AskAsync(host, link, withReplication: round % RoundsPerReplication == 0, giveUp.Token);
            int intervals = 1;
            for (; await PauseAsync().ConfigureAwait(false) && !asking.IsCompleted; intervals++)
            {
                Update(election => NoteWaiting(election, host, intervals));
                if (intervals == IntervalsUntilReconnect)
                {
                    await giveUp.CancelAsync().ConfigureAwait(false);
                }
            }

            await asking.ConfigureAwait(false);
            if (intervals == 1)
            {
                Update(election => election.NotePace(host, isLate: false));
            }
        }
    }

    /// <summary>Returns false at the stop.</summary>
    private async Task<bool> PauseAsync()
    {
        await Task.Delay(s_interval, _time, Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !_stopping.IsCancellationRequested;
    }

    private void NoteWaiting(Election election, int host, int intervals)
    {
        election.NotePace(host, isLate: true);
        if (intervals >= IntervalsUntilSilent)
        {
            election.Failed(host, HostState.Silent, null, Now);
        }
    }

    private async Task AskAsync(int host, Link link, bool withReplication, CancellationToken giveUp)
    {
        try
        {
            await link.RunAsync(_servers[host], AskOnAsync, giveUp).ConfigureAwait(false);
            if (Read()[host].State == HostState.Replaced && withReplication)
            {
                await link.DisposeAsync().ConfigureAwait(false); // its name may lead to the new primary by now
            }
        }
        catch (OperationCanceledException) when (giveUp.IsCancellationRequested)
        {
            // It counts as silent already.
        }
        catch (Exception failure)
        {
            Update(election => election.Failed(host, StateAfter(failure), Failures.Explain(failure), Now));
        }

        async Task AskOnAsync(Npgsql.NpgsqlConnection connection)
        {
            TimeSpan askedAt = Now;
            (HostAnswer answer, double clockMs) = await Probe
                .AskAsync(connection, withReplication ? null : Read()[host].Answer)
                .ConfigureAwait(false);
            Update(election =>
            {
                election.Answered(host, answer, askedAt, Now);
                if (election.Hosts[host].State == HostState.Primary)
                {
                    _clock.Note(clockMs, askedAt, Now);
                }
            });
        }
    }

    private static HostState StateAfter(Exception failure)
    {
        if (failure is TimeoutException or { InnerException: TimeoutException })
        {
            return HostState.Silent;
        }

        return Failures.IsStarting(failure) ? HostState.Starting : HostState.Down;
    }

    /// <summary>Changes the election, logs the hosts that have changed, and ends the requests to a replaced primary.</summary>
    private void Update(Action<Election> change)
    {
        lock (_lock)
        {
            (HostReport[] before, long timeline) = ([.. _election.Hosts], _election.Timeline);
            change(_election);
            if (_election.Timeline != timeline)
            {
                _ = _replaced.CancelAsync(); // marks the token now, and runs its callbacks outside this lock
                _replaced = new CancellationTokenSource();
                _promotions += timeline == 0 ? 0 : 1;
            }

            foreach (HostReport host in _election.Hosts.Where((host, index) => host.State != before[index].State))
            {
                LogLevel level = host.IsInOrder ? LogLevel.Information : LogLevel.Warning;
                string state = host.Describe();
                _logger.HostChanged(level, host.Address, state);
            }
        }
    }
}
