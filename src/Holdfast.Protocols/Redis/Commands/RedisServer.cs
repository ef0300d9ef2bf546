using Holdfast.Health;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Redis.Proxies;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Scripting;
using Holdfast.Storage.Systems;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>What all connections share.</summary>
public sealed class RedisServer(
    SessionService sessions,
    ConnectedClients clients,
    ServiceHealth storage,
    SelfReport report,
    CommandMetrics metrics
)
{
    private readonly long _started = sessions.Time.GetTimestamp();

    public SessionService Sessions => sessions;

    public ServiceHealth Storage => storage;

    public SelfReport Report => report;

    /// <summary>Null without <c>backup.path</c>, and on an engine that makes no backups.</summary>
    public IBackgroundBackups? Backups { get; init; }

    public FenceQuota FenceQuota { get; } = new(sessions.Time);

    public LeftLogouts LeftLogouts { get; } = new(sessions.Refusals, sessions.Time);

    public ScriptCache Scripts { get; } = new(MemoryBudget.OfProcess.Fit(32 * 1024 * 1024));

    public IScriptThreads ScriptThreads { get; set; } = new ScriptThreads(sessions.Time);

    public CommandMetrics Metrics => metrics;

    public CommandNames Names { get; } = new(sessions.RenamedCommands);

    public ErrorCounts ErrorReplies { get; } = new();

    public CounterRate CommandRate { get; } = new();

    public CounterRate InputRate { get; } = new();

    public CounterRate OutputRate { get; } = new();

    public ConnectedClients Clients => clients;

    /// <inheritdoc cref="SessionService.Keyspace"/>
    public KeyspaceCounts? Keyspace => sessions.Keyspace;

    public TimeSpan Uptime => sessions.Time.GetElapsedTime(_started);
}
