using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Transport;
using Holdfast.Lab.Transport;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>Three real nodes in each data centre, on loopback addresses and ports of their own.</summary>
internal sealed class RealCluster : IDisposable
{
    public const string Local = "eqiad";

    private readonly RunOptions _options;
    private readonly NodeFiles _files;

    public RealCluster(RunOptions options)
    {
        _options = options;
        DataCenters = options.HasTwoDataCenters ? [Local, "codfw"] : [Local];
        IPAddress Address(int last) => new([127, 81, (byte)(Environment.ProcessId % 250), (byte)last]);
        IEnumerable<string> names = DataCenters.SelectMany(dataCenter => Enumerable.Range(1, 3).Select(i => $"{dataCenter}-{i}"));
        Nodes = [.. names.Select((name, i) => new CassandraNode(options, name, Address(1 + i), Address(101 + i)))];
        Network = new NodeNetwork(Ports.Free(Address(1).ToString()));
        foreach (CassandraNode node in Nodes)
        {
            Network.Relay(node.Address, node.ListenAddress);
        }

        _files = new(
            options,
            [.. Nodes.Select(node => node.Address.ToString())],
            Network.Port,
            Ports.Free(Address(1).ToString())
        );
        Client = new()
        {
            ContactPoints = [.. Named(Local).Select(node => node.Address.ToString())],
            Port = _files.ClientPort,
            LocalDataCenter = Local,
            Keyspace = "kask",
        };
        if (options.IsSecure)
        {
            Client = Client with
            {
                Username = "kask",
                Password = RandomNumberGenerator.GetHexString(24) + "x", // never a number in YAML
                Tls = new CqlTlsOptions
                {
                    CertificateAuthorityPath = Path.Combine(options.Work, "ca.pem"),
                    CheckHostName = !options.IsAsWikimedia,
                },
            };
        }
    }

    public IReadOnlyList<string> DataCenters { get; }

    public IReadOnlyList<CassandraNode> Nodes { get; }

    public NodeNetwork Network { get; }

    public CqlClusterOptions Client { get; }

    /// <summary>The section <c>cassandra</c> of a Kask configuration.</summary>
    public string Settings
    {
        get
        {
            string settings = $"""
                cassandra:
                  hosts: [{string.Join(", ", Client.ContactPoints)}]
                  port: {Client.Port}
                  keyspace: kask
                  table: values
                  local_dc: {Local}

                """;
            string security = $"""
                  authentication:
                    username: {Client.Username}
                    password: {Client.Password}
                  tls:
                    ca: {Client.Tls?.CertificateAuthorityPath}

                """;
            return _options.IsSecure ? settings + security : settings;
        }
    }

    /// <summary>The nodes with these names, or in these data centres.</summary>
    public IReadOnlyList<CassandraNode> Named(string names) =>
        [.. Nodes.Where(node => names.Split(' ').Any(name => name == node.Name || name == node.DataCenter))];

    public async Task StartAsync()
    {
        if (_options.IsSecure)
        {
            using X509Certificate2 certificate = LabCertificates.Make(
                _options.Work,
                _options.IsAsWikimedia ? [] : Nodes.Select(node => node.Address),
                TimeProvider.System.GetUtcNow()
            );
            await File.WriteAllBytesAsync(
                _files.Keystore,
                certificate.Export(X509ContentType.Pkcs12, NodeFiles.KeystorePassword)
            );
        }

        foreach (CassandraNode node in Nodes)
        {
            _files.Write(node);
            node.Start();
        }

        await BecomeWellAsync();
        if (_options.IsSecure)
        {
            await CreateRoleAsync();
        }
    }

    public Task BecomeWellAsync() =>
        Eventually.TrueAsync(
            () => Nodes.Count(node => node.TakesClients && node.PeersUp == Nodes.Count - 1) == Nodes.Count,
            "nodes that take clients and see each other"
        );

    public async Task<CqlCluster> ConnectAsAdminAsync()
    {
        CqlClusterOptions client = Client with
        {
            Username = "cassandra",
            Password = "cassandra",
            Deadline = TimeSpan.FromSeconds(60),
        };
        CqlCluster admin = new(client, [], TimeProvider.System, NullLoggerFactory.Instance, null);
        admin.Start();
        using CancellationTokenSource patience = Eventually.CancelAtLimit();
        await SchemaInstaller.ReachAsync(admin, TimeProvider.System, patience.Token);
        return admin;
    }

    public void Dispose()
    {
        foreach (CassandraNode node in Nodes)
        {
            node.Dispose();
        }

        Network.Dispose();
    }

    private async Task CreateRoleAsync()
    {
        await Eventually.TrueAsync(
            () => Nodes.Any(node => node.Log.Contains("Created default superuser role", StringComparison.Ordinal)),
            "the first role of Cassandra"
        );
        await using CqlCluster admin = await ConnectAsAdminAsync();
        using CancellationTokenSource patience = Eventually.CancelAtLimit();
        string replicas = string.Join(", ", DataCenters.Select(name => $"'{name}': 3"));

        // In this order: at first a role has one replica, maybe in the other data centre, and CREATE ROLE needs a local one.
        string[] statements =
        [
            $"ALTER KEYSPACE system_auth WITH replication = {{'class': 'NetworkTopologyStrategy', {replicas}}}",
            $"CREATE ROLE IF NOT EXISTS {Client.Username} WITH PASSWORD = '{Client.Password}' AND LOGIN = true",
        ];
        foreach (string statement in statements)
        {
            string? problem = await SchemaInstaller.ApplyAsync(admin, [statement], TimeProvider.System, patience.Token);
            Assert.True(problem is null, problem);

            // A read from all replicas repairs them, so that each has the roles.
            CqlResult roles = await admin.QueryAsync("SELECT * FROM system_auth.roles", ConsistencyLevel.All, patience.Token);
            roles.Rows?.Dispose();
            Assert.True(roles.Outcome == CqlOutcome.Success, roles.Reason);
        }
    }
}
