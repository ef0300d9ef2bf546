using Holdfast.Simulation.Tests.Proxying.World;
using Holdfast.Testing.Ordering;
using Xunit;

namespace Holdfast.Simulation.Tests.Ordering;

/// <summary>Records what the clients of a site send and receive. The site's database must be empty at first.</summary>
internal sealed class History(ProxySite site)
{
    private readonly List<Client> _clients = [];

    public List<Exchange> Exchanges { get; } = [];

    /// <summary>Returns the number of the new client.</summary>
    public int Connect(SimulatedProxy proxy)
    {
        _clients.Add(new(proxy.Connect(), proxy));
        return _clients.Count - 1;
    }

    /// <summary>Sends a pipeline at once, even if an earlier one has no replies yet.</summary>
    /// <param name="pipeline">Semicolons divide its requests.</param>
    public Task SendAsync(int client, string pipeline)
    {
        List<Exchange> sent = [.. pipeline.Split("; ").Select(text => new Exchange(client, new(text), site.Now))];
        Exchanges.AddRange(sent);
        return ExchangeAsync(_clients[client], sent);
    }

    /// <summary>Reads all values, and fails unless a serial order explains all replies. It leaves the database empty.</summary>
    public async Task CheckAsync(SimulatedProxy proxy)
    {
        await site.PassAsync(0.001);
        await SendAsync(Connect(proxy), $"{Workload.ReadAll(Exchanges)}, FLUSHDB");
        foreach (var client in _clients)
        {
            await client.Socket.DisposeAsync();
        }

        Assert.True(Exchanges[^1].HasRunWhole && SerialOrder.Explains(Exchanges), $"No serial order explains this:\n{this}");
    }

    public override string ToString() => string.Join('\n', Exchanges);

    private async Task ExchangeAsync(Client client, List<Exchange> exchanges)
    {
        var (turn, repeats) = (client.Sent++, client.Proxy.Services.Metrics.Repeats);
        await client.Socket.SendAsync(Workload.Encode(exchanges));
        await site.UntilAsync(() => client.Answered == turn);
        foreach (var exchange in exchanges)
        {
            var reply = await Workload.ReadReplyAsync(client.Socket, exchange.Request);
            Assert.False(reply.Split(' ')[0] is "-INDOUBT" or "-LOADING", $"{exchange.Request} has got {reply}:\n{this}");
            exchange.Reply = reply;
            (exchange.AnsweredAt, exchange.MayBeRepeated) = (site.Now, client.Proxy.Services.Metrics.Repeats > repeats);
        }

        client.Answered++;
    }

    private sealed record Client(RedisSocket Socket, SimulatedProxy Proxy)
    {
        public int Sent { get; set; }

        public int Answered { get; set; }
    }
}
