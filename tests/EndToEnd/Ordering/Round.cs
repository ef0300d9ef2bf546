using Holdfast.Acceptance.Proxying;
using Holdfast.Testing.Ordering;
using Xunit;

namespace Holdfast.Acceptance.Ordering;

/// <summary>One history on real processes. Each round uses a new database, so late requests cannot disturb the next round.</summary>
/// <param name="mayLackReceipts">True with a full disk, and while a move forwards.</param>
internal sealed class Round(int database, ProxyProcess[] proxies, bool mayLackReceipts)
{
    private const int PipelinesPerClient = 4;

    private readonly List<Exchange> _exchanges = [];
    private readonly TaskCompletionSource _busy = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _repeatsBefore;
    private int _events;

    /// <summary>Completes when a client has sent its second pipeline, so that a fault meets requests on any machine.</summary>
    public Task Busy => _busy.Task;

    public bool HasServedAll => _exchanges.TrueForAll(exchange => exchange.Reply is not null);

    /// <summary>The hash is large enough for tiny pages.</summary>
    public async Task BeginAsync()
    {
        _repeatsBefore = await CountRepeatsAsync();
        var fields = "abcdefgh".Select(field => $"HSET :h {field} {new string(field, 40)}");
        await SendUntilServedAsync($"MULTI SET :a 0, {string.Join(", ", fields)}");
    }

    /// <param name="client">From 1 on.</param>
    public async Task VisitAsync(int client, Random random)
    {
        await using var socket = await ConnectAsync(proxies[client % proxies.Length]);
        for (var count = 0; count < PipelinesPerClient; count++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(random.Next(20)), TimeProvider.System);
            var pipeline = Workload.Pipelines[random.Next(Workload.Pipelines.Length)];
            var sending = SendAsync(socket, client, pipeline.Replace("#", $"{client}{count}00", StringComparison.Ordinal));
            if (count > 0)
            {
                _busy.TrySetResult();
            }

            await sending;
        }
    }

    /// <summary>Reads all values, and fails unless a serial order explains all replies.</summary>
    public async Task CheckAsync()
    {
        await SendUntilServedAsync(Workload.ReadAll(_exchanges));
        _exchanges.RemoveAll(exchange => exchange is { Reply: null, Request.Commands: [["GET", _], .., ["GET" or "HGET", ..]] });
        var hasRepeated = await CountRepeatsAsync() > _repeatsBefore;

        // Neither Redis nor a full disk takes a fence. So a request in doubt can follow the later ones of its connection.
        List<Exchange> history =
        [
            .. _exchanges.Select(
                (exchange, index) =>
                    exchange with
                    {
                        Client = exchange.Reply is null ? int.MaxValue - index : exchange.Client,
                        MayBeRepeated = hasRepeated,
                        MayLackReceipt = mayLackReceipts,
                    }
            ),
        ];
        Assert.True(
            SerialOrder.Explains(history, checksLogouts: false),
            $"No serial order explains round {database}, in which a proxy has repeated {(hasRepeated ? "commands" : "nothing")}:\n{string.Join('\n', _exchanges)}"
        );
    }

    /// <summary>Only the order of sends and replies matters, so each counts as a millisecond.</summary>
    private TimeSpan Tick() => TimeSpan.FromMilliseconds(Interlocked.Increment(ref _events));

    private async Task<long> CountRepeatsAsync() =>
        (await Task.WhenAll(proxies.Select(proxy => proxy.ReadStatusAsync()))).Sum(status => status.Counts.Repeated);

    private async Task<RedisSocket> ConnectAsync(ProxyProcess proxy)
    {
        var socket = await RedisSocket.ConnectAsync(proxy.Redis);
        Assert.Equal("+OK\r\n", await socket.AskAsync("SELECT", $"{database}"));
        return socket;
    }

    private async Task SendUntilServedAsync(string request)
    {
        await using var socket = await ConnectAsync(proxies[0]);
        await Eventually.TrueAsync(async () => (await SendAsync(socket, client: 0, request))[0].HasRunWhole, request);
    }

    private async Task<List<Exchange>> SendAsync(RedisSocket socket, int client, string pipeline)
    {
        List<Exchange> sent = [.. pipeline.Split("; ").Select(text => new Exchange(client, new(text), Tick()))];
        lock (_exchanges)
        {
            _exchanges.AddRange(sent);
        }

        await socket.SendAsync(Workload.Encode(sent));
        foreach (var exchange in sent)
        {
            var reply = await Workload.ReadReplyAsync(socket, exchange.Request);
            Assert.Matches("^([^-]|-INDOUBT|-LOADING|-OOM|-ERR the write was held up)", reply);
            if (reply.Split(' ')[0] is not ("-INDOUBT" or "-LOADING")) // neither a move nor a full disk has receipts
            {
                (exchange.Reply, exchange.AnsweredAt) = (reply, Tick());
            }
        }

        return sent;
    }
}
