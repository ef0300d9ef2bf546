using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>haproxy as the manual configures it for HTTP and for Redis, with other addresses and a socket for commands.</summary>
internal sealed partial class Haproxy : IDisposable
{
    public const string Program = "/usr/sbin/haproxy";

    private const int StatusColumn = 17;

    private readonly TemporaryFolder _folder = new();
    private ForeignProgram? _process;

    public int Port { get; } = Ports.Free();

    public int RedisPort { get; } = Ports.Free();

    private string CommandSocket => _folder.Combine("commands.sock");

    /// <summary>Starts it. Redis clients reach only the first instance until <see cref="UseBothAsync"/>.</summary>
    public async Task StartAsync(Instance first, Instance second)
    {
        string http = await File.ReadAllTextAsync(RepositoryRoot.Combine("ops", "haproxy", "haproxy.cfg"));
        Match redis = Assert.Single(
            RedisSection().Matches(await File.ReadAllTextAsync(RepositoryRoot.Combine("docs/operate/servers.md")))
        );
        Dictionary<string, string> addresses = new()
        {
            ["127.0.0.1:8080"] = $"127.0.0.1:{Port}",
            ["127.0.0.1:6379"] = $"127.0.0.1:{RedisPort}",
            ["10.0.0.1:8080"] = $"127.0.0.1:{first.Port}",
            ["10.0.0.2:8080"] = $"127.0.0.1:{second.Port}",
            ["10.0.0.1:6379 port 8080"] = $"127.0.0.1:{first.RedisPort} port {first.Port}",
            ["10.0.0.2:6379 port 8080"] = $"127.0.0.1:{second.RedisPort} port {second.Port}",
        };

        // An address that the manual gains must fail here, before haproxy connects to it.
        string manual = Address().Replace($"{http}\n{redis.Value}", address => addresses[address.Value]);
        string file = _folder.Write(
            "haproxy.cfg",
            $"global\n    stats socket {CommandSocket} level admin\n    stats timeout 10m\n{manual}"
        );
        _process = ForeignProgram.Start(_folder.Path, Program, ["-db", "-f", file]);
        await WaitUntilAllAreUpAsync();
        Assert.Equal("", await AskAsync("set server redis/b state drain"));
    }

    public async Task UseBothAsync()
    {
        Assert.Equal("", await AskAsync("set server redis/b state ready"));
        await WaitUntilAllAreUpAsync();
    }

    /// <summary>Waits until both instances pass the checks for both protocols.</summary>
    public Task WaitUntilAllAreUpAsync() =>
        Eventually.TrueAsync(
            async () =>
            {
                Assert.False(_process!.HasExited, _process.Printed);
                string[] servers = (await AskAsync("show stat") ?? "").Split('\n');
                return servers
                        .Select(line => line.Split(','))
                        .Count(cells => cells is [_, "a" or "b", ..] && cells[StatusColumn] == "UP") == 4;
            },
            "two instances in haproxy's pools"
        );

    public void Dispose()
    {
        TestContext.Current.TestOutputHelper?.WriteLine(_process?.Printed ?? ""); // shown if the test fails
        _process?.Dispose();
        _folder.Dispose();
    }

    [GeneratedRegex(@"^listen redis\n(    .*\n)+", RegexOptions.Multiline)]
    private static partial Regex RedisSection();

    [GeneratedRegex(@"(?<=^ *(bind|server \w+) )\S+( port \d+)?", RegexOptions.Multiline)]
    private static partial Regex Address();

    /// <summary>Returns null if haproxy does not listen yet.</summary>
    private async Task<string?> AskAsync(string command)
    {
        using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(CommandSocket));
        }
        catch (SocketException)
        {
            return null;
        }

        await socket.SendAsync(Encoding.ASCII.GetBytes($"{command}\n"));
        using StreamReader reply = new(new NetworkStream(socket));
        return (await reply.ReadToEndAsync().WithinLimitAsync()).Trim();
    }
}
