using Holdfast.Load.Protocol;

namespace Holdfast.SideBySide.Contestants;

/// <summary>Starts the contestants of one comparison on free ports of the loopback, and ends them with it.</summary>
/// <param name="repository">The repository's root.</param>
/// <param name="folder">A new folder for data and logs, on the disk that is to be measured.</param>
internal sealed class Starter(string repository, string folder) : IAsyncDisposable
{
    public const string Bare = "bare Kestrel";
    public const string Webdis = "webdis";
    public const string Redis = "Redis";
    public const string ReplicatedRedis = "Redis with WAIT";
    public const string Haproxy = "haproxy";

    private static readonly TimeSpan s_loadPatience = TimeSpan.FromMinutes(10);

    private readonly List<ServerProcess> _processes = [];

    /// <summary>Whether the servers that start from now on get the <see cref="SlowDisk"/>.</summary>
    public bool HasSlowDisk { get; set; }

    /// <summary>A contestant that starts again under the same name finds its data here.</summary>
    public string DataOf(string name) => Directory.CreateDirectory(Path.Combine(folder, name)).FullName;

    public async Task<Contestant> HoldfastAsync(
        Build build,
        Dialect dialect,
        string? postgresUrl = null,
        string moreSettings = "",
        bool hasTls = false
    )
    {
        var storage = postgresUrl is null
            ? $"storage.embedded: {{path: '{Path.Combine(DataOf(build.Name), "data")}', durability: sync}}"
            : $"postgres.url: '{postgresUrl}'";
        var (httpPort, redisPort) = (ServerProcess.FreePort(), ServerProcess.FreePort());
        var configuration = Path.Combine(DataOf(build.Name), "holdfast.yaml");
        await File.WriteAllTextAsync(
            configuration,
            $$"""
            base_uri: /sessions/v1/
            listen_address: 127.0.0.1
            listen_port: {{httpPort}}
            {{(dialect == Dialect.Redis ? $"redis.listen_port: {redisPort}" : "")}}
            admin: {listen_address: 127.0.0.1, listen_port: {{ServerProcess.FreePort()}}}
            {{storage}}
            {{moreSettings}}
            shutdown: {drain: 0s}
            """
        );
        var process = Start(build.Name, build.Program, "serve", "--config", configuration);
        if (dialect == Dialect.Redis)
        {
            var instance = await AnsweringAsync(build.Name, process, redisPort, waitsForGet: !hasTls);
            instance.HttpPort = httpPort;
            return instance;
        }

        await process.WaitUntilReadyAsync(httpPort);
        return new Contestant(build.Name, dialect, httpPort, [process]);
    }

    /// <summary>Redis or Valkey, with each write on the disk before its answer.</summary>
    public Task<Contestant> RedisAsync(string name, string program, bool rewritesLog = false)
    {
        var port = ServerProcess.FreePort();
        return AnsweringAsync(name, StartRedis(name, program, port, rewritesLog), port);
    }

    /// <summary>Redis without a log and without snapshots.</summary>
    public Task<Contestant> VolatileRedisAsync(string name)
    {
        var port = ServerProcess.FreePort();
        return AnsweringAsync(name, Start(name, "redis-server", "--bind", "127.0.0.1", "--port", $"{port}", "--save", ""), port);
    }

    public async Task<Contestant> ProxyAsync(Build build, Contestant[] instances, string moreSettings = "")
    {
        var port = ServerProcess.FreePort();
        var configuration = Path.Combine(DataOf(build.Name), "proxy.yaml");
        await File.WriteAllTextAsync(configuration, $"admin.listen_port: 0\n{moreSettings}\n");
        string[] options = ["--redis", $"{port}", "--to", string.Join(',', instances.Select(one => $"127.0.0.1:{one.Port}"))];
        return await AnsweringAsync(
            build.Name,
            Start(build.Name, build.Program, ["proxy", "--config", configuration, .. options]),
            port
        );
    }

    /// <summary>Redis with each write on the disk, Redis without a log, and Valkey, as far as they are installed.</summary>
    public async Task<List<Contestant>> PeersAsync(Predicate<string> isInstalled)
    {
        List<Contestant> peers = isInstalled("redis-server")
            ? [await RedisAsync(Redis, "redis-server"), await VolatileRedisAsync("Redis without a log")]
            : [];
        return isInstalled("valkey-server") ? [.. peers, await RedisAsync("Valkey", "valkey-server")] : peers;
    }

    public async Task<Contestant> HaproxyAsync(Contestant instance)
    {
        var port = ServerProcess.FreePort();
        var configuration = Path.Combine(DataOf(Haproxy), "haproxy.cfg");
        await File.WriteAllTextAsync(
            configuration,
            $"""
            listen redis
              mode tcp
              bind 127.0.0.1:{port}
              timeout connect 5s
              timeout client 1h
              timeout server 1h
              server one 127.0.0.1:{instance.Port}

            """
        );
        return await AnsweringAsync(Haproxy, Start(Haproxy, Haproxy, "-db", "-f", configuration), port);
    }

    /// <summary>A primary with one replica, behind haproxy.</summary>
    public async Task<Contestant> ReplicatedRedisAsync()
    {
        var (primary, replica) = (await RedisAsync("primary", "redis-server"), await RedisAsync("replica", "redis-server"));
        Tool.Run("redis-cli", "-p", $"{replica.Port}", "REPLICAOF", "127.0.0.1", $"{primary.Port}");
        Tool.Run("redis-cli", "-p", $"{primary.Port}", "WAIT", "1", "60000");
        var haproxy = await HaproxyAsync(primary);
        return new Contestant(ReplicatedRedis, Dialect.Redis, haproxy.Port, []).With([haproxy, primary, replica]);
    }

    public Task<Contestant> GarnetAsync(string name, string program)
    {
        var port = ServerProcess.FreePort();
        return AnsweringAsync(
            name,
            Start(name, program, "--bind", "127.0.0.1", "--port", $"{port}", "-m", "512m", "--lua"),
            port
        );
    }

    public async Task<Contestant> BareAsync(string name)
    {
        var port = ServerProcess.FreePort();
        var program = Path.Combine(repository, "bench/peers/bare/bin/Release/net11.0/bare");
        var process = Start(name, program, "--urls", $"http://127.0.0.1:{port}");
        await process.WaitUntilListeningAsync(port);
        return new Contestant(name, Dialect.Kask, port, [process]);
    }

    public async Task<Contestant> WebdisAsync()
    {
        var (redisPort, port) = (ServerProcess.FreePort(), ServerProcess.FreePort());
        var redis = StartRedis(Redis, "redis-server", redisPort, rewritesLog: false);
        await redis.WaitUntilListeningAsync(redisPort);

        // Two threads are Debian's default and, of one, two and four, the fastest on two cores.
        var configuration = Path.Combine(DataOf(Webdis), "webdis.json");
        await File.WriteAllTextAsync(
            configuration,
            $$"""
            {"redis_host": "127.0.0.1", "redis_port": {{redisPort}}, "http_host": "127.0.0.1", "http_port": {{port}},
             "threads": 2, "pool_size": 16, "daemonize": false, "websockets": false, "database": 0,
             "verbosity": 0, "logfile": "/dev/null", "http_max_request_size": 4194304}
            """
        );
        var webdis = Start(Webdis, "webdis", configuration);
        await webdis.WaitUntilListeningAsync(port);
        return new Contestant(Webdis, Dialect.Webdis, port, [webdis, redis]);
    }

    public async ValueTask DisposeAsync()
    {
        // The data is thrown away, so nobody needs an orderly stop.
        foreach (var process in _processes)
        {
            await process.KillAsync();
            await process.DisposeAsync();
        }

        Directory.Delete(folder, recursive: true);
    }

    private static async Task<Contestant> AnsweringAsync(string name, ServerProcess process, int port, bool waitsForGet = true)
    {
        await process.WaitUntilListeningAsync(port);
        await (waitsForGet ? Answering.UntilGetAsync(port, s_loadPatience) : Task.CompletedTask);
        return new Contestant(name, Dialect.Redis, port, [process]);
    }

    private ServerProcess StartRedis(string name, string program, int port, bool rewritesLog)
    {
        var options = $"--bind 127.0.0.1 --port {port} --appendonly yes --appendfsync always";
        return Start(
            name,
            program,
            [.. options.Split(' '), "--save", "", "--auto-aof-rewrite-percentage", rewritesLog ? "100" : "0"]
        );
    }

    private ServerProcess Start(string name, string program, params IEnumerable<string> arguments)
    {
        var process = SlowDisk.StartIf(HasSlowDisk, () =>
            ServerProcess.Start(program, Path.Combine(DataOf(name), $"{_processes.Count}.log"), arguments)
        );
        _processes.Add(process);
        return process;
    }
}
