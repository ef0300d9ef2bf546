using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Crash;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>No request fails while Holdfast restarts as docs/operate/servers.md describes it.</summary>
public sealed partial class RestartTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task One_instance_restarts_on_a_socket_of_systemd(bool keepsConnections)
    {
        using TemporaryFolder folder = new();
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen(512);
        int port = ((IPEndPoint)socket.LocalEndPoint!).Port;
        int inherited = Duplicate((int)socket.Handle); // a duplicate stays open in child processes
        try
        {
            string data = folder.Combine("data");
            HoldfastProcess running = await HoldfastProcess.StartOnSocketAsync(data, port, inherited);
            await using UsersOfOnePort users = new(port, keepsConnections);
            for (int restart = 0; restart < TestRun.Count(1, whenLong: 2); restart++)
            {
                await users.ServedMoreAsync();
                running.Signal(HoldfastProcess.SigTerm);
                await running.WaitForExitAsync();
                await running.DisposeAsync();
                running = await HoldfastProcess.StartOnSocketAsync(data, port, inherited);
            }

            await users.ServedMoreAsync();
            await users.DisposeAsync();
            await running.DisposeAsync();
        }
        finally
        {
            _ = Close(inherited);
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_socket_of_systemd_that_no_setting_names_is_logged()
    {
        using TemporaryFolder folder = new();
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen();
        int inherited = Duplicate((int)socket.Handle);
        try
        {
            await using HoldfastProcess running = await HoldfastProcess.StartOnSocketAsync(folder.Combine("data"), Ports.Free(), inherited);
            await running.UntilLoggedAsync($"systemd holds the port {socket.LocalEndPoint}, but no setting names it");
        }
        finally
        {
            _ = Close(inherited);
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Instances_behind_haproxy_restart_one_after_the_other()
    {
        ForeignProgram.SkipUnlessInstalled("/usr/sbin/haproxy");
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(15);
        int[] ports = [Ports.Free(), Ports.Free(), Ports.Free()];
        HoldfastProcess[] instances = [await StartAsync(0), await StartAsync(1)];
        using TemporaryFolder folder = new();
        using ForeignProgram haproxy = await StartHaproxyAsync(folder, ports[2], ports[0], ports[1]);
        try
        {
            await using UsersOfOnePort users = new(ports[2], keepsConnections: true);
            for (int i = 0; i < instances.Length; i++)
            {
                await users.ServedMoreAsync();
                instances[i].Signal(HoldfastProcess.SigTerm);
                await instances[i].WaitForExitAsync();
                await users.ServedMoreAsync();
                await instances[i].DisposeAsync();
                instances[i] = await StartAsync(i);
            }

            await users.ServedMoreAsync();
        }
        finally
        {
            foreach (HoldfastProcess instance in instances)
            {
                await instance.DisposeAsync();
            }
        }

        Task<HoldfastProcess> StartAsync(int instance) => HoldfastProcess.StartOnClusterAsync(
            cluster, protection: true, ("HOLDFAST__LISTEN_PORT", $"{ports[instance]}"), ("HOLDFAST__SHUTDOWN__DRAIN", "5s"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Users_go_to_another_data_centre_when_each_instance_of_theirs_is_out_of_use()
    {
        ForeignProgram.SkipUnlessInstalled("/usr/sbin/haproxy");
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(16);
        await using HoldfastProcess a = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        await using HoldfastProcess b = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        await using HoldfastProcess remote = await HoldfastProcess.StartUnreadyAsync(cluster, protection: true, "codfw", HoldfastProcess.LongDeadline);
        await remote.WaitUntilReadyAsync();
        using TemporaryFolder folder = new();
        int port = Ports.Free();
        using ForeignProgram haproxy = await StartHaproxyAsync(folder, port, a.Root.Port, b.Root.Port, remote.Root.Port);
        await using SteadyLoad users = new(new Uri($"http://127.0.0.1:{port}/sessions/v1/"), seed: 1);

        await CommandAsync(a, "depool", "--reason", "row B moves");
        Assert.Contains("holdfast_depooled{reason=\"row B moves\"} 1", await ReadMetricsAsync(a), StringComparison.Ordinal);
        int served = users.Served;
        await Eventually.TrueAsync(() => users.Served > served + 500, "more requests");
        Assert.Equal(0, await CountAsync(remote)); // one instance is still in use

        await CommandAsync(b, "depool", "--reason", "row B moves");
        await Eventually.TrueAsync(async () => await CountAsync(remote) > 100, "requests in the other data centre");
        await CommandAsync(a, "pool");
        await Eventually.TrueAsync(async () =>
        {
            double before = await CountAsync(remote);
            int more = users.Served + 100;
            await Eventually.TrueAsync(() => users.Served > more, "more requests");
            return await CountAsync(remote) == before;
        }, "users that are back");
        Assert.Equal(0, users.Failed);

        static async Task CommandAsync(HoldfastProcess instance, params string[] arguments)
        {
            (int exitCode, _, string error) = await Testing.HoldfastProcess.RunAsync(Path.GetDirectoryName(instance.Configuration)!, arguments);
            Assert.True(exitCode == 0, error);
        }

        static async Task<string> ReadMetricsAsync(HoldfastProcess instance)
        {
            using HttpClient http = new();
            return await http.GetStringAsync(new Uri(instance.Admin, "metrics"));
        }

        static async Task<double> CountAsync(HoldfastProcess instance)
        {
            string metrics = await ReadMetricsAsync(instance);
            return metrics.Split('\n').Where(line => line.StartsWith("holdfast_slo_requests_total{", StringComparison.Ordinal))
                .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
        }
    }

    /// <summary>Starts haproxy with the example of ops/ in front of two instances, and of one in another data centre.</summary>
    private static async Task<ForeignProgram> StartHaproxyAsync(TemporaryFolder folder, int port, int a, int b, int? remote = null)
    {
        string example = await File.ReadAllTextAsync(RepositoryRoot.Combine("ops/haproxy/haproxy.cfg"));
        if (remote is { } other)
        {
            example = example.Replace("#server ", "server ", StringComparison.Ordinal).Replace("10.1.0.1:8080", $"127.0.0.1:{other}", StringComparison.Ordinal);
        }

        string configuration = folder.Write("haproxy.cfg", example
            .Replace("timeout connect 1s", "timeout connect 10m", StringComparison.Ordinal) // this machine may pause
            .Replace("timeout server 10s", "timeout server 10m", StringComparison.Ordinal)
            .Replace("timeout server 3s", "timeout server 10m", StringComparison.Ordinal)
            .Replace("10.0.0.1:8080", $"127.0.0.1:{a}", StringComparison.Ordinal)
            .Replace("10.0.0.2:8080", $"127.0.0.1:{b}", StringComparison.Ordinal)
            .Replace("127.0.0.1:8080", $"127.0.0.1:{port}", StringComparison.Ordinal));
        ForeignProgram haproxy = ForeignProgram.Start(folder.Path, "/usr/sbin/haproxy", ["-q", "-f", configuration]);
        await Eventually.TrueAsync(() => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(l => l.Port == port), "haproxy");
        return haproxy;
    }

    [LibraryImport("libc", EntryPoint = "dup")]
    private static partial int Duplicate(int descriptor);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);

    /// <summary>Eight users that write and read their sessions until they are disposed of. Disposing throws if a request failed.</summary>
    private sealed class UsersOfOnePort : IAsyncDisposable
    {
        // Without a pause, these users take all processors from the other tests.
        private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(TestRun.Count(20, whenLong: 0));

        private readonly HttpClient _http = new();
        private readonly int _port;
        private readonly Task[] _users;
        private int _served;
        private volatile bool _isOver;

        public UsersOfOnePort(int port, bool keepsConnections)
        {
            _port = port;
            _http.DefaultRequestHeaders.ConnectionClose = !keepsConnections;
            _users = [.. Enumerable.Range(0, 8).Select(user => Task.Run(() => UseAsync(user)))];
        }

        public async Task ServedMoreAsync()
        {
            int before = Volatile.Read(ref _served);
            await Eventually.TrueAsync(() => Volatile.Read(ref _served) >= before + 200 || Array.Exists(_users, user => user.IsFaulted), "more requests");
        }

        public async ValueTask DisposeAsync()
        {
            _isOver = true;
            await Task.WhenAll(_users).WithinLimitAsync();
            _http.Dispose();
        }

        private async Task UseAsync(int user)
        {
            for (int i = 0; !_isOver; i++)
            {
                Uri session = new($"http://127.0.0.1:{_port}/sessions/v1/{user}");
                using HttpResponseMessage stored = await _http.PostAsync(session, new StringContent($"value {i}"));
                Assert.Equal(HttpStatusCode.Created, stored.StatusCode);
                Assert.Equal($"value {i}", await _http.GetStringAsync(session));
                Interlocked.Increment(ref _served);
                await Task.Delay(s_pause, TimeProvider.System);
            }
        }
    }
}
