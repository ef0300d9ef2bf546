using Holdfast.Acceptance.Cassandra;
using Holdfast.Acceptance.GameDay;
using Holdfast.Acceptance.MediaWiki;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Programs;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Logout;

/// <summary><c>holdfast sessions end</c>.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class EndCommandTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public static TheoryData<string> Frameworks => [.. Framework.All.Select(framework => framework.Name)];

    private (string, string) Listing => ("HOLDFAST__LISTING__KEY_FILE", _folder.Write("listing.key", new string('k', 32)));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Frameworks))]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_attribute_of_a_framework_ends_user_17_and_not_user_170(string name)
    {
        await using var store = await StartAsync(isShared: false);
        var framework = Framework.Named(name);
        using var application = await framework.Create(store.Address);
        application.Setup = framework.Setup;
        await application.StartAsync();
        List<HttpClient> browsers = [];
        foreach (var user in (string[])["17", "170", "117", "17"])
        {
            browsers.Add(new() { BaseAddress = application.Address });
            await browsers[^1].PostAsync("login", new FormUrlEncodedContent([new("user", user)]));
        }

        Assert.Contains("ended 2 sessions", await EndAsync(store.Process, 0, "--attribute", "user=17", "--yes"));

        var pages = await Task.WhenAll(browsers.Select(browser => browser.GetStringAsync("")));
        Assert.Equal([false, true, true, false], pages.Select(page => page.Contains("Hello", StringComparison.Ordinal)));
        browsers.ForEach(browser => browser.Dispose());
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_attribute_of_MediaWiki_ends_user_17_and_not_user_170()
    {
        await Wiki.SkipUnlessInstalledAsync();
        await using var holdfast = await HoldfastProcess.StartAsync(_folder.Combine("data"), environment: [Listing]);
        using var wiki = await Wiki.StartAsync(holdfast.Sessions, ["17", "170"]);
        using var editors = await Editors.LogInAsync(wiki, ["17", "170"]);

        await EndAsync(holdfast, 0, "--attribute", "userName=17", "--yes");

        Assert.Equal(["17"], await editors.LoggedOutAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_search_counts_and_then_ends_small_and_large_hashes_in_all_databases(bool isShared)
    {
        await using var store = await StartAsync(isShared);
        await AddHashesAsync(store, count: 1200, userOf: number => number % 24 == 0 ? "17" : "170");
        await store.AskAsync(
            3,
            ["HSET", "secret:large", "user", "17", .. Enumerable.Range(0, 4000).Select(item => $"{item, 100}")]
        );
        await store.AskAsync(3, "HSET", "other", "user", "17");
        await store.AskAsync(3, "SADD", "secret:set", ";user=17;");
        string[] search = ["--starting-with", "secret:", "--containing", ";user=17;"];

        Assert.Contains("found 51 sessions among 1,203 keys", await EndAsync(store.Process, 0, search));
        Assert.Matches(
            "(?s)^(?=.*ended 51 sessions among 1,203 keys)(?=.*searching again)",
            await EndAsync(store.Process, 0, [.. search, "--yes"])
        );

        Assert.Contains("nothing matches", await EndAsync(store.Process, 1, search));
        Assert.Contains(
            "ended 1,150 sessions",
            await EndAsync(store.Process, 0, "--starting-with", "secret:", "--database", "0", "--yes")
        );
        Assert.Equal(":2\r\n", await store.AskAsync(3, "DBSIZE"));
        Assert.Contains(
            "by an operator, with 'holdfast sessions end'.",
            (await store.Process.RunAsync("sessions", "why", "secret:24")).Output
        );
    }

    [Fact]
    public async Task A_search_for_an_attribute_reads_the_named_sessions_and_counts_those_that_it_cannot_judge()
    {
        await using var holdfast = await HoldfastProcess.StartAsync(
            _folder.Combine("data"),
            environment:
            [
                Listing,
                ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
                ("HOLDFAST__SESSIONS__FRAMEWORKS", "express,prefix=shop:"),
            ]
        );
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        Assert.Contains("no session has this attribute", await EndAsync(holdfast, 1, "--attribute", "user=17"));
        await client.AskAsync("SET", $"blog:{0:x32}", """{"user":17}""");
        Assert.Contains("recognized no key as a session", await EndAsync(holdfast, 1, "--attribute", "user=17"));
        await client.AskAsync("SET", "shop:an.id.that.the.site.makes", """{"user":17}""");
        string[] values = ["""{"user":17}""", """{"passport":{"user":"17"}}""", """{"user":170}""", "encrypted"];
        await client.AskAsync(["MSET", .. values.SelectMany((value, index) => (string[])[$"shop:{index:x32}", value])]);

        var output = await EndAsync(holdfast, 1, "--attribute", "user=17", "--yes");

        Assert.Contains("ended 3 sessions among 6 keys, 5 of them", output);
        Assert.Contains("could not judge 1 session,", output);
        Assert.Equal(":3\r\n", await client.AskAsync("DBSIZE"));
        Assert.Contains(
            "ended 1 session",
            await EndAsync(holdfast, 0, "--starting-with", "blog:", "--attribute", "user=17", "--yes")
        );
        Assert.Contains("ended 1 session", await EndAsync(holdfast, 0, $"connect.sid=s%3A{2:x32}.signature", "--yes"));
    }

    [Fact]
    public async Task A_search_fails_while_one_of_the_named_frameworks_has_no_key()
    {
        await using var holdfast = await HoldfastProcess.StartAsync(
            _folder.Combine("data"),
            environment:
            [
                Listing,
                ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
                ("HOLDFAST__SESSIONS__FRAMEWORKS", "express,express,prefix=shop:"),
            ]
        );
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await client.AskAsync("SET", $"myapp:{0:x32}", """{"user":17}""");
        await client.AskAsync("SET", $"shop:{0:x32}", """{"user":18}""");

        Assert.Contains("no key fits 'express' of", await EndAsync(holdfast, 1, "--attribute", "user=17"));

        await client.AskAsync("SET", $"sess:{0:x32}", """{"user":17}""");
        Assert.Contains("found 1 session", await EndAsync(holdfast, 0, "--attribute", "user=17"));
    }

    [Fact]
    public async Task A_cookie_ends_its_session_under_the_name_of_a_site_in_use()
    {
        await using var holdfast = await HoldfastProcess.StartAsync(
            _folder.Combine("data"),
            environment: [("HOLDFAST__REDIS__LISTEN_PORT", "0"), ("HOLDFAST__SESSIONS__FRAMEWORKS", "django")]
        );
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        var random = new Random(17);
        string[] ids = [.. Enumerable.Range(0, 8).Select(_ => random.GetHexString(32, lowercase: true))];
        foreach (var key in ids.Select(id => $"shop:1:django.contrib.sessions.cache{id}"))
        {
            await client.AskAsync("SET", key, "in", "EX", "3600");
            await client.AskAsync("GET", key);
        }

        await Eventually.TrueAsync(
            async () => (await holdfast.RunAsync("status")).Output.Contains("shop:1:django", StringComparison.Ordinal),
            "the status shows the keys"
        );

        Assert.Contains("ended 1 session", await EndAsync(holdfast, 0, $"sessionid={ids[0]}", "--yes"));
        Assert.Equal(":7\r\n", await client.AskAsync("DBSIZE"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_save_brings_an_ended_session_back_even_after_a_crash(bool isShared)
    {
        await using var store = await StartAsync(isShared);
        var (attempt, exists) = (0, "");
        await Eventually.TrueAsync(
            async () =>
            {
                var key = $"sess:secret-{++attempt}";
                await store.AskAsync(0, "SET", "minute", "lasts", "EX", "59");
                await store.AskAsync(0, "SET", key, "in");
                await EndAsync(store.Process, 0, $"connect.sid=s%3Asecret-{attempt}.signature", "--yes");
                await store.AskAsync(0, "DEL", key);
                await store.AskAsync(0, "HSET", key, "user", "17");
                await store.KillAndStartAsync();
                Assert.Equal("+OK\r\n", await store.AskAsync(0, "SET", key, "in"));
                exists = await store.AskAsync(0, "EXISTS", key);
                return await store.AskAsync(0, "EXISTS", "minute") == ":1\r\n";
            },
            "an attempt within the minute"
        );

        Assert.Equal(":0\r\n", exists);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task On_Cassandra_it_finds_a_key_in_any_database_and_searches_those_above_0()
    {
        await using LabWithAtomicKeys lab = new();
        await using var holdfast = await lab.StartAsync("*_LOCK", ("HOLDFAST__REDIS__DATABASES", "64"));
        var redis = holdfast.Redis!;
        await redis.AskAsync("SET secret-plain in", "SELECT 63", "SET secret-high in", "SET secret-17 17", "SET secret-18 18");

        Assert.Contains("final_logout", await EndAsync(holdfast, 0, "secret-plain", "--yes"));
        await EndAsync(holdfast, 0, "secret-high", "--yes");
        Assert.Contains("--database", await EndAsync(holdfast, 1, "--containing", "17", "--yes"));
        await EndAsync(holdfast, 0, "--containing", "17", "--database", "63", "--yes");

        Assert.Equal(0, await redis.AskNumberAsync("EXISTS secret-plain"));
        Assert.Equal(0, await redis.AskNumberAsync("SELECT 63", "EXISTS secret-high secret-17"));
        Assert.Equal(1, await redis.AskNumberAsync("SELECT 63", "EXISTS secret-18"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task In_a_move_it_ends_sessions_that_only_the_old_store_has()
    {
        using var old = await RealRedis.StartAsync();
        await old.Address.AskAsync("MSET secret-one in secret:a 17 secret:b 18 foreign 17");
        await using var holdfast = await Moves.StartEmbeddedAsync(_folder, old.Address, Listing);

        await EndAsync(holdfast, 0, "secret-one", "--yes");
        Assert.Contains("Give both", await EndAsync(holdfast, 1, "--containing", "17", "--yes"));
        await EndAsync(holdfast, 0, "--starting-with", "secret:", "--containing", "17", "--database", "0", "--yes");

        foreach (var store in (Uri[])[holdfast.Redis!, old.Address])
        {
            Assert.Equal(0, await store.AskNumberAsync("EXISTS secret-one secret:a"));
            Assert.Equal(2, await store.AskNumberAsync("EXISTS secret:b foreign"));
        }
    }

    [Fact]
    public async Task It_says_what_it_cannot_see_and_refuses_what_is_unclear()
    {
        var (data, redis) = (_folder.Combine("data"), ("HOLDFAST__REDIS__LISTEN_PORT", "0"));
        await using (var unlisted = await HoldfastProcess.StartAsync(data, environment: [redis]))
        {
            await using var client = await RedisSocket.ConnectAsync(unlisted.Redis!);
            await client.AskAsync("MSET", "sess:secret-1", "in", "secret-1", "other", "en", "a language");
            Assert.Contains("needs listing", await EndAsync(unlisted, 1, "--starting-with", "sess:", "--yes"));
            Assert.Contains("fits 2 keys", await EndAsync(unlisted, 1, "sid=secret-1", "--yes"));
            Assert.Contains("no live session", await EndAsync(unlisted, 1, "sid=expired; lang=en", "--yes"));
            Assert.Contains("empty text", await EndAsync(unlisted, 1, "--containing", "", "--yes"));
            Assert.Contains("--key-prefix", await EndAsync(unlisted, 1, "secret-1", "--starting-with", "sess:", "--yes"));
            Assert.Contains("--help", await EndAsync(unlisted, 1, "secret-1", "secret-2"));
        }

        await using var listed = await HoldfastProcess.StartAsync(data, environment: [redis, Listing]);
        Assert.Contains("could not see 3 keys", await EndAsync(listed, 1, "--starting-with", "sess:", "--yes"));
    }

    [Fact]
    public async Task The_status_names_final_logouts_that_keep_dropping_logins()
    {
        await using var holdfast = await HoldfastProcess.StartAsync(
            _folder.Combine("data"),
            environment: FinalLogout.For("sess:")
        );
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        var keys = Enumerable.Range(0, 60).Select(user => $"sess:{user}").ToArray();
        await client.AskAsync(["MSET", .. keys.SelectMany(key => (string[])[key, "in"])]);
        await client.AskAsync(["DEL", .. keys]);

        Assert.DoesNotContain("final_logout", await SaveAndReadStatusAsync(keys[..5]));
        Assert.Matches("(?s)^DEGRADED.*final_logout.*after 50 %", await SaveAndReadStatusAsync(keys[..30]));

        async Task<string> SaveAndReadStatusAsync(string[] saved)
        {
            await client.AskAsync(["MSET", .. saved.SelectMany(key => (string[])[key, "again"])]);
            return (await holdfast.RunAsync("status")).Output;
        }
    }

    /// <summary>In a pipeline, because a script has a time limit.</summary>
    private static async Task AddHashesAsync(KillableHoldfast store, int count, Func<int, string> userOf)
    {
        await using var client = await RedisSocket.ConnectAsync(store.Address);
        foreach (var numbers in Enumerable.Range(1, count).Chunk(100))
        {
            await client.SendAsync(
                string.Concat(numbers.Select(number => RedisSocket.Encode("HSET", $"secret:{number}", "user", userOf(number))))
            );
            foreach (var _ in numbers)
            {
                Assert.Equal(":1\r\n", await client.ReadReplyAsync());
            }
        }
    }

    private static async Task<string> EndAsync(HoldfastProcess holdfast, int exitCode, params string[] arguments)
    {
        var (code, output) = await holdfast.RunAsync(["sessions", "end", .. arguments]);
        Assert.True(code == exitCode, output);
        Assert.DoesNotMatch("secret[:-]|user=1", output + holdfast.Output);
        return output;
    }

    private async Task<KillableHoldfast> StartAsync(bool isShared)
    {
        var store = isShared ? KillableHoldfast.On(postgres, Listing) : KillableHoldfast.OnEmbeddedStore(Listing);
        await store.StartAsync();
        return store;
    }
}
