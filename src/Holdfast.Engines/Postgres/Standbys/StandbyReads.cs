using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;
using Holdfast.Storage;

namespace Holdfast.Engines.Postgres.Standbys;

/// <summary><c>postgres.standby_reads</c>: a read that the primary leaves waiting also goes to the other hosts. Thread-safe.</summary>
internal sealed class StandbyReads
{
    /// <summary>Rails waits for a second. A proxy may have used a third of that to leave an instance on the lost machine.</summary>
    public static readonly TimeSpan HedgeAfter = TimeSpan.FromMilliseconds(100);

    private readonly HostWatch _hosts;
    private readonly TimeProvider _time;
    private readonly StandbyWatch _watch;
    private readonly Gatherer<Read, Snapshot> _queue;
    private readonly StandbyReader _reader;
    private readonly Task _watching;

    public StandbyReads(
        HostWatch hosts,
        IEnumerable<Server> servers,
        ReadStatement statement,
        Func<Read> createProbeRead,
        StoreMetrics metrics,
        TimeSpan timeout,
        TimeProvider time
    )
    {
        (_hosts, _time) = (hosts, time);
        StandbyLink[] links =
        [
            .. servers.Select(server => new StandbyLink(server, statement, timeout / 2, time, hosts.Stopping)),
        ];
        _watch = new(hosts, links, createProbeRead, time);
        _reader = new(hosts, _watch, metrics, time);
        _queue = new(Enumerable.Repeat(_reader, StandbyLink.Connections), completesInline: false, time);
        _watching = _watch.RunAsync();
        metrics.WatchStandbyReads(() => !hosts.ReadsStandbys || FindProblem() is null);
    }

    /// <inheritdoc cref="StandbyWatch.MayAnswer"/>
    public bool MayAnswer => _watch.MayAnswer;

    /// <inheritdoc cref="StandbyWatch.FindProblem"/>
    public string? FindProblem() => _watch.FindProblem();

    /// <summary>The margin covers a correction of the clock.</summary>
    public bool HasAnsweredSince(long timeMs) => _reader.LastAnswerMs >= timeMs - TimeSpan.MillisecondsPerSecond;

    /// <summary>Completes with the read, or once the read is in the queue of the standbys. It throws nothing.</summary>
    public async ValueTask HedgeAsync(Read read, CancellationToken cancellationToken)
    {
        if (_hosts.HasPrimary)
        {
            await ((Task)read.Task)
                .WaitAsync(HedgeAfter, _time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!read.Task.IsCompleted)
        {
            _queue.TryAdd(read);
        }
    }

    /// <summary>Call this after the hosts have stopped.</summary>
    public Task CloseAsync() => Task.WhenAll(_queue.CloseAsync(), _watching);
}
