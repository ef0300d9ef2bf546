using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Holdfast.Limiting;
using Holdfast.Options;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;
using Holdfast.Proxy.Relaying;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Writers;

namespace Holdfast.Proxy;

/// <summary>What all clients of a proxy share. It knows no socket. Thread-safe.</summary>
public sealed class ProxyServices
{
    private readonly ConcurrentDictionary<long, Relay> _relays = [];
    private readonly ILogger _logger;
    private readonly OnceAMinute _inDoubtLine;
    private readonly OnceAMinute _overtakenLine;
    private readonly OnceAMinute _unavailableLine;
    private long _accepted;
    private volatile int _waiting;

    /// <param name="meters">Its exporter must have started, because earlier values are lost.</param>
    public ProxyServices(
        ProxyOptions proxy,
        RedisOptions redis,
        LimitsOptions limits,
        CommandLookup findCommand,
        INetwork network,
        IMeterFactory meters,
        TimeProvider time,
        ILogger logger
    )
    {
        (Time, StorageWait, _logger) = (time, redis.StorageWait, logger);
        (_inDoubtLine, _overtakenLine, _unavailableLine) = (new(time), new(time), new(time));
        FindCommand = findCommand;
        Limits = new(limits, redis, meters);
        Refusals = new(meters, time, logger);
        Writers = new(time);
        Failures = new(time);
        Pool = new(new InstanceNames(proxy.Instances, network, time, logger), network, Limits, time, logger)
        {
            NeedsPassword = proxy.NeedsPassword,
        };
        Abandoned = new(Pool, Scripts, time, logger);
        LeftLogouts = new(Refusals, time);
        Trials = new(Scripts, time);
        Metrics = new(meters, this);
    }

    public TimeProvider Time { get; }

    /// <summary><c>redis.storage_wait</c>.</summary>
    public TimeSpan StorageWait { get; }

    public CommandLookup FindCommand { get; }

    public Limits Limits { get; }

    public Refusals Refusals { get; }

    /// <summary>The instances count all writes under the address of the proxy, so it counts its clients itself.</summary>
    public RecentWriters Writers { get; }

    public ClientFailures Failures { get; }

    public InstancePool Pool { get; }

    public ProxyMetrics Metrics { get; }

    public KnownScripts Scripts { get; } = new();

    public AbandonedLinks Abandoned { get; }

    public LeftLogouts LeftLogouts { get; }

    public CommitTrials Trials { get; }

    public int Clients => _relays.Count;

    /// <summary>The clients whose commands have waited for more than a quarter of a second.</summary>
    public int WaitingClients => _waiting;

    /// <summary>Returns the number for <see cref="Remove"/>.</summary>
    public long Add(Relay relay)
    {
        var number = Interlocked.Increment(ref _accepted);
        _relays[number] = relay;
        return number;
    }

    public void Remove(long number) => _relays.TryRemove(number, out _);

    /// <summary>Tells the operator of a command that gets an error from the proxy.</summary>
    /// <param name="command">Null for one that the table does not have. Its name could be a credential.</param>
    public void NoteFailedCommand(CommandSpec? command, string error)
    {
        Metrics.CountFailure(isInDoubt: error == ProxyErrors.InDoubt);
        (OnceAMinute Line, Action<ILogger, string> Write) log = error switch
        {
            ProxyErrors.InDoubt => (_inDoubtLine, ProxyLog.CommandInDoubt),
            ProxyErrors.Overtaken => (_overtakenLine, ProxyLog.ReadOvertaken),
            _ => (_unavailableLine, ProxyLog.CommandNotServed),
        };
        if (log.Line.TryTake())
        {
            log.Write(_logger, command?.Name ?? "An unknown command");
        }
    }

    /// <summary>Looks after the instances and the waiting clients, with one timer for all, until the proxy stops.</summary>
    public async Task WatchAsync(CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(HangWatch.TickInterval, Time, stopping);
            Pool.Tick(HangWatch.TickInterval);
            var waiting = _relays.Where(relay => relay.Value.Tick()).ToList();
            _waiting = waiting.Count;
            Failures.Tick(HangWatch.TickInterval, waiting.Exists(relay => relay.Value.IsLoggedIn));
        }
    }
}
