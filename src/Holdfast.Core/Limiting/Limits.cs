using System.Diagnostics.Metrics;
using Holdfast.Options;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Limiting;

/// <summary>The limits that hold for the clients of both doors together.</summary>
public sealed class Limits
{
    private readonly Counter<long> _hits;

    /// <param name="meters">Its exporter must have started, because earlier values are lost.</param>
    public Limits(LimitsOptions options, RedisOptions commands, IMeterFactory meters)
    {
        var hits = _hits = meters
            .Create(RequestMetrics.MeterName)
            .CreateCounter<long>(
                "holdfast_limit_hits_total",
                null,
                "Requests and connections refused because of a limit. The label is its setting, such as max_value_bytes."
            );
        AllowsEndlessLife = options.MaxTtl.IsNever;
        KeyBytes = new("max_key_bytes", options.MaxKeyBytes, hits, isOnlyWarning: true); // any visitor can send a long cookie
        ValueBytes = new("max_value_bytes", options.MaxValueBytes, hits);
        LifeSeconds = new("max_ttl", AllowsEndlessLife ? SessionTtl.MaxSeconds : options.MaxTtl.Seconds, hits);
        CommandValueBytes = new("max_value_bytes", commands.MaxValueBytes, hits);
        CommandLifeSeconds = new("max_ttl", commands.MaxTtl.IsNever ? long.MaxValue : commands.MaxTtl.Seconds, hits);
        BufferedBytes = new("max_buffered_bytes", options.MaxBufferedBytes, hits);
        Connections = new("max_connections", options.MaxConnections, hits);
        ConnectionsPerClient = new("max_connections_per_client", options.MaxConnectionsPerClient, hits);
        Buffers = new(BufferedBytes.Most, BufferedBytes.CountRefusal);
    }

    public Limit KeyBytes { get; }

    public Limit ValueBytes { get; }

    public Limit LifeSeconds { get; }

    /// <summary><see cref="ValueBytes"/> for transactions. The two differ while the setting is not set.</summary>
    public Limit CommandValueBytes { get; private set; }

    /// <summary><see cref="LifeSeconds"/> for transactions. The two differ while the setting is not set.</summary>
    public Limit CommandLifeSeconds { get; }

    public Limit BufferedBytes { get; }

    public Limit Connections { get; }

    public Limit ConnectionsPerClient { get; }

    /// <summary>The memory of <see cref="BufferedBytes"/>.</summary>
    public BufferBudget Buffers { get; }

    public bool AllowsEndlessLife { get; }

    /// <summary>For a proxy, which has the limit of its instances.</summary>
    public void AdoptCommandValueBytes(long most)
    {
        if (most != CommandValueBytes.Most)
        {
            CommandValueBytes = new("max_value_bytes", most, _hits);
        }
    }

    /// <param name="seconds">0 for a life without an end.</param>
    public bool RefusesLife(long seconds) => LifeSeconds.Refuses(seconds == 0 && !AllowsEndlessLife ? long.MaxValue : seconds);
}
