namespace Holdfast.Acceptance.RealNodes;

/// <summary>A Redis connection whose commands count in a tally.</summary>
internal sealed class CountedRedis(RedisSocket socket, Tally tally) : IAsyncDisposable
{
    public static async Task<CountedRedis> ConnectAsync(Uri instance, Tally tally) =>
        new(await RedisSocket.ConnectAsync(instance), tally);

    /// <summary>The reply without its last line break. Null for an error, after which the command may or may not take effect.</summary>
    public async Task<string?> AskAsync(params string[] command)
    {
        TimeSpan began = RunClock.Now;
        string reply = (await socket.AskAsync(command)).TrimEnd();
        tally.Milliseconds.Enqueue((RunClock.Now - began).TotalMilliseconds);
        if (reply[0] != '-')
        {
            return reply;
        }

        tally.Failed.Enqueue($"{RunClock.Now}: {command[0]}, sent at {began}, failed ({reply})");
        return null;
    }

    public ValueTask DisposeAsync() => socket.DisposeAsync();
}
