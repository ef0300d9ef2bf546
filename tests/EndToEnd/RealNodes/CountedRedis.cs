using System.Net.Sockets;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>A Redis connection whose commands count in a tally. A closed connection is opened again.</summary>
internal sealed class CountedRedis(Uri instance, RedisSocket first, Tally tally) : IAsyncDisposable
{
    private RedisSocket? _socket = first;

    public static async Task<CountedRedis> ConnectAsync(Uri instance, Tally tally) =>
        new(instance, await RedisSocket.ConnectAsync(instance), tally);

    /// <summary>The reply without its last line break. Null for an error, after which the command may or may not take effect.</summary>
    public async Task<string?> AskAsync(params string[] command)
    {
        TimeSpan began = RunClock.Now;
        string reply = await SendAsync(command);
        tally.Milliseconds.Enqueue((RunClock.Now - began).TotalMilliseconds);
        if (reply[0] != '-')
        {
            return reply;
        }

        tally.Failed.Enqueue($"{RunClock.Now}: {command[0]}, sent at {began}, failed ({reply})");
        return null;
    }

    public ValueTask DisposeAsync() => _socket?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task<string> SendAsync(string[] command)
    {
        try
        {
            _socket ??= await RedisSocket.ConnectAsync(instance);
            return (await _socket.AskAsync(command)).TrimEnd();
        }
        catch (Exception closed) when (closed is IOException or SocketException)
        {
            await DisposeAsync();
            _socket = null;
            return $"-{closed.Message}";
        }
    }
}
