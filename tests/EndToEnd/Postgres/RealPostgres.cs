using System.Globalization;
using Npgsql;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>One server of PostgreSQL on loopback. The superuser is "admin", and needs no password.</summary>
internal sealed class RealPostgres : IAsyncDisposable
{
    private const string Versions = "/usr/lib/postgresql";

    private readonly TemporaryFolder _folder = ServerUser.CreateFolder();
    private readonly string _programs;
    private ForeignProgram? _server;

    private RealPostgres(string programs) => _programs = programs;

    /// <summary>The folder with the programs of Debian's newest version.</summary>
    public static string Programs { get; } =
        Path.Combine((Directory.Exists(Versions) ? Directory.GetDirectories(Versions).Max() : null) ?? Versions, "bin");

    public int Port { get; } = Ports.Free();

    public string Address => $"127.0.0.1:{Port}";

    public string Log => _server!.Printed;

    public string Data => _folder.Combine("data");

    /// <summary>Further variables for the next start of the server, each as NAME=VALUE.</summary>
    public string[] Variables { get; set; } = [];

    /// <summary>Has the user "holdfast", who is no superuser, and its database "sessions".</summary>
    public static Task<RealPostgres> StartPrimaryAsync() => StartPrimaryAsync(Programs);

    /// <summary>The same with the newest PostgreSQL of conda-forge.</summary>
    public static async Task<RealPostgres> StartNewestAsync()
    {
        string programs = Environment.GetEnvironmentVariable("HOLDFAST_TEST_NEWEST_POSTGRES") ?? "";
        using ForeignProgram check = ServerUser.Start("/", "test", "-x", Path.Combine(programs, "initdb"));
        ForeignProgram.Require(
            await check.ExitCodeAsync(CancellationToken.None) == 0,
            "HOLDFAST_TEST_NEWEST_POSTGRES names no folder with an initdb that the server's user can run"
        );
        return await StartPrimaryAsync(programs);
    }

    private static async Task<RealPostgres> StartPrimaryAsync(string programs)
    {
        ForeignProgram.SkipUnlessInstalled(Path.Combine(programs, "initdb"));
        RealPostgres primary = new(programs);
        await primary.RunAsync(
            "initdb",
            "-D",
            primary.Data,
            "-U",
            "admin",
            "-A",
            "trust",
            "-N",
            "--no-locale",
            "--wal-segsize=1"
        );

        // No test cuts the power. A killed server leaves no shared memory behind with mmap.
        // The snapshot of an automatic ANALYZE would change the sizes that a test compares.
        await File.AppendAllTextAsync(
            Path.Combine(primary.Data, "postgresql.conf"),
            """
            listen_addresses = '127.0.0.1'
            unix_socket_directories = ''
            fsync = off
            autovacuum = off
            shared_buffers = 32MB
            wal_keep_size = 256MB
            dynamic_shared_memory_type = mmap
            wal_sender_timeout = 0
            wal_retrieve_retry_interval = 100ms
            """
        );
        await primary.StartAsync();
        await CreateUserAsync(primary.Port);
        return primary;
    }

    public static async Task CreateUserAsync(int port)
    {
        await AskAsync(port, "CREATE USER holdfast IN ROLE pg_read_all_stats", "postgres");
        await AskAsync(port, "CREATE DATABASE sessions OWNER holdfast", "postgres");
    }

    public static string UrlOf(params IEnumerable<string> addresses) =>
        $"postgres://holdfast@{string.Join(',', addresses)}/sessions";

    /// <summary>Runs statements as the superuser, and returns the first cell as text.</summary>
    public static async Task<string?> AskAsync(int port, string sql, string database = "sessions")
    {
        await using NpgsqlConnection connection = await ConnectAsync(port, database);
        await using NpgsqlCommand command = new(sql, connection);
        return Convert.ToString(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture);
    }

    /// <summary>Waits until a question has the answer true. A server that does not answer has not given it.</summary>
    public static Task WaitUntilAsync(int port, string sql, string database = "sessions") =>
        Eventually.TrueAsync(
            async () =>
            {
                try
                {
                    return await AskAsync(port, sql, database) == "True";
                }
                catch (NpgsqlException)
                {
                    return false;
                }
            },
            sql
        );

    public Task<string?> AskAsync(string sql) => AskAsync(Port, sql);

    public Task WaitUntilAsync(string sql) => WaitUntilAsync(Port, sql);

    /// <summary>Returns a copy that streams from this server.</summary>
    public async Task<RealPostgres> AddStandbyAsync(string name)
    {
        RealPostgres standby = new(_programs);
        await standby.RunAsync("pg_basebackup", "-D", standby.Data, "-d", ConnectionFor(name), "-R", "-N", "-c", "fast");
        await standby.StartAsync();
        await WaitUntilAsync(
            $"SELECT EXISTS (SELECT FROM pg_stat_replication WHERE application_name = '{name}' AND state = 'streaming')"
        );
        return standby;
    }

    /// <summary>The copy does not get the setting, so it takes writes alone after a promotion.</summary>
    public async Task<RealPostgres> AddSynchronousStandbyAsync()
    {
        RealPostgres standby = await AddStandbyAsync("second");
        await SetAsync("synchronous_standby_names", "second");
        await WaitUntilAsync("SELECT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state = 'sync')");
        return standby;
    }

    /// <summary>Returns a base backup of this server, which has not been started.</summary>
    public async Task<RealPostgres> BackUpAsync()
    {
        RealPostgres backup = new(_programs);
        await backup.RunAsync("pg_basebackup", "-D", backup.Data, "-d", ConnectionFor("backup"), "-N", "-c", "fast");
        return backup;
    }

    /// <summary>Starts a base backup as a restore from an empty archive, and waits until it has begun its new timeline.</summary>
    /// <param name="target">A setting that says where the recovery stops; empty for the end of the WAL.</param>
    public async Task RecoverAsync(string target)
    {
        await File.WriteAllTextAsync(Path.Combine(Data, "recovery.signal"), "");
        await File.AppendAllLinesAsync(
            Path.Combine(Data, "postgresql.auto.conf"),
            ["restore_command = 'false'", "recovery_target_action = promote", target]
        );
        await StartAsync();
        await WaitUntilAsync("SELECT NOT pg_is_in_recovery()");
    }

    /// <summary>Returns a new cluster with what pg_dump finds here now.</summary>
    public async Task<RealPostgres> CopyByDumpAsync()
    {
        RealPostgres copy = await StartPrimaryAsync(_programs);
        string dump = copy._folder.Combine("dump.sql");
        await copy.RunAsync("pg_dump", "-f", dump, UrlOf(Address));
        await copy.RunAsync("psql", "-v", "ON_ERROR_STOP=1", "-f", dump, UrlOf(copy.Address));
        return copy;
    }

    /// <summary>Ends the backends of the user "holdfast".</summary>
    public Task DropConnectionsAsync() =>
        AskAsync("SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = 'holdfast'");

    /// <summary>Returns a connection of the superuser.</summary>
    public Task<NpgsqlConnection> ConnectAsync() => ConnectAsync(Port, "sessions");

    /// <summary>Returns a connection of the superuser whose transaction has run a statement, and keeps its snapshot.</summary>
    public async Task<NpgsqlConnection> BeginAsync(string sql, string database = "sessions")
    {
        NpgsqlConnection connection = await ConnectAsync(Port, database);
        await using NpgsqlCommand begin = new($"BEGIN ISOLATION LEVEL REPEATABLE READ; {sql}", connection);
        await begin.ExecuteNonQueryAsync();
        return connection;
    }

    public async Task SetAsync(string setting, string value)
    {
        await AskAsync($"ALTER SYSTEM SET {setting} = '{value}'");
        await AskAsync("SELECT pg_reload_conf()");
        await WaitUntilAsync($"SELECT reset_val = '{value}' FROM pg_settings WHERE name = '{setting}'");
    }

    public async Task StartAsync() => Assert.True(await TryStartAsync(), _server!.Printed);

    /// <summary>Starts a server that was stopped in good order as a standby of another.</summary>
    public async Task FollowAsync(RealPostgres primary)
    {
        await File.WriteAllTextAsync(Path.Combine(Data, "standby.signal"), "");
        await File.AppendAllTextAsync(
            Path.Combine(Data, "postgresql.auto.conf"),
            $"primary_conninfo = '{primary.ConnectionFor("first")}'\n"
        );
        await StartAsync();
    }

    public Task PromoteAsync() => AskAsync("SELECT pg_promote(wait_seconds => 600)");

    public Task StopAsync() => RunAsync("pg_ctl", "stop", "-D", Data, "-m", "fast", "-t", "600");

    public void Freeze() => ProcessTree.Freeze(_server!.Id);

    public void Wake() => ProcessTree.Wake(_server!.Id);

    public void Kill() => ProcessTree.Kill(_server!.Id);

    /// <summary>Starts one of PostgreSQL's programs.</summary>
    public ForeignProgram Start(string program, params string[] arguments) =>
        ServerUser.Start(_folder.Path, Path.Combine(_programs, program), arguments);

    /// <summary>Restarts the server with more lines in its configuration.</summary>
    public async Task RestartWithAsync(params string[] settings)
    {
        await StopAsync();
        await File.AppendAllLinesAsync(Path.Combine(Data, "postgresql.auto.conf"), settings);
        await StartAsync();
    }

    /// <summary>Runs one of PostgreSQL's programs, and returns its output.</summary>
    public async Task<string> RunAsync(string program, params string[] arguments)
    {
        using ForeignProgram running = Start(program, arguments);
        Assert.True(await running.ExitCodeAsync(CancellationToken.None) == 0, running.Printed);
        return running.Printed;
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is { HasExited: false })
        {
            Wake();
            ProcessTree.Quit(_server.Id);
            await _server.ExitCodeAsync(CancellationToken.None);
        }

        _server?.Dispose();
        _folder.Dispose();
    }

    private static async Task<NpgsqlConnection> ConnectAsync(int port, string database)
    {
        NpgsqlConnection connection = new(
            $"Host=127.0.0.1;Port={port};Username=admin;Database={database};Pooling=false;Timeout=600;Command Timeout=600;"
                + "GSS Encryption Mode=Disable;Options=-c synchronous_commit=local -c default_transaction_read_only=off"
        );
        await connection.OpenAsync();
        return connection;
    }

    /// <param name="giveUpAfter">Ends a server that is not ready by then, such as a standby that lacks WAL.</param>
    public async Task<bool> TryStartAsync(TimeSpan? giveUpAfter = null)
    {
        _server?.Dispose();
        string[] command = [.. Variables, Path.Combine(_programs, "postgres"), "-D", Data, "-p", $"{Port}"];
        _server = ServerUser.Start(_folder.Path, "env", command);
        Task enough = Task.Delay(giveUpAfter ?? Timeout.InfiniteTimeSpan, TimeProvider.System);
        await Eventually.TrueAsync(() => _server.HasExited || IsReady() || enough.IsCompleted, "PostgreSQL");
        if (!_server.HasExited && !IsReady())
        {
            ProcessTree.Quit(_server.Id);
            await _server.ExitCodeAsync(CancellationToken.None);
        }

        return !_server.HasExited;

        bool IsReady() => _server.Printed.Contains("ready to accept", StringComparison.Ordinal);
    }

    public string ConnectionFor(string standby) => $"host=127.0.0.1 port={Port} user=admin application_name={standby}";
}
