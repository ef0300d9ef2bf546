using System.Net.Sockets;
using System.Text;
using Xunit;

namespace Holdfast.Acceptance.Systemd;

/// <summary>Holdfast in a unit that was written for Redis, with <c>Type=notify</c>.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class SupervisedTests
{
    [Theory]
    [InlineData("systemd", "no")]
    [InlineData("systemd", "yes")]
    [InlineData("auto", "yes")]
    public async Task It_stays_in_the_foreground_and_says_when_it_serves(string supervised, string daemonize)
    {
        using TemporaryFolder folder = new();
        using Socket manager = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        manager.Bind(new UnixDomainSocketEndPoint(folder.Combine("notify")));
        var socket = folder.Combine("redis.sock");

        await using var server = Testing.HoldfastProcess.Start(
            folder.Path,
            [
                "serve",
                "--redis-server",
                "--port",
                "0",
                "--unixsocket",
                socket,
                "--supervised",
                supervised,
                "--daemonize",
                daemonize,
            ],
            ("NOTIFY_SOCKET", folder.Combine("notify")),
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0")
        );
        await Eventually.TrueAsync(
            () => server.HasExited || server.Error.Contains("Ctrl+C", StringComparison.Ordinal),
            "the start"
        );

        Assert.False(server.HasExited, server.Error);
        List<string> messages = [];
        var buffer = new byte[4096];
        while (manager.Available > 0)
        {
            messages.Add(
                Encoding.ASCII.GetString(buffer, 0, await manager.ReceiveAsync(buffer, TestContext.Current.CancellationToken))
            );
        }

        Assert.Contains("READY=1", messages);
    }
}
