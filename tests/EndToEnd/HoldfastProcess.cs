using System.Globalization;
using System.Runtime.InteropServices;
using Xunit;

namespace Holdfast.Acceptance;

/// <summary>The built program as a child process on ports of its own. Nothing of it survives the test.</summary>
internal sealed partial class HoldfastProcess : IAsyncDisposable
{
    public const int SigKill = 9;
    public const int SigTerm = 15;
    public const int SigCont = 18;
    public const int SigStop = 19;

    /// <summary>For a test that waits long for its storage. On a slow machine, its instance would leave the pool after 3 seconds.</summary>
    private const string StaysInPool = "readiness.leave_pool: false";

    private readonly Testing.HoldfastProcess _process;
    private readonly DirectoryInfo _folder;

    private HoldfastProcess(Testing.HoldfastProcess process, DirectoryInfo folder)
    {
        _process = process;
        _folder = folder;
    }

    /// <summary>With this setting, a paused machine makes requests late instead of failing them.</summary>
    public static (string Name, string Value) LongDeadline => ("HOLDFAST__LIMITS__CLIENT_TIMEOUT", "59s");

    /// <summary>For tests that reach PostgreSQL over HTTP or by a command. A Redis command waits long enough by default.</summary>
    public static (string Name, string Value) LongPostgresTimeout => ("HOLDFAST__POSTGRES__TIMEOUT", "59s");

    /// <summary>With this setting, a paused machine does not make the old store of a move look absent.</summary>
    public static (string Name, string Value) LongMoveTimeout => ("HOLDFAST__MOVE__TIMEOUT", "59s");

    /// <summary>Where sessions are, base URI included.</summary>
    public Uri Sessions { get; private set; } = null!;

    /// <summary>The main listener's root.</summary>
    public Uri Root { get; private set; } = null!;

    /// <summary>The admin listener's root.</summary>
    public Uri Admin { get; private set; } = null!;

    /// <summary>The listener for Redis clients; null without <c>redis.listen_port</c>.</summary>
    public Uri? Redis => _process.Redis;

    /// <summary>The file it was started with.</summary>
    public string Configuration => ConfigurationIn(_folder);

    public bool HasExited => _process.HasExited;

    public int ExitCode => _process.ExitCode;

    public int Id => _process.Id;

    /// <summary>The log, and then the messages on standard error.</summary>
    public string Output => _process.Output + _process.Error;

    /// <summary>Starts the program on a data folder and waits until it is ready.</summary>
    /// <param name="data">The data folder.</param>
    /// <param name="durability">sync or relaxed.</param>
    /// <param name="drain">shutdown.drain.</param>
    /// <param name="port">The main port; 0 for any.</param>
    /// <param name="environment">Variables for the child alone.</param>
    public static async Task<HoldfastProcess> StartAsync(
        string data, string durability = "sync", string drain = "100ms", int port = 0,
        params (string Name, string Value)[] environment)
    {
        HoldfastProcess started = await StartWithAsync(folder => Embedded(folder, data, durability, drain, port), environment);
        return await started.ReadyAsync();
    }

    /// <summary>Starts the program as systemd does with a socket unit: the program takes over a socket that stays open without it.</summary>
    /// <param name="data">The data folder.</param>
    /// <param name="port">The port of the socket.</param>
    /// <param name="descriptor">The socket, which child processes inherit.</param>
    public static async Task<HoldfastProcess> StartOnSocketAsync(string data, int port, int descriptor)
    {
        HoldfastProcess started = await StartWithAsync(
            folder => Embedded(folder, data, "sync", "2s", port), [LongDeadline], Passing([descriptor]));
        return await started.ReadyAsync();
    }

    /// <summary>Starts the program on fixed ports with the default timeouts, and waits until it is ready.</summary>
    /// <param name="storage">The settings of its store.</param>
    /// <param name="port">The main port.</param>
    /// <param name="redisPort">The port for Redis clients.</param>
    /// <param name="descriptors">The sockets that it takes over, as from systemd.</param>
    public static async Task<HoldfastProcess> StartAsShippedAsync(string storage, int port, int redisPort, int[] descriptors)
    {
        HoldfastProcess started = await StartWithAsync(
            folder => $"""
            listen_address: 127.0.0.1
            listen_port: {port}
            redis.listen_port: {redisPort}
            admin:
              listen_port: 0
              socket: {Path.Combine(folder.FullName, "admin.sock")}
            {storage}

            """,
            [], descriptors.Length == 0 ? [] : Passing(descriptors));
        return await started.ReadyAsync();
    }

    /// <summary>A runner that passes sockets as systemd does.</summary>
    private static string[] Passing(int[] descriptors)
    {
        string moves = string.Join(' ', descriptors.Select((descriptor, index) => $"{3 + index}<&{descriptor} {descriptor}<&-"));
        return ["bash", "-c", $"exec {moves}; LISTEN_FDS={descriptors.Length} LISTEN_PID=$$ exec \"$@\"", "bash"];
    }

    /// <summary>Starts the program on a data folder that it is to refuse, and waits until it has ended.</summary>
    /// <param name="data">The data folder.</param>
    /// <param name="runner">A program that changes what it may do, with its arguments; none starts it as it is.</param>
    /// <returns>Its exit code and all that it wrote; null when it serves after all.</returns>
    public static async Task<(int ExitCode, string Output)?> RefuseAsync(string data, params string[] runner)
    {
        await using HoldfastProcess child = await SpawnAsync(folder => Embedded(folder, data, "sync", "0s", 0), [], runner);
        try
        {
            await child._process.ServingAsync();
            return null;
        }
        catch (InvalidOperationException)
        {
            return (child.ExitCode, child.Output);
        }
    }

    /// <summary>Starts the program on a cluster, with a file as Kask has it, and waits until it is ready.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="protection">Off is for falsification alone.</param>
    /// <param name="environment">Variables for the child alone.</param>
    public static async Task<HoldfastProcess> StartOnClusterAsync(
        Cluster.ClusterOnSockets cluster, bool protection, params (string Name, string Value)[] environment)
    {
        HoldfastProcess started = await StartUnreadyAsync(cluster, protection, "eqiad", [.. environment, LongDeadline]);
        return await started.ReadyAsync();
    }

    /// <summary>As <see cref="StartOnClusterAsync"/>, without waiting until it is ready: it may not have a cluster yet.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="protection">Off is for falsification alone.</param>
    /// <param name="localDataCenter">Null leaves it out, as Kask allows.</param>
    /// <param name="environment">Variables for the child alone.</param>
    public static Task<HoldfastProcess> StartUnreadyAsync(
        Cluster.ClusterOnSockets cluster, bool protection, string? localDataCenter, params (string Name, string Value)[] environment) =>
        StartWithAsync(
            folder => $"""
            base_uri: /sessions/v1/
            listen_address: 127.0.0.1
            listen_port: 0
            default_ttl: 3600
            cassandra:
              hosts: [{string.Join(", ", cluster.Hosts)}]
              port: {cluster.Port.ToString(CultureInfo.InvariantCulture)}
              keyspace: kask
              table: values
              {(localDataCenter is null ? "" : $"local_dc: {localDataCenter}")}
              query_timeout_ms: 60000
              connect_timeout_ms: 5000
              protection: {(protection ? "on" : "off")}
            shutdown:
              drain: 100ms
              timeout: 5m
            admin:
              listen_port: 0
              socket: {Path.Combine(folder.FullName, "admin.sock")}

            """,
            environment);

    /// <summary>Starts the program on PostgreSQL, with a listener for Redis clients, and waits until it is ready.</summary>
    public static async Task<HoldfastProcess> StartOnPostgresAsync(string url, params (string Name, string Value)[] environment) =>
        await (await StartUnreadyOnPostgresAsync(url, environment)).ReadyAsync();

    /// <summary>The same, without waiting until it is ready.</summary>
    public static async Task<HoldfastProcess> StartUnreadyOnPostgresAsync(string url, params (string Name, string Value)[] environment)
    {
        return await StartWithAsync(
            folder => $"""
            listen_address: 127.0.0.1
            listen_port: 0
            redis.listen_port: 0
            postgres.url: '{url}'
            {(environment.Contains(LongPostgresTimeout) ? StaysInPool : "")}
            shutdown.drain: 100ms
            admin:
              listen_port: 0
              socket: {Path.Combine(folder.FullName, "admin.sock")}

            """,
            environment);
    }

    /// <summary>Starts the program with these settings of its store and a listener for Redis clients, and waits until it is ready.</summary>
    public static async Task<HoldfastProcess> StartOnStoreAsync(string settings)
    {
        HoldfastProcess started = await StartWithAsync(
            folder => $"""
            base_uri: /sessions/v1/
            listen_address: 127.0.0.1
            listen_port: 0
            redis.listen_port: 0
            default_ttl: 3600
            admin:
              listen_port: 0
              socket: {Path.Combine(folder.FullName, "admin.sock")}
            {settings}

            """,
            []);
        return await started.ReadyAsync();
    }

    private static string Embedded(DirectoryInfo folder, string data, string durability, string drain, int port) => $"""
        base_uri: /sessions/v1/
        listen_address: 127.0.0.1
        listen_port: {port.ToString(CultureInfo.InvariantCulture)}
        storage:
          embedded:
            path: {data}
            durability: {durability}
            min_free_bytes: 0
        shutdown:
          drain: {drain}
          timeout: 5m
        admin:
          listen_port: 0
          socket: {Path.Combine(folder.FullName, "admin.sock")}

        """;

    /// <param name="yaml">The configuration, from the folder that is this process's own.</param>
    /// <param name="environment">Variables for the child alone.</param>
    /// <param name="runner">A program that starts it, with its arguments.</param>
    private static async Task<HoldfastProcess> StartWithAsync(
        Func<DirectoryInfo, string> yaml, (string Name, string Value)[] environment, params string[] runner)
    {
        HoldfastProcess child = await SpawnAsync(yaml, environment, runner);
        try
        {
            (child.Root, child.Admin) = await child._process.ServingAsync();
            child.Sessions = new Uri(child.Root, "sessions/v1/");
            return child;
        }
        catch (Exception error)
        {
            await child.DisposeAsync();
            throw new InvalidOperationException($"holdfast did not start: {error.Message}\n{child.Output}", error);
        }
    }

    private static async Task<HoldfastProcess> SpawnAsync(
        Func<DirectoryInfo, string> yaml, (string Name, string Value)[] environment, string[] runner)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("holdfast-process-");
        string config = ConfigurationIn(folder);
        await File.WriteAllTextAsync(config, yaml(folder));
        return new(Testing.HoldfastProcess.StartThrough(runner, folder.FullName, ["serve", "--config", config], environment), folder);
    }

    private static string ConfigurationIn(DirectoryInfo folder) => Path.Combine(folder.FullName, "holdfast.yaml");

    private async Task<HoldfastProcess> ReadyAsync()
    {
        try
        {
            await WaitUntilReadyAsync();
            return this;
        }
        catch (Exception error)
        {
            await DisposeAsync();
            throw new InvalidOperationException($"holdfast is not ready: {error.Message}\n{Output}", error);
        }
    }

    public void Signal(int signal) => Signal(_process.Id, signal);

    public static void Signal(int process, int signal)
    {
        if (Kill(process, signal) != 0)
        {
            throw new InvalidOperationException($"kill failed with errno {Marshal.GetLastPInvokeError()}.");
        }
    }

    public Task WaitForExitAsync() => _process.ExitAsync();

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', Output.Split('\n').TakeLast(60))); // shown if the test fails
        _folder.Delete(recursive: true);
    }

    /// <summary>Waits until it asks for requests.</summary>
    public async Task WaitUntilReadyAsync()
    {
        using HttpClient http = new();
        await Eventually.TrueAsync(async () => (await http.GetAsync(new Uri(Admin, "readyz"))).IsSuccessStatusCode, "a /readyz that is ready");
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Kill(int pid, int signal);
}
