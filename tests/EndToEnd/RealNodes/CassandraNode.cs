using System.Net;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>One real node as a child process. Its state is read from its log.</summary>
/// <param name="options">The run.</param>
/// <param name="name">As in the lab, such as eqiad-2.</param>
/// <param name="address">Where clients and other nodes reach it.</param>
/// <param name="listenAddress">Where the <see cref="NodeNetwork"/> reaches it.</param>
internal sealed partial class CassandraNode(RunOptions options, string name, IPAddress address, IPAddress listenAddress)
    : IDisposable
{
    private ForeignProgram? _process;

    public string Name => name;

    public string DataCenter => name.Split('-')[0];

    public IPAddress Address => address;

    public IPAddress ListenAddress => listenAddress;

    public string Folder => Path.Combine(options.Work, name);

    /// <summary>The log since its last start. Fails if the node has ended by itself.</summary>
    public string Log
    {
        get
        {
            string log = _process!.Printed;
            if (_process.HasExited)
            {
                Assert.Fail(
                    $"{name} has ended. Does JAVA_HOME fit this Cassandra? Its last lines:\n{log[^Math.Min(log.Length, 3000)..]}"
                );
            }

            return log;
        }
    }

    public bool TakesClients => Log.Contains("Starting listening for CQL clients", StringComparison.Ordinal);

    /// <summary>The other nodes that it takes for alive.</summary>
    public int PeersUp =>
        PeerState().Matches(Log).GroupBy(line => line.Groups[1].Value).Count(peer => peer.Last().Groups[2].Value == "UP");

    public string Versions => $"Cassandra {CassandraVersion().Match(Log).Groups[1]}, Java {JavaVersion().Match(Log).Groups[1]}";

    public void Start() =>
        _process = ForeignProgram.Start(
            Folder,
            Path.Combine(options.Home, "bin", "cassandra"),
            ["-f", "-R"],
            ("CASSANDRA_HOME", options.Home),
            ("CASSANDRA_CONF", Path.Combine(Folder, "conf")),
            ("CASSANDRA_LOG_DIR", Folder)
        );

    /// <summary>Reaches Java itself, which replaces the script that starts it.</summary>
    public void Signal(int signal) => HoldfastProcess.Signal(_process!.Id, signal);

    public async Task EndAsync(int signal)
    {
        Signal(signal);
        await Eventually.TrueAsync(() => _process!.HasExited, $"the end of {name}");
        Dispose();
    }

    public void Dispose()
    {
        _process?.Dispose();
        _process = null;
    }

    [GeneratedRegex(@"InetAddress \S*/([\d.]+):\d+ is now (UP|DOWN)")]
    private static partial Regex PeerState();

    [GeneratedRegex(@"Cassandra version: (\S+)")]
    private static partial Regex CassandraVersion();

    [GeneratedRegex(@"JVM vendor/version: .*/(\S+)")]
    private static partial Regex JavaVersion();
}
