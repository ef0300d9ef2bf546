using System.Globalization;
using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.Transactions;

/// <summary>Two keys that two clients increment together: one with MULTI and EXEC, the other with a script.</summary>
internal sealed class CounterPair(int number)
{
    private const int Clients = 2;
    private const string Script = "return {redis.call('INCR', KEYS[1]), redis.call('INCR', KEYS[2])}";

    private readonly string _left = $"left-{number}";
    private readonly string _right = $"right-{number}";
    private long _atStart;
    private long _byTransaction;
    private long _byScript;

    /// <summary>How many increments the slower client has had acknowledged since the last check.</summary>
    public long Progress => Math.Min(Interlocked.Read(ref _byTransaction), Interlocked.Read(ref _byScript));

    /// <summary>Starts the clients. Each increments until the store closes its connection.</summary>
    public Task[] Start(Uri store) => [RepeatAsync(store, TransactAsync), RepeatAsync(store, EvaluateAsync)];

    /// <summary>The keys are equal, and have each acknowledged increment. The last one of each client may be there too.</summary>
    public async Task CheckAsync(IKillableStore store)
    {
        string left = await store.AskAsync(0, "GET", _left);
        Assert.Equal(left, await store.AskAsync(0, "GET", _right));
        long stored = long.Parse(left.Split("\r\n")[1], CultureInfo.InvariantCulture);
        long acknowledged = _atStart + _byTransaction + _byScript;
        Assert.InRange(stored, acknowledged, acknowledged + Clients);
        _atStart = stored;
        _byTransaction = 0;
        _byScript = 0;
    }

    private static async Task RepeatAsync(Uri store, Func<RedisSocket, Task> increment)
    {
        await using RedisSocket client = await RedisSocket.ConnectAsync(store);
        try
        {
            while (true)
            {
                await increment(client);
            }
        }
        catch (IOException)
        {
            // The store was killed.
        }
    }

    private static void AssertTwoEqualNumbers(string reply) => Assert.Matches(@"\A\*2\r\n(:\d+\r\n)\1\z", reply);

    private async Task TransactAsync(RedisSocket client)
    {
        Assert.Equal("+OK\r\n", await client.AskAsync("MULTI"));
        Assert.Equal("+QUEUED\r\n", await client.AskAsync("INCR", _left));
        Assert.Equal("+QUEUED\r\n", await client.AskAsync("INCR", _right));
        AssertTwoEqualNumbers(await client.AskAsync("EXEC"));
        Interlocked.Increment(ref _byTransaction);
    }

    private async Task EvaluateAsync(RedisSocket client)
    {
        AssertTwoEqualNumbers(await client.AskAsync("EVAL", Script, "2", _left, _right));
        Interlocked.Increment(ref _byScript);
    }
}
