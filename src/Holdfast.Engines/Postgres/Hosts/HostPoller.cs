using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Tables;
using Npgsql;

namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>Keeps asking one host what it is, and decides when to follow its name to another server.</summary>
/// <remarks>
/// A connection stays with its server when the name moves. So the poller keeps to the open connections while they lead to a primary
/// that takes writes. Otherwise it connects again, until the name leads to one.
/// </remarks>
internal sealed class HostPoller(int host, Server server, Probe probe, HostWatch watch, TimeProvider time)
{
    /// <summary>After so many intervals, a question is asked again on a new connection.</summary>
    private const int IntervalsUntilReconnect = Election.IntervalsUntilSilentAtStart;

    private const int RoundsPerDetails = 5;

    /// <summary>Only a new connection shows that the name has moved.</summary>
    private const int RoundsPerNameCheck = 50;

    /// <summary>The same for a standby among several hosts, while none is the primary. Its open connection shows a promotion.</summary>
    private const int RoundsPerStandbyNameCheck = 15;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(200);

    private PostgresLink? _link;
    private bool _mustReconnect;
    private bool _mustAskDetails;

    private HostReport Report => watch.Read()[host];

    /// <summary>The connections of the requests, if this host is the primary and takes writes.</summary>
    private LinkPool? UsablePool => Report is { State: HostState.Primary, Answer.IsReadOnly: false } ? watch.PoolOf(host) : null;

    /// <summary>The next question goes over a new connection.</summary>
    public void Reconnect() => Volatile.Write(ref _mustReconnect, true);

    /// <summary>The next question is a complete one.</summary>
    public void AskDetailsSoon() => Volatile.Write(ref _mustAskDetails, true);

    public async Task RunAsync()
    {
        for (long round = 0; !watch.Stopping.IsCancellationRequested; round++)
        {
            if (round % RoundsPerNameCheck == 0)
            {
                UsablePool?.Check();
            }

            using CancellationTokenSource giveUp = CancellationTokenSource.CreateLinkedTokenSource(watch.Stopping);
            Task asking = AskAsync(round, giveUp.Token);
            int intervals = 1;
            for (; await PauseAsync().ConfigureAwait(false) && !asking.IsCompleted; intervals++)
            {
                watch.Update(election => election.NoteWaiting(host, intervals, watch.Now));
                if (intervals == IntervalsUntilReconnect)
                {
                    await giveUp.CancelAsync().ConfigureAwait(false);
                }
            }

            await asking.ConfigureAwait(false);
            if (intervals == 1)
            {
                watch.Update(election => election.NotePace(host, isLate: false));
            }
        }

        await DisconnectAsync().ConfigureAwait(false);
    }

    private static HostState StateAfter(Exception failure)
    {
        if (failure is TimeoutException or { InnerException: TimeoutException })
        {
            return HostState.Silent;
        }

        return Failures.IsStarting(failure) ? HostState.Starting : HostState.Down;
    }

    /// <summary>Returns false at the stop.</summary>
    private async Task<bool> PauseAsync()
    {
        await Task.Delay(s_interval, time, watch.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !watch.Stopping.IsCancellationRequested;
    }

    private async Task AskAsync(long round, CancellationToken giveUp)
    {
        bool withDetails = Interlocked.Exchange(ref _mustAskDetails, false) || round % RoundsPerDetails == 0;
        try
        {
            if (Interlocked.Exchange(ref _mustReconnect, false))
            {
                await DisconnectAsync().ConfigureAwait(false);
                await AskByNameAsync(withDetails, giveUp).ConfigureAwait(false);
            }
            else if (!await TryAskOnOpenConnectionAsync(UsablePool, withDetails, giveUp).ConfigureAwait(false))
            {
                await AskByNameAsync(withDetails, giveUp).ConfigureAwait(false);
            }

            await PlanNextConnectionAsync(round).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (giveUp.IsCancellationRequested)
        {
            // It counts as silent already.
            server.TryAnotherAddress();
        }
        catch (Exception failure)
        {
            watch.Update(election => election.Failed(host, StateAfter(failure), Failures.Explain(failure), watch.Now));
        }
    }

    /// <summary>A server that refuses logins has not failed while the connections of the requests work.</summary>
    private async Task AskByNameAsync(bool withDetails, CancellationToken giveUp)
    {
        try
        {
            _link = await server.ConnectAsync(giveUp).ConfigureAwait(false);
        }
        catch (Exception) when (!giveUp.IsCancellationRequested && watch.PoolOf(host) is { } pool)
        {
            if (!await TryAskOnOpenConnectionAsync(pool, withDetails, giveUp).ConfigureAwait(false))
            {
                throw;
            }

            pool.Give(_link!);
            _link = null;
            return;
        }

        await _link.RunAsync(connection => AskOnAsync(connection, withDetails), giveUp).ConfigureAwait(false);
    }

    /// <summary>Tries its own connection, and then takes over one of the pool after the other.</summary>
    private async Task<bool> TryAskOnOpenConnectionAsync(LinkPool? pool, bool withDetails, CancellationToken giveUp)
    {
        while (true)
        {
            if (_link is not { IsOpen: true })
            {
                _link = pool is null ? null : await pool.TakeAsync(giveUp).ConfigureAwait(false);
            }

            if (_link is null)
            {
                return false;
            }

            try
            {
                await _link.RunAsync(connection => AskOnAsync(connection, withDetails), giveUp).ConfigureAwait(false);
                return true;
            }
            catch (Exception) when (!giveUp.IsCancellationRequested)
            {
                // If the host has failed, a new connection shows how.
            }
        }
    }

    private async Task AskOnAsync(NpgsqlConnection connection, bool withDetails)
    {
        TimeSpan askedAt = watch.Now;
        (HostAnswer answer, double clockMs, int backend) = await Probe.AskRoleAsync(connection).ConfigureAwait(false);
        TimeSpan clockReadBy = watch.Now;
        _link!.NoteBackend(backend); // the pool may get this link
        HostAnswer? earlier =
            withDetails || Report.State is HostState.Behind or HostState.Unfollowed or HostState.Connecting
                ? null
                : Report.Answer;
        (BatchReceipt? sought, BatchReceipt? newest) = (watch.LastLogout, null);
        bool isKnown = earlier?.StartedAt == answer.StartedAt && earlier.IsStandby == answer.IsStandby;
        if (isKnown)
        {
            answer = earlier! with { IsReadOnly = answer.IsReadOnly };
            answer = answer.IsStandby ? await probe.AskTimelineAsync(connection, answer).ConfigureAwait(false) : answer;
        }
        else
        {
            long nowMs = (long)clockMs - watch.Clock.PrimaryAheadMs;
            (answer, newest) = await probe.AskDetailsAsync(connection, answer, nowMs, sought).ConfigureAwait(false);
        }

        watch.Update(election =>
        {
            election.Answered(host, answer, askedAt, watch.Now);
            watch.Clocks.Note(election, host, clockMs, (askedAt, clockReadBy), _link.IsLocal);
            if (election.Hosts[host].State == HostState.Primary && !isKnown && answer.HasTables)
            {
                watch.NoteLoss(sought, answer);
                election.Succession.Found(newest, askedAt);
            }
        });
    }

    private async Task PlanNextConnectionAsync(long round)
    {
        IReadOnlyList<HostReport> hosts = watch.Read();
        bool lacksPrimary = !hosts.Any(one => one is { State: HostState.Primary, Answer.IsReadOnly: false });
        bool mayKeepLink =
            hosts.Count > 1
            && hosts[host].State is HostState.Standby or HostState.Unfollowed
            && round % RoundsPerStandbyNameCheck != 0;
        if (lacksPrimary ? !mayKeepLink : round % RoundsPerDetails == 0 && !hosts[host].IsInOrder)
        {
            Reconnect();
            await DisconnectAsync().ConfigureAwait(false);
            if (hosts[host].State != HostState.Primary)
            {
                server.TryAnotherAddress();
            }
        }
        else if (_link is not null && UsablePool is { IsStarved: true } pool)
        {
            // This is the only connection that the server allows. The next question takes it back.
            pool.Give(_link);
            _link = null;
        }
    }

    private async Task DisconnectAsync()
    {
        if (_link is { } link)
        {
            _link = null;
            await link.DisposeAsync().ConfigureAwait(false);
        }
    }
}
