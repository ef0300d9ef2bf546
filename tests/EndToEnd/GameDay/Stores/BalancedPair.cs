using Holdfast.Acceptance.Postgres;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>Two instances on PostgreSQL behind haproxy. An application with only one connection has it to the first instance.</summary>
/// <param name="hasStandby">Whether the primary has a synchronous standby.</param>
/// <param name="hasRoute">Whether the first instance reaches the primary through <see cref="Route"/>.</param>
internal sealed class BalancedPair(bool hasStandby = false, bool hasRoute = false) : IStore
{
    private readonly Haproxy _haproxy = new();
    private Instance? _second;

    public RealPostgres Primary { get; private set; } = null!;

    public RealPostgres? Standby { get; private set; }

    public Route? Route { get; private set; }

    public Instance First { get; private set; } = null!;

    public Instance[] Instances => [First, _second!];

    public Uri Redis => new($"redis://127.0.0.1:{_haproxy.RedisPort}");

    public Uri Sessions => new($"http://127.0.0.1:{_haproxy.Port}/sessions/v1/");

    public async Task StartAsync()
    {
        ForeignProgram.SkipUnlessInstalled(Haproxy.Program);
        Primary = await RealPostgres.StartPrimaryAsync();
        Standby = hasStandby ? await Primary.AddSynchronousStandbyAsync() : null;
        Route = hasRoute ? new Route(Primary.Port) : null;
        First = CreateInstance(Route?.Address ?? Primary.Address);
        _second = CreateInstance(Primary.Address);
        await Task.WhenAll(First.StartAsync(), _second.StartAsync());
        await _haproxy.StartAsync(First, _second);
    }

    public Task AfterLoginsAsync() =>
        Task.WhenAll(_haproxy.UseBothAsync(), First.WaitForPeerAsync(), _second!.WaitForPeerAsync());

    /// <summary>Waits until haproxy uses both instances, and the first one reads a session for a Redis client.</summary>
    public async Task WaitForReturnAsync()
    {
        await _haproxy.WaitUntilAllAreUpAsync();
        await Eventually.TrueAsync(FirstReadsAsync, "an instance that has returned");
    }

    public async ValueTask DisposeAsync()
    {
        _haproxy.Dispose();
        foreach (IAsyncDisposable? part in (IAsyncDisposable?[])[First, _second, Route, Standby, Primary])
        {
            await (part?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    private Instance CreateInstance(string primary) =>
        new($"postgres.url: '{RealPostgres.UrlOf(Standby is null ? [primary] : [primary, Standby.Address])}'", holdsPorts: false);

    private async Task<bool> FirstReadsAsync()
    {
        try
        {
            await using RedisSocket client = await RedisSocket.ConnectAsync(new Uri($"redis://127.0.0.1:{First.RedisPort}"));
            return await client.AskAsync("GET", "absent") == "$-1\r\n";
        }
        catch (Exception error) when (error is IOException or System.Net.Sockets.SocketException)
        {
            return false; // it closes connections while it is out of the pool
        }
    }
}
