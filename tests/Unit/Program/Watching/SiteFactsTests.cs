using Holdfast.Configuration;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Testing.Recordings;
using Holdfast.Tests.Health;
using Holdfast.Watching;
using Holdfast.Watching.Stories;
using Xunit;

namespace Holdfast.Tests.Watching;

/// <summary>What an operator learns of twenty users, whose framework sends its recorded commands.</summary>
public sealed class SiteFactsTests : IDisposable
{
    private readonly MeasuredMeters _meters = new();
    private readonly SimulatedStorage _storage = new();
    private readonly Random _random = new(1);
    private readonly SimulatedCookie?[] _cookies = new SimulatedCookie?[20];
    private UserWatch _watch;

    public SiteFactsTests() => _watch = StartInstance();

    public void Dispose() => _meters.Dispose();

    [Theory]
    [InlineData("express", 0, "sess:*")]
    [InlineData("django", 1, ":1:django.contrib.sessions.cache*")]
    [InlineData("php", 0, "PHPREDIS_SESSION:*")]
    [InlineData("symfony", 0, "sf_s*")]
    [InlineData("laravel", 0, "cache:*")]
    [InlineData("rails", 0, "_session_id:2::*")]
    [InlineData("aspnetcore", 0, "*")]
    [InlineData("spring", 0, "spring:session:sessions:*")]
    public async Task The_status_names_the_keys_of_the_sessions(string framework, int database, string pattern)
    {
        await RequestAsync(ServerOf(framework), "login", "page", "page");

        var keys = Assert.Single(_watch.Read().SessionKeys);
        Assert.Equal((database, pattern, "certain"), (keys.Database, keys.Pattern, keys.Basis));
        Assert.Equal(framework != "aspnetcore", keys.AreLogoutsFinal);
    }

    [Theory]
    [InlineData(null, false, "certain")]
    [InlineData("django", false, "certain")]
    [InlineData("express,prefix=shop:", true, "setting")]
    [InlineData("django,express,prefix=shop:,database=0", true, "setting")]
    [InlineData("express,prefix=shop:,database=1", true, null)]
    [InlineData(null, true, null)]
    public async Task Sessions_with_a_prefix_of_their_own_page_and_need_a_name_only_if_they_are_encrypted(
        string? named,
        bool isEncrypted,
        string? basis
    )
    {
        _watch = StartInstance(named is null ? null : TestService.Naming(named));
        var server = ServerOf("express");
        (server.Prefix, server.Value) = (
            "shop:",
            isEncrypted ? server.Value with { Text = "encrypted"u8.ToArray() } : server.Value
        );
        await RequestAsync(server, "login", "page");
        Assert.Equal(basis, _watch.Read().SessionKeys.SingleOrDefault()?.Basis);

        _storage.Flush(_watch, 0, "10.0.0.7");
        await PassAsync(10);

        Assert.Equal((basis is null ? null : "flush", null), (_watch.Read().Loss?.Cause, _watch.Read().Suspicion));
    }

    [Fact]
    public async Task A_cache_whose_keys_are_GUIDs_is_not_taken_for_the_sessions_of_ASPNET_Core()
    {
        _watch = StartInstance(TestService.Naming("aspnetcore"));
        await RequestAsync(ServerOf("aspnetcore"), "login", "page");
        foreach (var key in _cookies.Select(_ => SimulatedStorage.KeyOf(1, Recording.NewUuid(_random))))
        {
            _storage.Set(_storage.Connect(_watch), key, 1_200);
            _storage.Get(_storage.Connect(_watch), key);
            _storage.Set(_storage.Connect(_watch), key, 1_200, KeyWrite.Renew);
        }

        _storage.Flush(_watch, 1, "10.0.0.7");
        await PassAsync(10);

        Assert.Null(_watch.Read().Loss);
    }

    [Fact]
    public async Task Guests_whose_sessions_are_short_from_their_start_are_only_a_suspicion()
    {
        var (members, guests) = (ServerOf("django"), ServerOf("django"));
        await RequestAsync(members, "login", "page");
        Array.Clear(_cookies);
        guests.TtlSeconds = 60;

        await RequestAsync(guests, "login", "page");
        await PassAsync(60);

        Assert.Equal((null, "short_ttl"), (_watch.Read().Loss?.Cause, _watch.Read().Suspicion?.Cause));
    }

    [Theory]
    [InlineData("express", "shop:")]
    [InlineData("django", "shop")]
    [InlineData("spring", "shop:")]
    public async Task The_story_of_a_named_framework_needs_no_prefix(string framework, string prefix)
    {
        var server = ServerOf(framework);
        server.Prefix = prefix;
        await RequestAsync(server, "login");

        StoryReader reader = new(_storage, StartInstance(TestService.Naming($"{framework},prefix={prefix}")));

        Assert.Equal("live", (await reader.ReadAsync(_cookies[0]!.Id, null, null, default)).State);
    }

    [Theory]
    [InlineData("express")]
    [InlineData("django")]
    [InlineData("symfony")]
    [InlineData("laravel")]
    [InlineData("rails")]
    public async Task A_login_and_a_logout_count_once_although_they_change_the_id(string framework)
    {
        var server = ServerOf(framework);

        await RequestAsync(server, "page", "login", "page", "page");
        Assert.Equal((20, 0), (_watch.Read().Logins, _watch.Read().Logouts));

        await RequestAsync(server, "logout", "page");
        Assert.Equal((20, 20), (_watch.Read().Logins, _watch.Read().Logouts));
    }

    [Theory]
    [InlineData("sess:ada@example.com:", "sess:*")]
    [InlineData("sess:k3Jd8sL2:", "sess:*")]
    [InlineData("shop:v2:sess:", "shop:v2:sess:*")]
    public async Task The_status_shows_no_id_that_is_part_of_a_prefix(string prefix, string pattern)
    {
        var server = ServerOf("express");
        server.Prefix = prefix;

        await RequestAsync(server, "login", "page");

        Assert.Equal(pattern, Assert.Single(_watch.Read().SessionKeys).Pattern);
    }

    [Fact]
    public async Task A_login_of_Laravel_after_several_pages_is_no_logout()
    {
        await RequestAsync(ServerOf("laravel"), "page", "page", "page", "login", "page");

        Assert.Equal(0, _watch.Read().Logouts);
    }

    [Theory]
    [InlineData("shop:", "0", "flush")]
    [InlineData("other:", "0", null)]
    [InlineData("shop:", "5", null)]
    public async Task Only_the_keys_that_the_operator_names_are_sessions(string prefix, string database, string? cause)
    {
        _watch = StartInstance(options => (options.SessionKeys.Prefixes, options.SessionKeys.Databases) = ([prefix], [database]));
        var server = ServerOf("php");
        server.Prefix = "shop:";
        await RequestAsync(server, "login", "page");
        Assert.Equal(cause is null ? [] : ["certain"], _watch.Read().SessionKeys.Select(keys => keys.Basis));

        _storage.Flush(_watch, 0, "10.0.0.7");
        await PassAsync(10);

        Assert.Equal(cause, _watch.Read().Loss?.Cause);
    }

    [Theory]
    [InlineData("express", "changed_prefix")]
    [InlineData("laravel", "changed_prefix")]
    [InlineData("php", "changed_prefix")]
    [InlineData("spring", "changed_prefix")]
    public async Task The_alarm_names_the_web_server_that_differs(string framework, string cause)
    {
        var (good, bad) = (ServerOf(framework), ServerOf(framework, "10.0.0.3"));
        await RequestAsync(good, "login", "page");
        await RequestAsync(bad, "page");
        await RequestAsync(good, "page");
        bad.Prefix = "shop:";

        await RequestAsync(bad, "page");
        await RequestAsync(good, "page");
        await RequestAsync(bad, "login");

        Assert.Equal(cause, _watch.Read().Loss?.Cause);
        Assert.Contains("the client 10.0.0.3 ", _watch.Read().Loss!.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Users_whose_database_is_put_back_are_active_again_and_can_be_lost_again()
    {
        var server = ServerOf("php");
        await RequestAsync(server, "login", "page");
        foreach (var offset in (int[])[3, 4])
        {
            server.DatabaseOffset = offset;
            await RequestAsync(server, "page");
            Assert.True(_watch.Read().Loss?.IsActive);
            Assert.Contains($"in database {offset}", _watch.Read().Loss!.Summary, StringComparison.Ordinal);

            server.DatabaseOffset = 0;
            await RequestAsync(server, [.. Enumerable.Repeat("page", 35)]);
            Assert.False(_watch.Read().Loss?.IsActive);
            Assert.Equal(20, Assert.Single(_watch.Read().SessionKeys).InUse);
        }
    }

    [Fact]
    public async Task A_login_is_no_logout_although_other_pages_share_its_connection()
    {
        var server = ServerOf("express");
        await RequestAsync(server, "login", "page");
        var (client, other) = (_storage.Connect(_watch), server.KeyOf(_cookies[0]!.Id));

        foreach (var cookie in _cookies[1..])
        {
            _storage.Get(client, server.KeyOf(cookie!.Id));
            _storage.Get(client, other);
            _storage.Delete(client, server.KeyOf(cookie.Id));
            _storage.Get(client, other);
            _storage.Set(client, other, 3_600, size: 10);
            _storage.Set(client, server.KeyOf(_random.GetHexString(32)), 3_600, size: 1_000);
        }

        await PassAsync(10);
        Assert.Equal(0, _watch.Read().Logouts);
    }

    [Fact]
    public async Task The_flushes_of_many_databases_are_read_side_by_side()
    {
        _storage.Flush(_watch, 0, "10.0.0.7");
        var other = StartInstance(options => options.Redis.DatabaseCount = 1_024);
        TaskCompletionSource answer = new();
        var reads = 0;
        _storage.BeforeRead = () =>
            Interlocked.Increment(ref reads) switch
            {
                1 => Task.CompletedTask,
                < 1 + (1_024 / Databases.Count) => answer.Task,
                _ => Task.FromResult(answer.TrySetResult()),
            };

        await other.Flushes.RefreshAsync(default).WithinLimitAsync();

        Assert.InRange(reads, 1_024, 1_025);
    }

    [Fact]
    public async Task A_missing_cart_that_is_asked_for_seconds_after_each_page_is_no_new_prefix()
    {
        await RequestAsync(ServerOf("express"), "login", "page", "page");
        var client = _storage.Connect(_watch, "10.0.0.1");

        Array.ForEach(_cookies, cookie => _storage.Get(client, SimulatedStorage.KeyOf(0, $"cart:{cookie!.Id}")));
        await PassAsync(60);

        Assert.Null(_watch.Read().Loss);
    }

    [Fact]
    public async Task The_story_of_a_session_that_Laravel_has_saved_again_begins_with_its_flush()
    {
        var server = ServerOf("laravel");
        await RequestAsync(server, "login", "page");
        var id = _cookies[0]!.Id;
        _storage.Flush(_watch, 0, "10.0.0.7");
        await RequestAsync(server, "page", "login");

        var story = await new StoryReader(_storage, _watch).ReadAsync(id, null, null, default);
        Assert.Equal(("flushed", "10.0.0.7"), (story.State, story.By));
        Assert.StartsWith("The application saved it again, and it was deleted", story.Notes[0]);

        story = await new StoryReader(_storage, StartInstance()).ReadAsync(id, "cache:", null, default);
        Assert.Equal("deleted", story.State);
        Assert.Matches("flushed .* by 10.0.0.7.* logged its user out", story.Notes[0]);
    }

    [Theory]
    [InlineData(false, "The session in database 1 was deleted")]
    [InlineData(true, "flushed .* by 10.0.0.7")]
    public async Task A_live_session_in_a_header_hides_no_ended_one(bool isFlushed, string end)
    {
        var django = ServerOf("django");
        await RequestAsync(django, "login", "page");
        var endedId = _cookies[0]!.Id;
        Array.Clear(_cookies);
        await RequestAsync(ServerOf("php"), "login", "page");
        var header = $"Cookie: PHPSESSID={_cookies[0]!.Id}; sessionid={endedId}";
        StoryReader reader = new(_storage, _watch);
        Assert.DoesNotContain("another key", string.Concat((await reader.ReadAsync(header, null, null, default)).Notes));

        if (isFlushed)
        {
            _storage.Flush(_watch, 1, "10.0.0.7");
        }
        else
        {
            _storage.Delete(_storage.Connect(_watch), django.KeyOf(endedId));
        }

        await PassAsync(10);
        var story = await reader.ReadAsync(header, null, null, default);
        Assert.Equal(("live", 0), (story.State, story.Database));
        Assert.Matches($"^The text also fits another key.*{end}", story.Notes[^1]);
    }

    [Theory]
    [InlineData("php", "PHPREDIS_SESSION:{0}_LOCK", 0, "never expires")]
    [InlineData("laravel", "cache:session:{0}", 600, "is held until")]
    public async Task The_story_names_a_lock(string framework, string key, int ttlSeconds, string note)
    {
        await RequestAsync(ServerOf(framework), "login", "page");
        var id = _cookies[0]!.Id;
        _storage.Set(
            _storage.Connect(_watch),
            SimulatedStorage.KeyOf(0, key.Replace("{0}", id, StringComparison.Ordinal)),
            ttlSeconds
        );

        var story = await new StoryReader(_storage, _watch).ReadAsync(id, null, null, default);

        Assert.Equal("live", story.State);
        Assert.Contains(story.Notes, one => one.Contains(note, StringComparison.Ordinal));
    }

    private UserWatch StartInstance(Action<HoldfastOptions>? configure = null) => TestService.Watch(_storage, _meters, configure);

    private WebServer ServerOf(string framework, string address = "10.0.0.1") =>
        new(Recording.Simulated.Single(one => one.Name == framework), _storage, _random, address);

    /// <summary>All users send each request in turn.</summary>
    private async Task RequestAsync(WebServer server, params string[] actions)
    {
        foreach (var action in actions)
        {
            for (var user = 0; user < _cookies.Length; user++)
            {
                server.Serve(_watch, action, ref _cookies[user]);
            }

            await PassAsync(10);
        }
    }

    private async Task PassAsync(int seconds)
    {
        for (; seconds > 0; seconds--)
        {
            _storage.NowMs += 1_000;
            await _watch.History.TryWriteQueuedAsync(default);
            await _watch.TickAsync(default);
        }
    }
}
