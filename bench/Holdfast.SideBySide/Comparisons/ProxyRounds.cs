using System.Net;
using System.Net.Sockets;
using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary><c>holdfast proxy</c> beside haproxy, in front of the same instance.</summary>
internal static class ProxyRounds
{
    private const int IdleClients = 1000;
    private const double Mebibyte = 1024 * 1024;
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_idleTime = TimeSpan.FromMinutes(2);

    public static async Task RunAsync(ComparisonRun run)
    {
        var settings = run.Settings(rounds: 21, seconds: 0.5);
        await using var starter = run.NewStarter();
        var instance = await starter.HoldfastAsync(run.Builds[^1] with { Name = "instance" }, Dialect.Redis);
        Generator.Fill(instance, run.Sessions, batch: 16);
        List<Contestant> all = [];
        foreach (var build in run.Builds)
        {
            all.Add(await starter.ProxyAsync(build, [instance]));
        }

        if (run.Has(Starter.Haproxy))
        {
            all.Add(await starter.HaproxyAsync(instance));
        }

        List<Measured> loads =
        [
            .. from connections in new[]
            {
                (Title: "kept connections", Requests: 0),
                (Title: "a connection for each page", Requests: 2),
            }
            from command in new[] { (Title: "GET", Operation: Operation.GetHit), (Title: "SET", Operation: Operation.Post) }
            let load = Generator.Of(run.Sessions, command.Operation, requestsPerConnection: connections.Requests)
            select ComparisonRun.Measure($"{command.Title}, {connections.Title}", all, settings, load),
        ];
        var memory = await Task.WhenAll(all.Select(MeasureMemoryAsync));

        var document = run.Begin("The proxy", settings, Method(run));
        document.Ratios(Starter.Haproxy, loads);
        document.Table($"Resident memory with {IdleClients:N0} idle clients", "proxy | least MiB | greatest MiB", memory);
        loads.ForEach(load => document.Figures(load.Title, load.Rounds));
        await run.SaveAsync("proxy", document);
    }

    private static async Task<string> MeasureMemoryAsync(Contestant proxy)
    {
        List<Socket> clients = [];
        try
        {
            while (clients.Count < IdleClients)
            {
                clients.Add(new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
                await clients[^1].ConnectAsync(IPAddress.Loopback, proxy.Port);
                await clients[^1].SendAsync("GET absent\r\n"u8.ToArray());
                if (await clients[^1].ReceiveAsync(new byte[64]) != "$-1\r\n".Length)
                {
                    throw new InvalidOperationException($"{proxy.Name} has not served its client number {clients.Count}.");
                }
            }

            await Task.Delay(s_settling, TimeProvider.System);
            List<double> samples = [];
            while (samples.Count < s_idleTime.TotalSeconds)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
                samples.Add(proxy.Resident("VmRSS") / Mebibyte);
            }

            return $"{proxy.Name} | {samples.Min():F1} | {samples.Max():F1}";
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
        }
    }

    private static string Method(ComparisonRun run) =>
        $"""
            `bench/run proxy`, with {run.Sessions.Count:N0} keys and values of 1 KiB. Each proxy stands in front of the same instance on the
            embedded store. haproxy runs in TCP mode, with its default threads and without health checks. The load comes from 32 clients of
            Holdfast.Load, which checks every reply. A page is two commands.

            The memory is `VmRSS`, once a second for {s_idleTime.TotalSeconds:F0} s, in the processes that have served all these loads.
            Each idle client has sent one `GET`, at least {s_settling.TotalSeconds:F0} s before.
            """;
}
