using Holdfast.Health;
using Holdfast.Protocols.Redis.Clients;

namespace Holdfast.Protocols.Redis;

/// <summary>
/// Looks after the connections whose commands take long, with one timer for all. It closes the connections of all clients while the
/// instance is out of the pool.
/// </summary>
/// <remarks>
/// A client that has given up must not write later. But nc closes its side and still waits for replies, and a logout must take
/// effect on a slow disk. So a close cancels commands only in an outage, and LeftLogouts then keeps the deletes.
/// Only Linux reveals a close while bytes are unread.
/// </remarks>
public sealed class OpenConnections(ConnectedClients clients, ServiceHealth health, TimeProvider time)
{
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// A connection that serves only one page usually ends by itself within this time. If it is closed just after phpredis 5 has sent a
    /// command, phpredis reconnects, and waits a minute for the reply. A longer time lets a client's pool reuse it for more users.
    /// </summary>
    private static readonly TimeSpan s_pageTime = TimeSpan.FromMilliseconds(100);

    private Task _asking = Task.CompletedTask;

    private bool HasWork => health.LeftPool is not null || clients.WithMonitors.Any(client => client.Replies.AreAwaited);

    /// <summary>Runs until the service stops. The timer runs only while there is work.</summary>
    public async Task WatchAsync(CancellationToken stopping)
    {
        while (true)
        {
            var work = Task.WhenAny(clients.Waiting.NextAsync(), health.Leaving.NextAsync());
            await (HasWork ? Task.CompletedTask : work.WaitAsync(stopping));
            using PeriodicTimer timer = new(s_tick, time);
            if (health.LeftPool is not null)
            {
                Tick();
            }

            while (await timer.WaitForNextTickAsync(stopping) && HasWork)
            {
                Tick();
            }
        }
    }

    /// <summary>A connection that stays gets errors, because no command reaches the storage while the instance is out of the pool.</summary>
    private static bool MustLeave(Client client) =>
        client.Dialect.FailsOver ? !client.Dialect.IsMonitor : client.Age >= s_pageTime;

    private void Tick()
    {
        List<Client>? closed = null;
        foreach (var client in clients.WithMonitors)
        {
            if (health.LeftPool is not null && MustLeave(client))
            {
                client.Waiting.Stop();
                client.Connection.Stop();
            }

            if (!client.Replies.Tick() || client.Waiting.Stopped.IsCancellationRequested || !client.Waiting.HasClosed)
            {
                continue;
            }

            if (client.Waiting.Waits.Waiting > 0)
            {
                client.Waiting.Stop();
            }
            else
            {
                (closed ??= []).Add(client);
            }
        }

        if (closed is not null && _asking.IsCompleted)
        {
            _asking = StopIfStorageIsAwayAsync(closed);
        }
    }

    /// <summary>Their first attempts are still in the store. If that is only slow, they go on: one of them may be a logout.</summary>
    private async Task StopIfStorageIsAwayAsync(List<Client> closed)
    {
        if (health.Probe.LacksPrimary || !(await health.Probe.CheckAsync()).CanRead)
        {
            closed.ForEach(client => client.Waiting.Stop());
        }
    }
}
