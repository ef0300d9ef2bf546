using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Holdfast.Engines.Postgres;
using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Storage;
using Npgsql;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>How many connections an instance has, and what it does when it gets no more.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ConnectionTests : IAsyncLifetime
{
    private const string Backends = "FROM pg_stat_activity WHERE usename = 'holdfast'";

    private RealPostgres _server = null!;

    private string Url => RealPostgres.UrlOf(_server.Address);

    public async ValueTask InitializeAsync() => _server = await RealPostgres.StartPrimaryAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_locked_table_leaves_no_more_backends_than_the_manual_says(bool isBehindPgBouncer)
    {
        using PgBouncer? bouncer = isBehindPgBouncer ? await PgBouncer.StartAsync(_server) : null;
        await using PostgresSessionStore store = await Stores.OpenAsync(
            RealPostgres.UrlOf(bouncer?.Address ?? _server.Address),
            timeout: TimeSpan.FromMilliseconds(400)
        );
        await using (NpgsqlConnection locker = await _server.ConnectAsync())
        {
            await using NpgsqlCommand vacuumFull = new("BEGIN; LOCK holdfast_entries, holdfast_receipts", locker);
            await vacuumFull.ExecuteNonQueryAsync(TestContext.Current.CancellationToken);
            for (int round = 0; round < 30; round++)
            {
                Task<StoreStatus> write = store.Commit(Put(Key("a"), "v"));
                Assert.Equal(StoreStatus.Unavailable, (await store.ReadAsync(Key("a"), CancellationToken.None)).Status);
                Assert.Equal(StoreStatus.Unavailable, await write);
                Assert.InRange(
                    int.Parse((await _server.AskAsync($"SELECT count(*) {Backends}"))!, CultureInfo.InvariantCulture),
                    0,
                    12
                );
            }
        }

        await Eventually.TrueAsync(async () => await store.Commit(Put(Key("a"), "v")) == StoreStatus.Ok, "a write");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reads_and_commits_are_prepared_only_without_a_pooler(bool isBehindPgBouncer)
    {
        await _server.SetAsync("log_statement", "all");
        using PgBouncer? bouncer = isBehindPgBouncer ? await PgBouncer.StartAsync(_server) : null;
        await using PostgresSessionStore store = await Stores.OpenAsync(RealPostgres.UrlOf(bouncer?.Address ?? _server.Address));

        for (int round = 0; round < 20; round++)
        {
            Assert.Equal(StoreStatus.Ok, await store.Commit(Put(Key("a"), "v")));
            Assert.Equal(StoreStatus.Ok, (await store.ReadAsync(Key("a"), CancellationToken.None)).Status);
        }

        foreach (string statement in (string[])["SELECT *, pg_postmaster_start_time()", "SELECT holdfast_commit("])
        {
            await Eventually.TrueAsync(() => LinesWith(statement).Length >= 20, $"{statement} in the server's log");
            Assert.All(LinesWith(statement), line =>
                Assert.Equal(isBehindPgBouncer, line.Contains("execute <unnamed>", StringComparison.Ordinal))
            );
        }

        string[] LinesWith(string statement) =>
            [.. _server.Log.Split('\n').Where(line => line.Contains(statement, StringComparison.Ordinal))];
    }

    [Fact]
    public async Task Refused_connections_fail_no_request_while_one_works()
    {
        await using PostgresSessionStore store = await Stores.OpenAsync(Url);
        await store.Commit(Put(Key("a"), "v"));
        await _server.AskAsync("ALTER USER holdfast NOLOGIN");

        // The oldest connection is that of the checks, so they must borrow the one that is left.
        await _server.AskAsync(
            $"SELECT count(pg_terminate_backend(pid)) {Backends} AND backend_start < (SELECT max(backend_start) {Backends})"
        );

        for (int round = 0; round < 20; round++)
        {
            Task<StoreStatus[]> writes = Task.WhenAll(
                Enumerable.Range(0, 50).Select(user => store.Commit(Put(Key($"{user}"), "v")))
            );
            Assert.All(await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => store.Text(Key("a")))), text =>
                Assert.Equal("v", text)
            );
            Assert.All(await writes, result => Assert.Equal(StoreStatus.Ok, result));
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, TestContext.Current.CancellationToken);
        }

        await Eventually.TrueAsync(
            () => store.Hosts.Refusal?.Contains("not permitted to log in", StringComparison.Ordinal) == true,
            "the cause"
        );
        await _server.AskAsync("ALTER USER holdfast LOGIN");
        await Eventually.TrueAsync(() => store.Hosts.Refusal is null, "the end of the warning");
    }

    [Fact]
    public async Task A_rotated_password_file_is_read_at_the_next_connection()
    {
        using TemporaryFolder folder = new();
        await File.WriteAllTextAsync(
            Path.Combine(_server.Data, "pg_hba.conf"),
            "host all admin 127.0.0.1/32 trust\nhost all holdfast 127.0.0.1/32 scram-sha-256\n",
            TestContext.Current.CancellationToken
        );
        await _server.AskAsync("ALTER USER holdfast PASSWORD 'first'; SELECT pg_reload_conf()");
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(
            Url,
            HoldfastProcess.LongPostgresTimeout,
            ("HOLDFAST__POSTGRES__PASSWORD_FILE", folder.Write("password", "first\n"))
        );
        await using RedisSocket client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await client.AskAsync("SET", "a", "v");

        await _server.AskAsync("ALTER USER holdfast PASSWORD 'second'");
        folder.Write("password", "second\n");
        await _server.DropConnectionsAsync();
        await _server.WaitUntilAsync($"SELECT EXISTS (SELECT {Backends})");

        Assert.Equal("$1\r\nv\r\n", await client.AskAsync("GET", "a"));
    }

    [Fact]
    public async Task A_name_whose_first_address_is_silent_is_served_by_its_second()
    {
        await _server.StopAsync();
        await File.AppendAllTextAsync(
            Path.Combine(_server.Data, "postgresql.auto.conf"),
            "listen_addresses = '127.0.0.2'\n",
            TestContext.Current.CancellationToken
        );
        await _server.StartAsync();
        using TcpListener silent = new(IPAddress.Loopback, _server.Port);
        silent.Start();
        Destination destination = Destination.Parse($"postgres://holdfast@localhost:{_server.Port}/sessions?connect_timeout=0");
        Server server = new(
            destination.Hosts[0],
            destination.SettingsFor(destination.Hosts[0], null),
            null,
            (_, _) => Task.FromResult<IPAddress[]>([IPAddress.Loopback, IPAddress.Parse("127.0.0.2")]),
            TimeProvider.System
        );

        await using PostgresLink link = await server.ConnectAsync(CancellationToken.None).WithinLimitAsync();

        string? reached = null;
        await link.RunAsync(connection => Task.FromResult(reached = connection.Host), CancellationToken.None);
        Assert.Equal("127.0.0.2", reached);
    }
}
