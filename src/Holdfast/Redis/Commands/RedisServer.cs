using Holdfast.Operations;
using Holdfast.Redis.Clients;
using Holdfast.Scripting;
using Holdfast.Sessions;

namespace Holdfast.Redis.Commands;

/// <summary>What all connections share.</summary>
internal sealed class RedisServer(SessionService sessions, CommandMetrics metrics)
{
    private readonly long _started = sessions.Time.GetTimestamp();

    public SessionService Sessions => sessions;

    public ScriptCache Scripts { get; } = new();

    public ScriptThreads ScriptThreads { get; } = new(sessions.Time);

    public CommandMetrics Metrics => metrics;

    public ClientCounts Clients { get; } = new();

    /// <summary>Null for a store that cannot count its keys.</summary>
    public KeyspaceCounts? Keyspace { get; } =
        sessions.Store.GetFeature<IKeyListing>() is { } listing ? new(listing, sessions.Time) : null;

    public TimeSpan Uptime => sessions.Time.GetElapsedTime(_started);
}
