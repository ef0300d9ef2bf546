using System.Text;
using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Simulation.Tests.Proxying.World;
using Holdfast.Threading;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>The loop that reads from clients, with commands that take as long as the test wants.</summary>
public sealed class ReadingTests
{
    private const int BudgetBytes = 1024 * 1024;
    private const int OneChunkMore = Receiver.MaxChunkBytes + 100;

    [Fact]
    public void Commands_behind_a_waiting_one_have_the_arrival_of_their_last_byte_and_run_together() =>
        Run(
            async (site, client, handler) =>
            {
                foreach (var part in (string[])["a\r\n", "b\r\nc", "\r\nd\r\n", "e\r\n"])
                {
                    await client.SendAsync(part);
                    await site.PassAsync(1);
                }

                await site.UntilAsync(() => handler.Answered.Count == 5);

                Assert.Equal([("a", 0), ("b", 1), ("c", 2), ("d", 2), ("e", 3)], handler.Answered);
                Assert.Equal(2, handler.Runs);
            }
        );

    [Theory]
    [InlineData(true, 10, BudgetBytes / 2)]
    [InlineData(true, 0.5, BufferBudget.ExemptBytes)]
    [InlineData(false, 10, BufferBudget.ExemptBytes)]
    public void The_backlog_is_long_only_after_a_login_and_in_a_stall_and_no_command_is_lost(
        bool isLoggedIn,
        double secondsPerRun,
        int limit
    ) =>
        Run(
            async (site, client, handler) =>
            {
                (handler.IsLoggedIn, handler.SecondsPerRun) = (isLoggedIn, secondsPerRun);
                string[] names = [.. Enumerable.Range(0, 1000).Select(number => $"{number}".PadRight(number * 2, 'x'))];

                await client.SendAsync(string.Concat(names.Select(name => RedisSocket.Encode(name))));
                await site.PassAsync(4.75);

                Assert.InRange(handler.Connection.Backlog.Bytes, limit, limit + OneChunkMore);
                handler.SecondsPerRun = 0.01;
                await site.UntilAsync(() => handler.Answered.Count == names.Length);
                Assert.Equal(names, handler.Answered.Select(command => command.Name));
                Assert.True(handler.Budget.CanSpare(BudgetBytes / 2));
            }
        );

    [Fact]
    public void A_closing_connection_frees_its_backlog_and_starts_no_command() =>
        Run(
            async (site, client, handler) =>
            {
                await client.SendAsync("first\r\n");
                await site.PassAsync(1);
                await client.SendAsync(string.Concat(Enumerable.Repeat("later\r\n", 20_000)));
                await site.UntilAsync(() => !handler.Budget.CanSpare(BudgetBytes / 2));

                handler.Connection.Close();
                handler.Connection.Stop();

                Assert.Equal(ConnectionState.Closing, handler.Connection.State);
                Assert.True(handler.Budget.CanSpare(BudgetBytes / 2));
                await site.UntilAsync(() => handler.Connection.State == ConnectionState.Closed);
                Assert.Equal([("first", 0)], handler.Answered);
            }
        );

    /// <summary>Libraries such as ioredis send the commands of all users on one connection, each as soon as it is due.</summary>
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Writes_that_arrive_one_by_one_share_their_trips_to_a_slow_storage(bool hasProxy, bool isOneKey) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            const int Writes = 200;
            var proxy = await site.StartAsync();
            var client = hasProxy ? proxy.Connect() : site.Instances[0].Connect();
            site.Instances[0].Storage.Delay = TimeSpan.FromMilliseconds(10);
            for (var write = 0; write < Writes; write++)
            {
                await client.SendAsync($"SET k{(isOneKey ? 0 : write)} v\r\n");
                await site.PassAsync(0.002);
            }

            var sent = site.Now;
            for (var write = 0; write < Writes; write++)
            {
                Assert.Equal("+OK\r\n", await client.ReadReplyAsync());
            }

            Assert.InRange((site.Now - sent).TotalSeconds, 0, 0.2);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Behind_a_waiting_read_a_logout_drops_the_earlier_write_and_not_the_later_one(bool hasProxy) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            await site.StartAsync();
            var (cutOff, logout) = (site.Instances[0], site.Instances[1].Connect());
            var proxy = await site.UntilAllServeAsync(site.StartProxy(options => options.Proxy.To = [$"{cutOff.Address}"]));
            var page = hasProxy ? proxy.Connect() : cutOff.Connect();
            await page.ExpectAsync("MSET early in late in -> +OK");
            cutOff.Storage.Cut();

            await page.SendAsync("GET x\r\n");
            await site.PassAsync(0.02);
            await page.SendAsync("SET early stale\r\n");
            await site.PassAsync(0.02);
            await logout.ExpectAsync("DEL early late -> :2");
            await page.SendAsync("SET late new\r\n");
            await site.PassAsync(1);
            cutOff.Storage.Mend();

            foreach (var reply in (string[])["$-1\r\n", "+OK\r\n", "+OK\r\n"])
            {
                Assert.Equal(reply, await page.ReadReplyAsync());
            }

            await logout.ExpectAsync("GET early -> $-1", "GET late -> $3 new");
        });

    private static void Run(Func<ProxySite, RedisSocket, Handler, Task> test) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var (process, (client, served)) = (site.CreateProcess(), SimulatedStream.Connect(site.CreateCable()));
            ClientWire wire = new(served, () => served.HasPeerClosed, served.Dispose, Stopping: default);
            Handler? handler = null;
            process.Start(() =>
                ClientConnection.RunAsync(wire, process.Time, connection =>
                    connection.ServeAsync(handler = new(connection, process.Time))
                )
            );
            await site.UntilAsync(() => handler is not null);
            await test(site, new(client), handler!);
        });

    private sealed class Handler(ClientConnection connection, TimeProvider time) : ICommandHandler
    {
        private readonly long _began = time.GetTimestamp();
        private readonly List<(Arguments Arguments, long ArrivedAt)> _added = [];

        public ClientConnection Connection => connection;

        public List<(string Name, int Second)> Answered { get; } = [];

        public int Runs { get; private set; }

        public double SecondsPerRun { get; set; } = 10;

        public BufferBudget Budget { get; } = new(BudgetBytes);

        public Refusals Refusals => throw new InvalidOperationException("No test expects a refusal.");

        public long MaxArgumentBytes => BudgetBytes;

        public bool IsLoggedIn { get; set; } = true;

        public bool IsIdle => _added.Count == 0;

        public bool TryAdd(Arguments arguments, ReadOnlyMemory<byte> bytes, ArrivalTime arrival)
        {
            _added.Add((arguments, arrival.Latest));
            return true;
        }

        public async ValueTask RunNextAsync()
        {
            await Task.Delay(TimeSpan.FromSeconds(SecondsPerRun), time);
            foreach (var (arguments, arrivedAt) in _added)
            {
                Answered.Add(
                    (Encoding.Latin1.GetString(arguments[0].Span), (int)((arrivedAt - _began) / time.TimestampFrequency))
                );
            }

            _added.Clear();
            Runs++;
        }

        public void Refuse(CommandException error) => throw error;

        public void RefuseSkipped(RespResult reason) => Assert.Fail($"{reason}");
    }
}
