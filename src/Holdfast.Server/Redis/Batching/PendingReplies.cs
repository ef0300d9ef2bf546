using Holdfast.Redis.Clients;
using Holdfast.Redis.Protocol;

namespace Holdfast.Redis.Batching;

/// <summary>Knows for how many ticks a connection has waited for its commands, and keeps its client from giving up. Thread-safe.</summary>
/// <param name="stream">The connection writes nothing to it between <see cref="Begin"/> and <see cref="EndAsync"/>.</param>
internal sealed class PendingReplies(Client client, Stream stream)
{
    private const int TicksPerPush = 10;

    private readonly Lock _lock = new();
    private int? _ticks;
    private Task _pushing = Task.CompletedTask;

    public void Begin()
    {
        lock (_lock)
        {
            _ticks = 0;
        }
    }

    /// <summary>Completes when the connection may write again. It never fails.</summary>
    public Task EndAsync()
    {
        lock (_lock)
        {
            _ticks = null;
            return _pushing;
        }
    }

    /// <summary>Returns whether the commands have been running for a whole tick.</summary>
    public bool Tick()
    {
        lock (_lock)
        {
            if (++_ticks % TicksPerPush == 0 && _pushing.IsCompleted && client.SkipsPushes)
            {
                _pushing = WaitingPush.SendAsync(stream);
            }

            return _ticks > 1;
        }
    }
}
