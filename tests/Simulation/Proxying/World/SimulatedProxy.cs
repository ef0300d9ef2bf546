using System.Globalization;
using System.Net;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Proxy;
using Holdfast.Proxy.Links;
using Holdfast.Threading;

namespace Holdfast.Simulation.Tests.Proxying.World;

/// <summary>The program's proxy, with a simulated network and name server.</summary>
internal sealed class SimulatedProxy : INetwork
{
    private readonly ProxySite _site;
    private readonly Cable _loopback;
    private readonly PauseWatch _pauses;

    public SimulatedProxy(ProxySite site, HoldfastOptions options)
    {
        (_site, _loopback, Process) = (site, site.CreateCable(), site.CreateProcess());
        Process.ClockOffset = TimeSpan.FromDays(1) + (1000 * site.Now); // no two machines have started together
        _pauses = Process.WatchPauses();
        Services = new(
            options.Proxy,
            options.Redis,
            options.Limits,
            CommandTable.Find,
            this,
            site.CreateMeters(),
            Process.Time,
            site.LoggerOf("proxy")
        );
        Process.Start(() => Services.Pool.RunAsync(default));
        Process.Start(() => Services.WatchAsync(default));
        Process.Start(() => Services.Abandoned.RunAsync(default));
        Process.Start(() => Services.LeftLogouts.RunAsync(default));
    }

    public SimulatedProcess Process { get; }

    public ProxyServices Services { get; }

    /// <summary>The proxy's end of the link that it has opened last.</summary>
    public SimulatedStream? LastLink { get; private set; }

    /// <summary>The links that it has begun to open.</summary>
    public int Opened { get; private set; }

    /// <summary>Those of the instances, in their order, such as "serving down".</summary>
    public string States => string.Join(' ', Services.Pool.Describe().Select(instance => instance.State));

    public RedisSocket Connect() => new(Open());

    public RedisSocket ConnectFrom(string address) => new(Open(IPAddress.Parse(address)));

    /// <summary>Returns the client's end of a new connection.</summary>
    public SimulatedStream Open() => Open(from: null);

    /// <inheritdoc cref="Open()"/>
    public SimulatedStream Open(IPAddress? from)
    {
        var (client, served) = SimulatedStream.Connect(_loopback);
        Process.Start(async () =>
        {
            ClientWire wire = new(served, () => served.HasPeerClosed, served.Dispose, Stopping: default)
            {
                Pauses = _site.ProxiesMissPauses ? null : _pauses,
                Remote = from is null ? null : new IPEndPoint(from, 0),
            };
            await ClientConnection.RunAsync(wire, Process.Time, connection => ProxyConnection.ServeAsync(Services, connection));
            await served.DisposeAsync();
        });
        return client;
    }

    public Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken) =>
        _site.Name is { } instances
            ? Task.FromResult(instances.Select(instance => instance.Address).ToArray())
            : Task.FromException<IPAddress[]>(new IOException("Name or service not known"));

    public async Task<Wire> ConnectAsync(InstanceAddress address, CancellationToken cancellationToken)
    {
        var instance = _site.Instances.Single(one => one.Address.Equals(address.EndPoint.Address));
        var (near, far) = SimulatedStream.Connect(instance.Network);
        (LastLink, Opened) = (near, Opened + 1);
        if (instance.KnowsNoProxies)
        {
            near.Rewrite = Replace("PROXY", "OTHER");
        }
        else if (instance.Version is { } version)
        {
            far.Rewrite = Replace($"\"{ReleaseInfo.Version}\"", $"\"{version}\"");
        }
        else if (instance.HasNoFences)
        {
            far.Rewrite = Replace("hasFences", "xxxxxxxxx");
        }
        else if (_site.HasNoReceipts)
        {
            far.Rewrite = Replace("hasReceipts", "xxxxxxxxxxx");
        }

        TaskCompletionSource<bool> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        instance.Network.Send(() =>
        {
            var isAccepted = instance.IsListening;
            if (isAccepted)
            {
                instance.Accept(far);
            }

            instance.Network.Send(() => answer.TrySetResult(isAccepted));
        });
        await using var cancelling = cancellationToken.Register(() =>
        {
            near.Dispose();
            answer.TrySetCanceled(cancellationToken);
        });
        var name = _site.Random.NextUInt64().ToString("x32", CultureInfo.InvariantCulture);
        return await answer.Task ? new(near, () => near.HasInput, name) : throw new IOException("Connection refused");
    }

    private static Func<byte[], byte[]> Replace(string word, string other) =>
        bytes => Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(bytes).Replace(word, other, StringComparison.Ordinal));
}
