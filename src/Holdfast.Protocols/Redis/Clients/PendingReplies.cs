using Holdfast.Threading;

namespace Holdfast.Protocols.Redis.Clients;

/// <summary>Knows for how many ticks a connection has waited for its commands, and keeps its client from giving up. Thread-safe.</summary>
/// <remarks>The connection sends no replies between <see cref="Begin"/> and <see cref="End"/>.</remarks>
/// <param name="ticker">Wakes the loop that calls <see cref="Tick"/>.</param>
public sealed class PendingReplies(Client client, Wakeup ticker)
{
    private const int TicksPerPush = 10;

    private readonly Lock _lock = new();
    private int? _ticks;

    public bool AreAwaited
    {
        get
        {
            lock (_lock)
            {
                return _ticks is not null;
            }
        }
    }

    public void Begin()
    {
        lock (_lock)
        {
            _ticks = 0;
        }

        ticker.Signal();
    }

    public void End()
    {
        lock (_lock)
        {
            _ticks = null;
        }
    }

    /// <summary>Returns whether the commands have been running for a whole tick.</summary>
    public bool Tick()
    {
        lock (_lock)
        {
            if (++_ticks % TicksPerPush == 0 && client.SkipsPushes)
            {
                client.Connection.Push();
            }

            return _ticks > 1;
        }
    }
}
