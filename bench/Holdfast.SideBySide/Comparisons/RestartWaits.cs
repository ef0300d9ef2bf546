using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Report;
using Holdfast.SideBySide.Restarts;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>How long a Redis command waits while systemd restarts Holdfast.</summary>
internal sealed class RestartWaits(ComparisonRun run)
{
    private const int Clients = 16;

    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(2);

    private readonly int _sessions = run.Sizes.Min();
    private readonly int _rounds = run.Rounds ?? 5;
    private readonly List<string> _rows = [];

    public async Task RunAsync()
    {
        foreach (var build in run.Builds)
        {
            var folder = Directory.CreateDirectory(Path.Combine(run.Folder, "restart")).FullName;
            await MeasureAsync(build, folder);
            Directory.Delete(folder, recursive: true);
        }

        var machine = $"{Machine.Describe(TimeProvider.System)} The data is on {Machine.Filesystem(run.Folder)}.";
        Document document = new("Restarts", machine, Method());
        document.Table(
            "The longest wait of a command",
            "server | event | times | median, ms | worst, ms | commands | of them sent again",
            _rows
        );
        await run.SaveAsync("restart", document);
    }

    private async Task MeasureAsync(Build build, string folder)
    {
        var (httpPort, port) = (ServerProcess.FreePort(), ServerProcess.FreePort());
        await File.WriteAllTextAsync(
            Path.Combine(folder, "holdfast.yaml"),
            $$"""
            listen_address: 127.0.0.1
            listen_port: {{httpPort}}
            redis: {listen_port: {{port}}}
            admin: {listen_port: {{ServerProcess.FreePort()}}, socket: admin.sock}
            storage.embedded: {path: data, cache_bytes: 256MiB}
            """
        );
        await using var systemd = await UserSystemd.StartAsync(run.Repository, folder, build.Program);
        systemd.Run("start", "holdfast");
        Tool.Run("curl", "-sf", "--retry", "60", "--retry-delay", "1", "--retry-connrefused", $"127.0.0.1:{httpPort}/readyz");
        await SendToAllAsync(port, "+OK", key => ["SET", key, WaitingClient.Value, "EX", WaitingClient.TtlSeconds]);

        await MeasureEventAsync(build, "`systemctl restart`", port, () => systemd.Run("restart", "holdfast"));
        await MeasureEventAsync(build, "`kill -9`", port, () => systemd.Run("kill", "--signal=KILL", "holdfast"));
    }

    private async Task MeasureEventAsync(Build build, string name, int port, Action cause)
    {
        List<double> longest = [];
        var (commands, repeated) = (0, 0);
        for (var round = 0; round < _rounds; round++)
        {
            await SendToAllAsync(port, ":1", key => ["EXPIRE", key, WaitingClient.TtlSeconds]);
            var clients = await ServeThroughAsync(port, cause, seed: round * Clients);
            longest.Add(clients.Max(client => client.LongestWait).TotalMilliseconds);
            commands += clients.Sum(client => client.Commands);
            repeated += clients.Sum(client => client.Repeated);
            ComparisonRun.Say($"{build.Name}, {name}: the longest wait was {longest[^1]:N0} ms.");
        }

        longest.Sort();
        var median = (longest[(_rounds - 1) / 2] + longest[_rounds / 2]) / 2;
        _rows.Add($"{build.Name} | {name} | {_rounds} | {median:N0} | {longest[^1]:N0} | {commands:N0} | {repeated:N0}");
    }

    private async Task<WaitingClient[]> ServeThroughAsync(int port, Action cause, int seed)
    {
        WaitingClient[] clients = [.. Enumerable.Range(0, Clients).Select(number => new WaitingClient(port, number % 2 == 0))];
        using CancellationTokenSource stop = new();
        var running = Task.WhenAll(
            clients.Select((client, number) => OnThread(() => client.Run(_sessions, new Random(seed + number), stop.Token)))
        );
        try
        {
            await Task.Delay(s_margin, TimeProvider.System);
            cause();
            await Task.Delay(s_margin, TimeProvider.System);
        }
        finally
        {
            await stop.CancelAsync();
            await running;
            Array.ForEach(clients, client => client.Dispose());
        }

        return clients;
    }

    private Task SendToAllAsync(int port, string expected, Func<string, string[]> command)
    {
        var connections = Enumerable
            .Range(0, _sessions)
            .Chunk((_sessions / Clients) + 1)
            .Select(share => OnThread(() => Send(share)));
        return Task.WhenAll(connections);

        void Send(int[] share)
        {
            using BlockingRedis redis = new(port);
            foreach (var sessions in share.Chunk(500))
            {
                redis.Run(expected, [.. sessions.Select(WaitingClient.KeyOf).Select(command)]);
            }
        }
    }

    private static Task OnThread(Action blocking) =>
        Task.Factory.StartNew(blocking, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private string Method() =>
        $"""
            `bench/run restart`. A user instance of systemd runs the shipped unit, without `DynamicUser` and `PrivateTmp`. The
            embedded store has {_sessions:N0} sessions of 1 KiB, the cache of the package, and the default drain.

            - Before each event, every session is renewed once. So the stop has as many exact expiry times to write as it can have.
            - {Clients} clients then ask for random sessions, with {WaitingClient.BetweenPages.TotalMilliseconds} ms between pages. A page is a `GET`, and then
              an `EXPIRE` or, one time in ten, a `SET`. Half of the clients connect for each page. Every reply is checked.
            - A client whose connection is closed connects again at once, and repeats its command. The wait counts from the first
              attempt. A refused connection fails the run.
            - Each event gives one figure: the longest wait of any command, from {s_margin.TotalSeconds} s before it to {s_margin.TotalSeconds} s after `systemctl` returns.
            """;
}
