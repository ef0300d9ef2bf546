namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>One client's connection to Holdfast, and its twin to Redis.</summary>
internal sealed class TwinConnection(RedisSocket ours, RedisSocket theirs) : IAsyncDisposable
{
    public RedisSocket Ours => ours;

    public RedisSocket Theirs => theirs;

    /// <summary>The names of the commands that Redis has queued since the last MULTI.</summary>
    public List<string> Queued { get; } = [];

    public bool IsQueuing { get; private set; }

    public static async Task<TwinConnection> OpenAsync(Uri holdfast, Uri redis) =>
        new(await RedisSocket.ConnectAsync(holdfast), await RedisSocket.ConnectAsync(redis));

    /// <summary>Follows the transaction by the replies of Redis.</summary>
    public void Note(string name, string reply)
    {
        switch (name, reply)
        {
            case (_, "+QUEUED\r\n"):
                Queued.Add(name);
                break;
            case ("MULTI", "+OK\r\n"):
                Queued.Clear();
                IsQueuing = true;
                break;
            case ("EXEC", _) or ("DISCARD" or "RESET", ['+', ..]):
                IsQueuing = false;
                break;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await ours.DisposeAsync();
        await theirs.DisposeAsync();
    }
}
