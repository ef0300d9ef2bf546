using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Postgres;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Embedded;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Holdfast.Transactions.Logouts;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>What the releases from 0.3.0 on wrote on each engine opens whole. <c>Stores/README.md</c> lists the entries.</summary>
/// <remarks>The entries that expire are read first, with the clock of their day. The program then serves the others.</remarks>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class StoresOfEachEngineTests
{
    private static readonly (string, string) s_listingKey = ("HOLDFAST__LISTING__KEY_FILE", StoreFiles.PathOf("listing.key"));
    private static readonly (string, string) s_redis = ("HOLDFAST__REDIS__LISTEN_PORT", "0");
    private static readonly (string, string) s_databases = ("HOLDFAST__REDIS__DATABASES", "1024");

    [Theory]
    [InlineData("0.3.0", "format-3-data", "$15 only in the log")]
    [InlineData("0.3.0", "format-3-backup", "$-1")]
    [InlineData("0.4.0", "format-5-data", "$15 only in the log")]
    [InlineData("0.4.0", "format-4-backup", "$-1")]
    [InlineData("0.5.0", "format-7-data", "$15 only in the log")]
    [InlineData("0.5.0", "format-6-backup", "$-1")]
    [InlineData("0.7.0", "data-of-0.7.0", "$15 only in the log")]
    [InlineData("0.7.0", "backup-of-0.7.0", "$-1")]
    public async Task The_embedded_store_has_every_entry(string release, string files, string afterBackup)
    {
        using TemporaryFolder folder = new();
        string data = folder.Combine("data");
        bool isBackup = files.Contains("backup", StringComparison.Ordinal);
        await StoreFiles.InstallAsync(files, data);

        // The store of 0.7.0 has its own secret for listing. A backup lacks that file, so the operator copies it.
        (string, string)[] listing = release == "0.7.0" ? [] : [s_listingKey];
        if (release == "0.7.0" && isBackup)
        {
            File.Copy(StoreFiles.PathOf("data-of-0.7.0", "LISTING"), Path.Combine(data, "LISTING"));
        }

        EmbeddedStoreOptions options = new() { Path = data, MinFreeBytes = 0 };
        ShiftedClock clock = new(WrittenBy(release));
        await using (var store = EmbeddedSessionStore.Open(options, clock, NullLogger<EmbeddedSessionStore>.Instance))
        {
            await AssertExpiringEntriesAsync(store, release, hasMargin: files != "format-3-data");
        }

        await using HoldfastProcess server = await HoldfastProcess.StartAsync(
            data,
            environment: [s_redis, .. listing, s_databases, HoldfastProcess.LongDeadline]
        );
        await using RedisSocket redis = await RedisSocket.ConnectAsync(server.Redis!);
        Assert.Equal(afterBackup, await AskAsync(redis, "GETDEL after-backup"));
        await AssertLastingEntriesAsync(server, release);
        if (release == "0.4.0")
        {
            await AssertEditedEntriesAsync(redis, isBackup);
        }
        else if (release == "0.5.0")
        {
            await AssertPagesAndHighDatabasesAsync(server, isBackup);
        }

        Assert.EndsWith("format 9\n", File.ReadAllText(Path.Combine(data, "FORMAT")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0.3.0", "postgres-format-1")]
    [InlineData("0.4.0", "postgres-of-0.4.0")]
    [InlineData("0.5.0", "postgres-of-0.5.0")]
    [InlineData("0.7.0", "postgres-of-0.7.0")]
    public async Task A_dump_of_PostgreSQL_has_every_entry(string release, string files)
    {
        await using RealPostgres postgres = await RealPostgres.StartPrimaryAsync();
        string url = RealPostgres.UrlOf(postgres.Address);
        await StoreFiles.LoadDumpAsync(files, url);

        await using (var store = await Stores.OpenAsync(url, new ShiftedClock(WrittenBy(release))))
        {
            await AssertExpiringEntriesAsync(store, release);
        }

        await using HoldfastProcess server = await HoldfastProcess.StartOnPostgresAsync(
            url,
            s_listingKey,
            ("HOLDFAST__POSTGRES__TIMEOUT", "5m"),
            s_databases
        );
        await AssertLastingEntriesAsync(server, release);
        if (release == "0.5.0")
        {
            await AssertPagesAndHighDatabasesAsync(server, isBackup: false);
        }
    }

    [Theory]
    [InlineData("0.3.0", "cassandra-atomic-1")]
    [InlineData("0.4.0", "cassandra-of-0.4.0")]
    public async Task The_rows_of_atomic_keys_have_every_entry(string release, string files)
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
        await InsertRowsAsync(client, files);

        // Neither reader is given the pattern. Only its row can tell them that the keys are atomic.
        CassandraStoreOptions options = new() { AtomicKeys = [] };
        ShiftedClock clock = new(WrittenBy(release));
        await using (CassandraSessionStore store = new(options, client, clock, NullLoggerFactory.Instance, null))
        {
            await Eventually.TrueAsync(
                async () => (await store.CheckHealthAsync(CancellationToken.None)).IsHealthy,
                "an open store"
            );
            await AssertExpiringEntriesAsync(store.Entries!, release);
        }

        await using HoldfastProcess server = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true, s_redis);
        await AssertLastingEntriesAsync(server, release);
    }

    private static DateTimeOffset WrittenBy(string release) =>
        DateTimeOffset.FromUnixTimeSeconds(
            release switch
            {
                "0.3.0" => 1_798_284_294,
                "0.4.0" => 1_798_677_721,
                "0.5.0" => 1_798_832_541,
                _ => 1_799_437_107,
            }
        );

    private static async Task InsertRowsAsync(CqlClusterOptions client, string files)
    {
        await using CqlCluster cql = new(client, [], TimeProvider.System, NullLoggerFactory.Instance, null);
        cql.Start();
        foreach (string insert in await File.ReadAllLinesAsync(StoreFiles.PathOf(files, "rows.cql")))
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

    /// <param name="hasMargin">True if the disk may have the later expiry of a renewal. Only a clean stop writes the exact one.</param>
    private static async Task AssertExpiringEntriesAsync(IEntryStore store, string release, bool hasMargin = false)
    {
        long writtenMs = WrittenBy(release).ToUnixTimeMilliseconds();
        long expiresMs = writtenMs + TimeSpan.MillisecondsPerDay;
        Entry? text = await store.Read(EntryCalls.Key("ttl:string"));
        Entry? hash = await store.Read(EntryCalls.Key("ttl:hash"));
        Entry? tombstone = await store.Read(Tombstones.FinalKeyOf(EntryCalls.Key("sess:ended")));

        Assert.Equal("text", await store.Text(EntryCalls.Key("ttl:string")));
        Assert.Equal(expiresMs, text?.EndsAtMs);
        Assert.Equal(EntryKind.Hash, hash?.Kind);

        long latestMs = expiresMs + (hasMargin ? TimeSpan.MillisecondsPerDay / 10 : 0);
        Assert.InRange(hash?.EndsAtMs ?? 0, expiresMs, latestMs);
        if (release != "0.3.0")
        {
            Entry? sorted = await store.Read(EntryCalls.Key("ttl:zset"));
            Assert.Equal(EntryKind.SortedSet, sorted?.Kind);
            Assert.InRange(sorted?.EndsAtMs ?? 0, expiresMs, latestMs);
        }

        Assert.InRange(TimeSpan.FromMilliseconds((tombstone?.EndsAtMs ?? 0) - writtenMs).TotalMinutes, 30, 90);
        Assert.Null(await store.Read(Tombstones.FinalKeyOf(EntryCalls.Key("sess:live"))));
        if (release == "0.5.0")
        {
            await AssertTombstoneAsync(store, RecordFamilies.Tombstone.KeyOf("deleted"u8), writtenMs);
            await AssertTombstoneAsync(store, Tombstones.KeyOfFlush(17), writtenMs);
        }
        else if (release == "0.7.0")
        {
            await AssertTombstoneAsync(store, RecordFamilies.Tombstone.KeyOf("deleted"u8), writtenMs);
            await AssertTombstoneAsync(store, Tombstones.KeyOfFlush(2), writtenMs);
            await AssertSlackAsync(store, writtenMs);
        }
    }

    /// <summary>Each key was written for ten hours. The stamp in its nonce says whether its expiry includes slack.</summary>
    private static async Task AssertSlackAsync(IEntryStore store, long writtenMs)
    {
        const int TtlSeconds = 36_000;
        foreach (
            var (name, slack) in new[]
            {
                ("exact", SlackState.None),
                ("granted", SlackState.Granted),
                ("barred", SlackState.Barred),
            }
        )
        {
            var key = EntryCalls.Key($"slack:{name}");
            var entry = Assert.NotNull(await store.Read(key));
            var lateSeconds = ((entry.EndsAtMs - writtenMs) / 1000) - TtlSeconds;

            Assert.Equal((name, slack), (await store.Text(key), entry.Slack));
            Assert.InRange(lateSeconds, slack == SlackState.None ? 0 : 1_790, slack == SlackState.None ? 15 : 3_615);
            Assert.Equal(slack != SlackState.Barred, entry.TtlSeconds == TtlSeconds);
        }
    }

    private static async Task AssertTombstoneAsync(IEntryStore store, SessionKey key, long writtenMs)
    {
        using var value = (await store.ReadAsync(key, CancellationToken.None)).Entry?.Value;
        Assert.NotNull(value);
        var tombstone = Tombstone.Decode(value.ToMemory().Span);
        Assert.Equal(TombstoneKind.Logout, tombstone.Kind);
        Assert.InRange(tombstone.ArrivedAtMs - writtenMs, 0, 63_000);
    }

    private static async Task AssertPagesAndHighDatabasesAsync(HoldfastProcess server, bool isBackup)
    {
        var numbers = Enumerable.Range(0, 500).Skip(isBackup ? 0 : 1).ToList();
        var (items, pairs) = (numbers.Select(number => $"{number:D40}"), numbers.Select(number => $"{number:D40} {number}"));
        await using RedisSocket redis = await RedisSocket.ConnectAsync(server.Redis!);

        Assert.Equal(pairs, (await ReadAsync("HGETALL paged:hash", 2)).Order(StringComparer.Ordinal));
        Assert.Equal(items, await ReadAsync("LRANGE paged:list 0 -1", 1));
        Assert.Equal(pairs, await ReadAsync("ZRANGE paged:zset 0 -1 WITHSCORES", 2));
        Assert.Equal(
            ["+OK", "$14\r\nin database 16", "+OK", "$-1", "+OK"],
            await redis.PipelineAsync("SELECT 16", "GET string", "SELECT 17", "GET flushed", "SELECT 1023")
        );
        Assert.Equal(["paged:set"], await ReadAsync("KEYS *", 1));
        Assert.Equal(items, (await ReadAsync("SMEMBERS paged:set", 1)).Order(StringComparer.Ordinal));

        async Task<IEnumerable<string>> ReadAsync(string command, int wordsPerItem) =>
            (await AskAsync(redis, command))
                .Split(' ')
                .Where(word => word[0] is not ('*' or '$'))
                .Chunk(wordsPerItem)
                .Select(words => string.Join(' ', words));
    }

    /// <summary>The edits of the hash lie in a table file. The other changes are only in the journal.</summary>
    private static async Task AssertEditedEntriesAsync(RedisSocket redis, bool isBackup)
    {
        string large = $"$16384 {new string('x', 16_384)}";
        Assert.Equal($"*4 $1 a {large} $1 b $1 2", await AskAsync(redis, "HGETALL large:hash"));
        Assert.Equal(isBackup ? "$1 x" : "$-1", await AskAsync(redis, "GET deleted-after-backup"));
        Assert.Equal(isBackup ? "*0" : $"*2 {large} $1 z", await AskAsync(redis, "SMEMBERS large:set"));
        Assert.Equal(isBackup ? "*0" : $"*3 {large} $1 1 $1 2", await AskAsync(redis, "LRANGE large:list 0 -1"));
        Assert.Equal(isBackup ? "*0" : $"*4 {large} $1 1 $1 y $1 3", await AskAsync(redis, "ZRANGE large:zset 0 -1 WITHSCORES"));
    }

    private static async Task AssertLastingEntriesAsync(HoldfastProcess server, string release)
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
            (
                "ZRANGE zset 0 -1 WITHSCORES",
                release == "0.3.0" ? "*0" : "*8 $3 low $4 -inf $1 a $3 1.5 $1 b $3 1.5 $4 high $13 1798000000000"
            ),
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
