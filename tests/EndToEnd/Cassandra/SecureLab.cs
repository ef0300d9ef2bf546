using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Transport;
using Holdfast.Lab.Cluster;
using Holdfast.Lab.Cluster.Clients;
using Holdfast.Lab.Simulation;
using Holdfast.Lab.Transport;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using SocketTransport = Holdfast.Lab.Transport.SocketTransport;

namespace Holdfast.Engines.Cassandra.Tests;

/// <summary>The lab's six nodes with TLS, a password and the schema. They listen on loopback addresses and a port that no other test uses.</summary>
public class SecureLab : IAsyncLifetime
{
    private const string Password = "a password";
    private static int s_labs;

    private readonly string _folder = Directory.CreateTempSubdirectory("holdfast-lab-").FullName;
    private readonly bool _hasAddressesInCertificate;
    private readonly LabCluster _cluster;
    private readonly RealTimeDriver _driver;
    private readonly SocketTransport _transport;

    public SecureLab()
        : this(hasAddressesInCertificate: true)
    {
    }

    protected SecureLab(bool hasAddressesInCertificate)
    {
        _hasAddressesInCertificate = hasAddressesInCertificate;
        int number = Interlocked.Increment(ref s_labs);
        string baseAddress = $"127.{220 + (number % 30)}.{Environment.ProcessId % 250}.1";
        Scheduler scheduler = new(1, TimeProvider.System.GetUtcNow());
        _cluster = new LabCluster(scheduler, new ClusterOptions
        {
            Datacenters = [new("eqiad", 3), new("codfw", 3)],
            BaseAddress = baseAddress,
            Port = Ports.Free(baseAddress),
            Credentials = new Credentials("holdfast", Password),
        });
        _cluster.StartWarm();
        _driver = new RealTimeDriver(scheduler, TimeProvider.System, catchesUp: true); // logouts are ordered within the error of the clocks
        TransportOptions transport = new()
        {
            Certificate = LabCertificates.Make(_folder, hasAddressesInCertificate ? _cluster.Nodes.Select(node => node.Address.Address) : [], TimeProvider.System.GetUtcNow()),
        };
        _transport = new SocketTransport(_cluster, _driver, transport, TimeProvider.System, NullLogger.Instance);
    }

    public CqlClusterOptions Client => new()
    {
        ContactPoints = [_cluster.Nodes[0].Address.ToString(), _cluster.Nodes[1].Address.ToString()],
        Port = _cluster.Options.Port,
        LocalDataCenter = "eqiad",
        Keyspace = "kask",
        Username = "holdfast",
        Password = Password,
        Tls = new CqlTlsOptions { CertificateAuthorityPath = Path.Combine(_folder, "ca.pem"), CheckHostName = _hasAddressesInCertificate },
    };

    public async ValueTask InitializeAsync()
    {
        await _transport.StartAsync();
        await using CqlCluster cluster = new(Client, [], TimeProvider.System, NullLoggerFactory.Instance, null);
        cluster.Start();
        using CancellationTokenSource patience = Eventually.CancelAtLimit();
        Assert.Null(await SchemaInstaller.ApplyAsync(
            cluster,
            [SchemaText.Keyspace("kask", [new("eqiad", 3), new("codfw", 3)]), SchemaText.Table("kask", "values")],
            TimeProvider.System,
            patience.Token));
    }

    public async ValueTask DisposeAsync()
    {
        await _transport.DisposeAsync();
        await _driver.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
        GC.SuppressFinalize(this);
    }
}
