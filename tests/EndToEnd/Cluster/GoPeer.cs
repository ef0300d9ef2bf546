using System.Globalization;
using System.Net;
using Xunit;

namespace Holdfast.Acceptance.Cluster;

/// <summary>The service built as Kask is built (bench/peers/gocql-http), as a child process.</summary>
internal sealed class GoPeer : IDisposable
{
    private readonly ForeignProgram _process;
    private readonly string _folder;

    private GoPeer(ForeignProgram process, string folder, Uri sessions)
    {
        _process = process;
        _folder = folder;
        Sessions = sessions;
    }

    /// <summary>Where sessions are, base URI included.</summary>
    public Uri Sessions { get; }

    public static void SkipUnlessPossible() => ForeignProgram.Require(
        Directory.Exists("/usr/share/gocode/src/github.com/gocql/gocql") && File.Exists("/usr/bin/go"), "Go and gocql are not installed");

    public static Task<GoPeer> StartAsync(ClusterOnSockets cluster) => StartAsync(string.Create(CultureInfo.InvariantCulture, $"""
        cassandra:
          hosts: [{string.Join(", ", cluster.Hosts)}]
          port: {cluster.Port}
          keyspace: kask
          table: values
          local_dc: eqiad
        """));

    /// <param name="cassandra">The section <c>cassandra</c> of its configuration.</param>
    /// <param name="program">Kask itself; null for the peer.</param>
    public static async Task<GoPeer> StartAsync(string cassandra, string? program = null)
    {
        string folder = Directory.CreateTempSubdirectory("holdfast-peer-").FullName;
        program ??= await BuildAsync(folder);
        int port = Ports.Free();
        string config = Path.Combine(folder, "kask.yaml");
        await File.WriteAllTextAsync(config, string.Create(CultureInfo.InvariantCulture, $"""
            base_uri: /sessions/v1/
            listen_address: 127.0.0.1
            listen_port: {port}
            default_ttl: 3600
            {cassandra}

            """));
        GoPeer peer = new(ForeignProgram.Start(folder, program, ["-config", config]), folder, new Uri($"http://127.0.0.1:{port}/sessions/v1/"));
        using HttpClient http = new();
        await Eventually.TrueAsync(() => IsServingAsync(http, peer.Sessions), "an answer of the peer");
        return peer;
    }

    public void Dispose()
    {
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static async Task<string> BuildAsync(string folder)
    {
        string program = Path.Combine(folder, "gocql-http");
        string cache = Environment.GetEnvironmentVariable("GOCACHE") ?? Path.Combine(Path.GetTempPath(), "holdfast-go-cache");
        using CancellationTokenSource patience = Eventually.CancelAtLimit();
        var build = await ForeignProgram.RunAsync(
            RepositoryRoot.Combine("bench", "peers", "gocql-http"), "/usr/bin/go", ["build", "-o", program, "."], patience.Token,
            ("GO111MODULE", "off"), ("GOPATH", "/usr/share/gocode"), ("GOFLAGS", ""), ("GOCACHE", cache));
        Assert.True(build is { Succeeded: true }, build?.Printed);
        return program;
    }

    private static async Task<bool> IsServingAsync(HttpClient http, Uri sessions)
    {
        try
        {
            using HttpResponseMessage answer = await http.GetAsync(new Uri(sessions, "nobody"));
            return answer.StatusCode == HttpStatusCode.NotFound;
        }
        catch (HttpRequestException)
        {
            return false; // not listening yet
        }
    }
}
