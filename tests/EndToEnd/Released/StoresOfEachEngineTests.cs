using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Postgres;
using Holdfast.Cassandra;
using Holdfast.Cql;
using Holdfast.Embedded;
using Holdfast.Operations;
using Holdfast.Sessions;
using Holdfast.Sessions.Contract;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>What 0.3.0 wrote on each engine opens whole. <c>Stores/README.md</c> lists the entries.</summary>
/// <remarks>The entries that expire are read first, with the clock of their day. The program then serves the others.</remarks>
public sealed class StoresOfEachEngineTests
{
    private static readonly DateTimeOffset s_written = DateTimeOffset.FromUnixTimeSeconds(1_798_284_294);
    private static readonly (string, string) s_listingKey = ("HOLDFAST__LISTING__KEY_FILE", StoreFiles.PathOf("listing.key"));
    private static readonly (string, string) s_redis = ("HOLDFAST__REDIS__LISTEN_PORT", "0");

    [Theory]
    [InlineData("format-3-data", "$15 only in the log")]
    [InlineData("format-3-backup", "$-1")]
    public async Task The_embedded_store_has_every_entry(string files, string afterBackup)
    {
        using TemporaryFolder folder = new();
        string data = folder.Combine("data");
        await StoreFiles.InstallAsync(files, data);

        EmbeddedStoreOptions options = new() { Path = data, MinFreeBytes = 0 };
        ShiftedClock clock = new(s_written);
        await using (var store = EmbeddedSessionStore.Open(options, clock, NullLogger<EmbeddedSessionStore>.Instance))
        {
            await AssertExpiringEntriesAsync(store, isBackup: files.EndsWith("backup", StringComparison.Ordinal));
        }

        await using HoldfastProcess server = await HoldfastProcess.StartAsync(
            data,
            environment: [s_redis, s_listingKey, HoldfastProcess.LongDeadline]
        );
        await using RedisSocket redis = await RedisSocket.ConnectAsync(server.Redis!);
        Assert.Equal(afterBackup, await AskAsync(redis, "GETDEL after-backup"));
        await AssertLastingEntriesAsync(server);
        Assert.EndsWith("format 5\n", File.ReadAllText(Path.Combine(data, "FORMAT")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dump_of_PostgreSQL_has_every_entry()
    {
        await using RealPostgres postgres = await RealPostgres.StartPrimaryAsync();
        string url = RealPostgres.UrlOf(postgres.Address);
        string dump = StoreFiles.PathOf("postgres-format-1", "dump.sql");
        string psql = Path.Combine(RealPostgres.Programs, "psql");
        (bool isLoaded, string printed) = await ForeignProgram.RunAsync(".", psql, "-v", "ON_ERROR_STOP=1", "-f", dump, url);
        Assert.True(isLoaded, printed);

        await using (var store = await Stores.OpenAsync(url, new ShiftedClock(s_written)))
        {
            await AssertExpiringEntriesAsync(store);
        }

        await using HoldfastProcess server = await HoldfastProcess.StartOnPostgresAsync(
            url,
            s_listingKey,
            ("HOLDFAST__POSTGRES__TIMEOUT", "5m")
        );
        await AssertLastingEntriesAsync(server);
    }

    [Fact]
    public async Task The_rows_of_atomic_keys_have_every_entry()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(19);
        CqlClusterOptions client = new()
        {
            ContactPoints = cluster.Hosts,
            Port = cluster.Port,
            LocalDataCenter = "eqiad",
            Keyspace = "kask",
            Deadline = TimeSpan.FromSeconds(60),
        };
        await InsertRowsAsync(client);

        // Neither reader is given the pattern. Only its row can tell them that the keys are atomic.
        CassandraStoreOptions options = new() { AtomicKeys = new([], Values.Glob.Matches) };
        ShiftedClock clock = new(s_written);
        await using (CassandraSessionStore store = new(options, client, clock, NullLoggerFactory.Instance, null))
        {
            await Eventually.TrueAsync(
                async () => (await store.CheckHealthAsync(CancellationToken.None)).IsHealthy,
                "an open store"
            );
            await AssertExpiringEntriesAsync(store.Entries!);
        }

        await using HoldfastProcess server = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true, s_redis);
        await AssertLastingEntriesAsync(server);
    }

    private static async Task InsertRowsAsync(CqlClusterOptions client)
    {
        await using CqlCluster cql = new(client, [], TimeProvider.System, NullLoggerFactory.Instance, null);
        cql.Start();
        foreach (string insert in await File.ReadAllLinesAsync(StoreFiles.PathOf("cassandra-atomic-1", "rows.cql")))
        {
            await Eventually.TrueAsync(
                async () =>
                {
                    CqlResult result = await cql.QueryAsync(insert, ConsistencyLevel.LocalQuorum, CancellationToken.None);
                    result.Rows?.Dispose();
                    return result.Reason is null;
                },
                insert
            );
        }
    }

    private static async Task AssertExpiringEntriesAsync(IEntryStore store, bool isBackup = false)
    {
        long writtenMs = s_written.ToUnixTimeMilliseconds();
        long expiresMs = writtenMs + TimeSpan.MillisecondsPerDay;
        Entry? text = await store.Read(EntryCalls.Key("ttl:string"));
        Entry? hash = await store.Read(EntryCalls.Key("ttl:hash"));
        Entry? tombstone = await store.Read(FinalLogouts.MarkOf(EntryCalls.Key("sess:ended")));

        Assert.Equal("text", await store.Text(EntryCalls.Key("ttl:string")));
        Assert.Equal(expiresMs, text?.EndsAtMs);
        Assert.Equal(EntryKind.Hash, hash?.Kind);

        // The backup was made while the disk had the later expiry of a renewal.
        Assert.InRange(hash?.EndsAtMs ?? 0, expiresMs, expiresMs + (isBackup ? TimeSpan.MillisecondsPerDay / 10 : 0));
        Assert.InRange(TimeSpan.FromMilliseconds((tombstone?.EndsAtMs ?? 0) - writtenMs).TotalMinutes, 30, 90);
        Assert.Null(await store.Read(FinalLogouts.MarkOf(EntryCalls.Key("sess:live"))));
    }

    private static async Task AssertLastingEntriesAsync(HoldfastProcess server)
    {
        (string Command, string Reply)[] expected =
        [
            ("GET string", "$4 text"),
            ("TTL string", ":-1"),
            ("GET empty", "$0"),
            ("GET binary", "$4 \0\u00ff"),
            ("INCR counter", ":43"),
            ("HGETALL hash", "*4 $1 a $1 1 $1 b $1 2"),
            ("SMEMBERS set", "*2 $1 x $1 y"),
            ("LRANGE list 0 -1", "*3 $1 1 $1 2 $1 1"),
            ("GET overwritten", "$3 new"),
            ("GET sess:live", "$5 alice"),
            ("MGET deleted sess:ended", "*2 $-1 $-1"),
            ("SELECT 1", "+OK"),
            ("GET string", "$13 in database 1"),
            ("KEYS *", "*1 $6 string"),
            ("SELECT 2", "+OK"),
            ("GET flushed", "$-1"),
            ("SELECT 15", "+OK"),
            ("LRANGE list 0 -1", "*1 $14 in database 15"),
            ("KEYS *", "*1 $4 list"),
        ];
        await using RedisSocket redis = await RedisSocket.ConnectAsync(server.Redis!);
        foreach ((string command, string reply) in expected)
        {
            Assert.Equal((command, reply), (command, await AskAsync(redis, command)));
        }
    }

    private static async Task<string> AskAsync(RedisSocket redis, string command) =>
        (await redis.AskAsync(command.Split(' '))).Replace("\r\n", " ", StringComparison.Ordinal).TrimEnd(' ');
}
