using Holdfast.Operations;

namespace Holdfast.Redis.Commands;

/// <summary>What all connections share.</summary>
internal sealed class RedisServer(SessionService sessions)
{
    private long _lastClientId;

    public SessionService Sessions => sessions;

    public long NextClientId() => Interlocked.Increment(ref _lastClientId);
}
