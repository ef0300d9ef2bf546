using System.Net.Sockets;
using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>The real Redis. It writes each change to its log before it answers.</summary>
internal sealed class KillableRedis : IKillableStore
{
    private readonly TemporaryFolder _folder = new();
    private ForeignProgram? _process;

    public Uri Address { get; } = new($"redis://127.0.0.1:{Ports.Free()}");

    public async Task StartAsync()
    {
        await ForeignProgram.RequireAsync("redis-server", "--version");
        _process = ForeignProgram.Start(
            _folder.Path,
            "redis-server",
            ["--bind", Address.Host, "--port", $"{Address.Port}", "--appendonly", "yes", "--appendfsync", "always"]
        );
        await Eventually.TrueAsync(IsServingAsync, "an answer of redis-server");
    }

    public Task KillAsync()
    {
        _process?.Dispose();
        _process = null;
        return Task.CompletedTask;
    }

    /// <summary>Sends SIGTERM, and waits for the end of the process.</summary>
    public async Task StopAsync()
    {
        HoldfastProcess.Signal(_process!.Id, HoldfastProcess.SigTerm);
        Assert.Equal(0, await _process.ExitCodeAsync(CancellationToken.None));
        await KillAsync();
    }

    /// <summary>Redis defines which commands a program may send.</summary>
    public Task AssertNothingRefusedAsync() => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _folder.Dispose();
    }

    private async Task<bool> IsServingAsync()
    {
        Assert.False(_process!.HasExited, _process.Printed);
        try
        {
            await using RedisSocket client = await RedisSocket.ConnectAsync(Address);
            return await client.AskAsync("PING") == "+PONG\r\n"; // an error while it reads its log
        }
        catch (SocketException)
        {
            return false; // not listening yet
        }
    }
}
