using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Holdfast.Configuration;
using Holdfast.Protocols.Resp.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Storage.Contract;

/// <summary>Runs the program's Redis commands on a store, without the program's background work.</summary>
internal static class StoreClient
{
    public const int MaxValueBytes = 16 * 1024;

    /// <summary>Sends commands on one connection, and returns the last reply.</summary>
    public static async Task<string> AskAsync(IEntryStore store, params string[][] commands)
    {
        var (time, logger) = (TimeProvider.System, NullLogger.Instance);
        await using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        HoldfastOptions options = new() { Redis = { MaxValueBytes = MaxValueBytes } };
        var meters = services.GetRequiredService<IMeterFactory>();
        var doors = TestInstance.OpenDoors(options, store, TestInstance.CreateHealth(store, time, logger), meters, time, logger);

        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        await using var client = await RedisSocket.ConnectAsync(new($"redis://{listener.LocalEndpoint}"));
        using var accepted = await listener.AcceptTcpClientAsync();
        ClientWire wire = new(accepted.GetStream(), () => false, accepted.Dispose, CancellationToken.None);
        var serving = ClientConnection.RunAsync(wire, time, connection => doors.Redis(connection));
        var reply = "";
        foreach (var command in commands)
        {
            reply = await client.AskAsync(command);
        }

        client.FinishSending();
        await serving.WithinLimitAsync();
        return reply;
    }
}
