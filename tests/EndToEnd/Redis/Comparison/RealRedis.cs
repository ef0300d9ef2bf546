using System.Net.Sockets;
using Xunit;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>Debian's redis-server on a port of its own, without files.</summary>
internal sealed class RealRedis : IDisposable
{
    private const string Program = "/usr/bin/redis-server";

    private readonly TemporaryFolder _folder = new();
    private readonly ForeignProgram _server;

    private RealRedis(int port)
    {
        Address = new Uri($"redis://127.0.0.1:{port}");

        // Only a hash in Redis's compact form keeps the order of its fields. The slow log would depend on speed.
        string[] settings =
        [
            "--bind",
            "127.0.0.1",
            "--port",
            $"{port}",
            "--save",
            "",
            "--hash-max-listpack-value",
            "1000000",
            "--slowlog-log-slower-than",
            "-1",
        ];
        _server = ForeignProgram.Start(_folder.Path, Program, settings);
    }

    public Uri Address { get; }

    /// <summary>Skips the test without Redis 7.0. Other versions have other texts for some errors.</summary>
    public static async Task<RealRedis> StartAsync()
    {
        ForeignProgram.SkipUnlessInstalled(Program);
        var version = (await ForeignProgram.RunAsync(".", Program, "--version")).Printed;
        ForeignProgram.Require(version.Contains(" v=7.0.", StringComparison.Ordinal), $"{Program} is not Redis 7.0");
        RealRedis redis = new(Ports.Free());
        try
        {
            await Eventually.TrueAsync(redis.AnswersAsync, "a Redis that answers");
            return redis;
        }
        catch
        {
            redis.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _server.Dispose();
        _folder.Dispose();
    }

    private async Task<bool> AnswersAsync()
    {
        Assert.False(_server.HasExited, _server.Printed);
        try
        {
            await using var client = await RedisSocket.ConnectAsync(Address);
            return await client.AskAsync("PING") == "+PONG\r\n";
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
