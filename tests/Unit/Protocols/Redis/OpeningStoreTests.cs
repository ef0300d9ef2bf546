using Holdfast.Hosting;
using Holdfast.Tests.Engines;
using Holdfast.Tests.Http;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Redis clients that connect while the store is being opened.</summary>
public sealed class OpeningStoreTests : IAsyncDisposable
{
    private readonly ManualResetEventSlim _mayOpen = new();
    private readonly MemoryStore _store = new(TimeProvider.System);
    private HoldfastServer? _server;
    private Task _starting = Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _mayOpen.Set();
        await _starting;
        await _server!.DisposeAsync();
        await _store.DisposeAsync();
        _mayOpen.Dispose();
    }

    [Fact]
    public async Task PING_gets_LOADING_and_other_commands_wait_unless_their_client_has_closed()
    {
        var address = await BeginAsync(TimeSpan.FromHours(1));
        await using var impatient = await RedisSocket.ConnectAsync(address);
        await impatient.SendAsync(RedisSocket.Encode("SET", "stale", "v"));
        impatient.FinishSending();
        await using var client = await RedisSocket.ConnectAsync(address);
        await using var idle = await RedisSocket.ConnectAsync(address);
        Assert.StartsWith("-LOADING ", await idle.AskAsync("ping"));
        Assert.StartsWith("-LOADING ", await client.AskAsync("PING"));
        var reply = client.AskAsync("SET", "k", new string('v', 100));

        _mayOpen.Set();

        Assert.Equal("+OK\r\n", await reply);
        Assert.Equal("+PONG\r\n", await idle.AskAsync("PING"));
        Assert.StartsWith("-LOADING ", await impatient.ReadReplyAsync());
        Assert.Equal(["k"], _store.Keys);
    }

    [Fact]
    public async Task A_command_whose_wait_is_over_gets_LOADING_and_ends_its_connection()
    {
        await using var client = await RedisSocket.ConnectAsync(await BeginAsync(TimeSpan.FromMilliseconds(100)));

        Assert.StartsWith("-LOADING ", await client.AskAsync("MULTI"));
        Assert.True(await client.IsClosedAsync());
    }

    [Theory]
    [InlineData("right", "+OK\r\n")]
    [InlineData("wrong", "-WRONGPASS ")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_new_connection_of_redis_py_8_gets_pushes_and_its_password_is_checked_later(string password, string reply)
    {
        const string Push = ">1\r\n$16\r\nholdfast-waiting\r\n";
        await using var python = await RedisSocket.ConnectAsync(await BeginAsync(TimeSpan.FromHours(1), password: "right"));
        Assert.StartsWith("%7", await python.AskAsync("HELLO", "3", "AUTH", "default", password));
        Assert.StartsWith("-ERR unknown", await python.AskAsync("CLIENT", "MAINT_NOTIFICATIONS", "ON"));
        Assert.Equal("+OK\r\n", await python.AskAsync("CLIENT", "SETINFO", "LIB-NAME", "redis-py"));
        Assert.Equal("+OK\r\n", await python.AskAsync("CLIENT", "SETINFO", "LIB-VER", "8.1.0"));
        var heard = await python.AskAsync("SET", "k", "v");
        Assert.Equal(Push, heard);

        _mayOpen.Set();
        while (heard == Push)
        {
            heard = await python.ReadReplyAsync();
        }

        Assert.StartsWith(reply, heard);
        Assert.Equal(password == "right", _store.Keys.Contains("k"));
    }

    private async Task<Uri> BeginAsync(TimeSpan wait, string? password = null)
    {
        var options = RedisCommandTests.Options();
        options.Redis.Password = password;
        options.Redis.StorageWait = wait;
        TaskCompletionSource isBound = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TestEngine engine = new(() =>
        {
            isBound.SetResult();
            _mayOpen.Wait();
            return _store;
        });
        _server = new HoldfastServer(options, engine, TimeProvider.System, logOutput: new LogCapture());
        _starting = Task.Run(() => _server.StartAsync(CancellationToken.None));
        await isBound.Task.WithinLimitAsync();
        return _server.RedisAddress!;
    }
}
