using System.Globalization;
using System.Net.Sockets;
using Xunit;

namespace Holdfast.Acceptance.History;

/// <summary>A client that connects again after a kill, to any of the instances.</summary>
/// <param name="hasProxy">Whether the addresses are proxies. Those keep the connection, and say when an outcome is unknown.</param>
internal sealed class HistoryClient(Uri[] instances, Random random, bool hasProxy) : IAsyncDisposable
{
    private RedisSocket? _socket;

    public Random Random => random;

    /// <summary>The number in an integer reply, or in a string.</summary>
    public static long NumberIn(string reply) => long.Parse(reply.Split("\r\n")[^1].TrimStart(':'), CultureInfo.InvariantCulture);

    public Task ConnectAsync() => Eventually.TrueAsync(TryConnectAsync, "an instance that serves");

    /// <summary>Returns null if a reply is lost. Any first part of the commands may then take effect, now or later.</summary>
    /// <param name="commands">They are sent together. None of them may get an error.</param>
    public async Task<string[]?> TryAsync(params string[] commands)
    {
        await ConnectAsync();
        try
        {
            var replies = await _socket!.PipelineAsync(commands);
            if (hasProxy && Array.Exists(replies, reply => reply.StartsWith("-INDOUBT ", StringComparison.Ordinal)))
            {
                Assert.False(commands is [var only] && IsRepeatable(only), $"{commands[0]} is in doubt");
                return null;
            }

            // A script has two seconds, and a freeze or a pause of the machine can fall into them.
            // After one second it counts as long, and only a few long scripts may run at once.
            if (
                replies is [var late]
                && (
                    late.Contains("a script ran for more than 2 s", StringComparison.Ordinal)
                    || late.Contains("too many long scripts", StringComparison.Ordinal)
                )
            )
            {
                return null;
            }

            // Only the workload Logouts deletes a key while its write hangs. It checks that the key stays deleted.
            if (
                hasProxy
                && commands is [var save]
                && save.EndsWith(" late", StringComparison.Ordinal)
                && replies[0].StartsWith("-ERR the write was held up", StringComparison.Ordinal)
            )
            {
                return replies;
            }

            Assert.DoesNotContain(replies, reply => reply.StartsWith('-'));
            return replies;
        }
        catch (IOException) when (!hasProxy)
        {
            await DisposeAsync();
            return null;
        }
    }

    /// <summary>For commands that may be repeated.</summary>
    public async Task<string[]> AskAsync(params string[] commands)
    {
        while (true)
        {
            if (await TryAsync(commands) is { } replies)
            {
                return replies;
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_socket?.DisposeAsync() ?? default);
        _socket = null;
    }

    private static bool IsRepeatable(string command) =>
        command.Split(' ')[0] is "GET" or "MGET" or "GETEX" or "SET" or "DEL" or "EXPIRE";

    private async Task<bool> TryConnectAsync()
    {
        if (_socket is not null)
        {
            return true;
        }

        try
        {
            _socket = await RedisSocket.ConnectAsync(instances[random.Next(instances.Length)]);
            if (await _socket.AskAsync("PING") == "+PONG\r\n")
            {
                return true;
            }
        }
        catch (Exception down) when (down is IOException or SocketException)
        {
            // It was killed, or has not started yet.
        }

        await DisposeAsync();
        return false;
    }
}
