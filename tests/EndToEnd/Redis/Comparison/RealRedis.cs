using System.Net.Sockets;
using Xunit;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>Debian's redis-server on a port of its own, without files.</summary>
internal sealed class RealRedis : IDisposable
{
    private const string Program = "/usr/bin/redis-server";

    private readonly TemporaryFolder _folder = new();
    private readonly string _program;
    private readonly string[] _arguments;
    private ForeignProgram _server;

    private RealRedis(string program, string[] more, string configuration = "")
    {
        var port = Ports.Free();
        Address = new Uri($"redis://127.0.0.1:{port}");
        _program = program;
        _arguments = [_folder.Write("redis.conf", configuration), "--bind", "127.0.0.1", "--port", $"{port}", .. more];
        _server = ForeignProgram.Start(_folder.Path, _program, _arguments);
    }

    public Uri Address { get; }

    /// <summary>Skips the test without Redis 7.0. Other versions have other texts for some errors.</summary>
    /// <param name="more">Further arguments of redis-server.</param>
    public static async Task<RealRedis> StartAsync(params string[] more)
    {
        ForeignProgram.SkipUnlessInstalled(Program);
        var version = (await ForeignProgram.RunAsync(".", Program, "--version")).Printed;
        ForeignProgram.Require(version.Contains(" v=7.0.", StringComparison.Ordinal), $"{Program} is not Redis 7.0");

        // Only Redis's compact forms keep the order of a hash's fields, and of ZSCAN. The slow log would depend on speed.
        string[] settings =
        [
            "--save",
            "",
            "--hash-max-listpack-value",
            "1000000",
            "--zset-max-listpack-value",
            "1000000",
            "--slowlog-log-slower-than",
            "-1",
            "--repl-diskless-sync-delay",
            "0",
        ];
        return await new RealRedis(Program, [.. settings, .. more]).WhenAnsweringAsync();
    }

    /// <summary>A Redis whose hash fields can have TTLs. <c>./test --long</c> gets one from conda-forge.</summary>
    public static Task<RealRedis> StartNewerAsync()
    {
        var program = Environment.GetEnvironmentVariable("HOLDFAST_TEST_NEWER_REDIS");
        Assert.SkipUnless(File.Exists(program), "HOLDFAST_TEST_NEWER_REDIS names no redis-server of version 7.4 or later");
        return new RealRedis(program, ["--save", ""]).WhenAnsweringAsync();
    }

    /// <summary>Returns a replica that has all keys.</summary>
    public async Task<RealRedis> AddReplicaAsync()
    {
        var replica = await StartAsync("--replicaof", "127.0.0.1", $"{Address.Port}");
        await replica.UntilAsync("master_link_status:up", "INFO", "replication");
        return replica;
    }

    /// <summary>Returns a Sentinel that watches this server as "sessions", and knows its replica. It fails over only when it is told to.</summary>
    public async Task<RealRedis> AddSentinelAsync()
    {
        var configuration =
            $"sentinel monitor sessions 127.0.0.1 {Address.Port} 2\nsentinel down-after-milliseconds sessions 600000\n";
        var sentinel = await new RealRedis(Program, ["--sentinel"], configuration).WhenAnsweringAsync();
        await sentinel.UntilAsync("master-link-status\r\n$2\r\nok", "SENTINEL", "REPLICAS", "sessions");
        return sentinel;
    }

    /// <summary>Repeats a command until its reply has a text.</summary>
    public async Task UntilAsync(string text, params string[] command)
    {
        await using var client = await RedisSocket.ConnectAsync(Address);
        await Eventually.TrueAsync(async () => (await client.AskAsync(command)).Contains(text, StringComparison.Ordinal), text);
    }

    /// <summary>Kills it, and starts it again from its last SAVE.</summary>
    public Task RestartAsync()
    {
        _server.Dispose();
        _server = ForeignProgram.Start(_folder.Path, _program, _arguments);
        return WhenAnsweringAsync();
    }

    public void Dispose()
    {
        _server.Dispose();
        _folder.Dispose();
    }

    private async Task<RealRedis> WhenAnsweringAsync()
    {
        try
        {
            await Eventually.TrueAsync(AnswersAsync, "a Redis that answers");
            return this;
        }
        catch
        {
            Dispose();
            throw;
        }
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
