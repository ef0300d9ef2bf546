using Holdfast.Engines.Cassandra.Cql.Connections;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Routing;
using Holdfast.Engines.Cassandra.Cql.Topology;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>One host as a coordinator: its connection, its load and its state.</summary>
internal sealed class Coordinator(HostInfo host, CoordinatorPool pool, ProtocolVersion version, CqlClusterOptions options) : IConnectionOwner
{
    public HostId Id => Host.Id;

    /// <summary>The coordinators of its data centre.</summary>
    public CoordinatorPool Pool => pool;

    public HostInfo Host { get; set; } = host;

    /// <summary>The protocol version to connect with.</summary>
    public ProtocolVersion Version { get; set; } = version;

    /// <summary>The connection, while there is one or one is being made.</summary>
    public CqlConnection? Connection => Connector.Connection;

    /// <summary>Makes <see cref="Connection"/>.</summary>
    public Connector Connector { get; } = new(options);

    /// <summary>The state; updated with <see cref="Weight"/>.</summary>
    public CoordinatorState State { get; set; }

    /// <summary>The share of traffic it should get; brought up to date every tenth of a second.</summary>
    public double Weight { get; set; }

    /// <summary>Its latency as the choice sees it; brought up to date with <see cref="Weight"/>.</summary>
    public TimeSpan PeakEwma { get; set; }

    /// <summary>How far its clock is ahead of ours; null until it is known.</summary>
    public TimeSpan? ClockOffset => Clock?.Offset;

    /// <summary>The best recent measurement of its clock.</summary>
    public ClockReading? Clock { get; set; }

    /// <summary>Why the last connection ended, for operators.</summary>
    public string? LastTrouble { get; set; }

    /// <summary>The last change of its state.</summary>
    public StateChange? LastStateChange { get; set; }

    /// <summary>Since when it has been out of service; null in service.</summary>
    public TimeSpan? OutSince { get; set; }

    /// <summary>The last request that this coordinator failed and another one served.</summary>
    public (Contradiction What, TimeSpan At)? LastContradiction { get; set; }

    /// <summary>The number of attempts and of served ones at the last probe round.</summary>
    public (long Attempts, long Served) AtLastProbe { get; set; }

    /// <summary>True while a round of probes waits for responses.</summary>
    public bool IsProbing { get; set; }

    /// <summary>Attempts since the start, by their outcome's number.</summary>
    public long[] Attempts { get; } = new long[Enum.GetValues<AttemptOutcome>().Length];

    public long Served => Attempts[(int)AttemptOutcome.Success];

    public long Failed => Attempts.Sum() - Served;

    /// <summary>The attempts among them that were sent while it was out of service.</summary>
    public (long Served, long Failed) AsLastResort { get; private set; }

    public void Count(AttemptOutcome result, bool isLastResort)
    {
        Attempts[(int)result]++;
        if (isLastResort)
        {
            (long served, long failed) = AsLastResort;
            AsLastResort = result == AttemptOutcome.Success ? (served + 1, failed) : (served, failed + 1);
        }
    }

    /// <summary>It served an attempt.</summary>
    /// <param name="set">The replicas that it asked.</param>
    /// <param name="level">The consistency level. A read of one replica does not show that there is a quorum.</param>
    /// <param name="latency">How long it took.</param>
    /// <param name="now">The time.</param>
    public void OnResponse(ReplicaSetId set, ConsistencyLevel level, TimeSpan latency, TimeSpan now)
    {
        LastResponse = now;
        LastLatency = level.IsLocal() ? latency : LastLatency;
        Limit.OnResponse(latency, now);
        pool.Health.Succeeded(Id, set, level.IsLocal() ? latency : null, now);
        if (level is not (ConsistencyLevel.One or ConsistencyLevel.LocalOne))
        {
            pool.Served();
        }
    }

    /// <summary>When it last served an attempt.</summary>
    public TimeSpan LastResponse { get; private set; }

    /// <summary>The latency of the last attempt that it served within its data centre.</summary>
    public TimeSpan LastLatency { get; private set; }

    /// <summary>It did not serve an attempt.</summary>
    /// <param name="set">The replicas that it asked.</param>
    /// <param name="level">The consistency level.</param>
    /// <param name="result">How the attempt ended.</param>
    /// <param name="isAwaited">False if another coordinator has served the request. Then the data centre has a quorum.</param>
    /// <param name="now">The time.</param>
    public void NotServed(ReplicaSetId set, ConsistencyLevel level, AttemptOutcome result, bool isAwaited, TimeSpan now)
    {
        pool.Health.Failed(Id, level, set, result, now);
        if (isAwaited && level.IsLocal() && result.MayMeanNoQuorum())
        {
            pool.NotServed();
        }
    }

    /// <summary>True while a request may be sent to it at all.</summary>
    public bool HasRoom => Connection is { HasRoom: true };

    /// <summary>Whether it answers promptly.</summary>
    public Promptness Promptness { get; } = new();

    /// <summary>Whether it serves reads and writes at present.</summary>
    public LatestOutcomes Latest { get; } = new();

    /// <summary>Computes <see cref="InFlightMax"/>.</summary>
    public InFlightLimit Limit { get; } = new(options.Deadline);

    /// <summary>Requests that it gets at a time; brought up to date with <see cref="Weight"/>.</summary>
    public int InFlightMax { get; set; } = int.MaxValue;

    /// <summary>Attempts that were sent to it so far.</summary>
    public long Sent { get; set; }

    /// <summary>The number of the newest attempt that it served. Older attempts wait for a replica, and need no capacity of this coordinator.</summary>
    public long NewestServed { get; set; }

    /// <summary>True while it is connected and can probably serve one more request in time.</summary>
    /// <remarks>A slow cluster still works on requests that were given up, so they count there.</remarks>
    public bool TakesMore => Connection is { HasRoom: true } connection
        && Math.Min(pool.IsSlow ? connection.Load : connection.InFlight, Sent - NewestServed) < InFlightMax;

    /// <summary>True if it is connected, but must not get another request now.</summary>
    public bool IsFull => Connection is { IsReady: true } && !TakesMore;

    public CoordinatorLoad Load => new(Connection?.Load ?? 0, PeakEwma, Weight);

    void IConnectionOwner.Answered(CqlConnection connection) => Connector.Answered(connection);

    void IConnectionOwner.Ready(CqlConnection connection) => pool.Connected(this, connection);

    void IConnectionOwner.OnLateResponse(TimeSpan now)
    {
        pool.ServedLate();
        Limit.OnLateResponse(now);
        pool.Served(); // its data centre is slow, and not lost
    }

    void IConnectionOwner.Pushed(CqlConnection connection, ServerEvent pushed)
    {
        // Only the control connection gets events.
    }

    void IConnectionOwner.Closed(CqlConnection connection, string reason) => pool.Disconnected(this, connection, reason);
}
