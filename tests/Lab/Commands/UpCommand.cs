using System.CommandLine;
using System.Net.Sockets;
using Holdfast.Lab.Cluster;
using Holdfast.Lab.Simulation;
using Holdfast.Lab.Transport;
using Microsoft.Extensions.Logging;

namespace Holdfast.Lab.Commands;

/// <summary>`lab up`: a cluster on real sockets in real time, until it is interrupted.</summary>
internal static class UpCommand
{
    public static Command Build()
    {
        var settings = new UpSettings();
        var command = new Command("up", "Run a cluster on loopback.");
        foreach (var option in settings.All)
        {
            command.Add(option);
        }

        command.SetAction((parsed, cancellation) => RunAsync(settings.Read(parsed), parsed.GetValue(settings.TlsFolder), cancellation));
        return command;
    }

    private static async Task<int> RunAsync(ClusterOptions options, string? tlsFolder, CancellationToken cancellation)
    {
        var clock = TimeProvider.System;
        var scheduler = new Scheduler(seed: 1, clock.GetUtcNow() - LabCluster.WarmUp);
        var cluster = new LabCluster(scheduler, options);
        cluster.StartWarm();
        scheduler.RunFor(LabCluster.WarmUp);
        using var logs = LoggerFactory.Create(log => log.SetMinimumLevel(LogLevel.Debug).AddSimpleConsole(console => console.SingleLine = true));
        CatchUp(scheduler, clock);

        using var certificate = tlsFolder is null ? null : LabCertificates.Make(tlsFolder, cluster.Nodes.Select(node => node.Address.Address), clock.GetUtcNow());
        await using var driver = new RealTimeDriver(scheduler, clock);
        await using var sockets = new SocketTransport(cluster, driver, new TransportOptions { Certificate = certificate }, clock, logs.CreateLogger("lab"));
        try
        {
            await sockets.StartAsync().ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            throw new CommandMistake($"nodes from {cluster.Nodes[0].Address} on: {exception.InnerException?.Message ?? exception.Message}");
        }

        await driver.Completion.WaitAsync(cancellation).ConfigureAwait(false);
        return 0;
    }

    /// <summary>The warm-up took a while of the real time; the nodes' clocks shall be right.</summary>
    private static void CatchUp(Scheduler scheduler, TimeProvider clock)
    {
        if (clock.GetUtcNow() - scheduler.UtcNow is var behind && behind > TimeSpan.Zero)
        {
            scheduler.RunFor(behind);
        }
    }
}
