using Holdfast.Configuration;
using Holdfast.Move;
using Holdfast.Move.Old;
using Holdfast.Options;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;
using Holdfast.Tests.Access;
using Holdfast.Tests.Redis;
using Xunit;

namespace Holdfast.Tests.Move;

/// <summary>The small rules of a move.</summary>
public sealed class MoveRulesTests
{
    [Theory]
    [InlineData("redis://old", "redis://old:6379", null, null)]
    [InlineData("rediss://app:p%40ss:word@[::1]:7000/0", "rediss://[::1]:7000", "app", "p@ss:word")]
    [InlineData("redis://:secret@old:6380/", "redis://old:6380", null, "secret")]
    [InlineData("redis://secret@old", "redis://old:6379", null, "secret")]
    [InlineData("redis+sentinel://app:secret@one:7,two/main", "redis+sentinel://one:7,two:26379/main", "app", "secret")]
    [InlineData("rediss+sentinel://[::1]/main", "rediss+sentinel://[::1]:26379/main", null, null)]
    [InlineData("unix://:secret@/run/redis.sock", "unix:///run/redis.sock", null, "secret")]
    public void A_URL_is_shown_without_its_login(string text, string shown, string? user, string? password)
    {
        var url = RedisUrl.Parse(text);
        Assert.Equal((shown, user, password), (url.ToString(), url.User, url.Password));
    }

    [Theory]
    [InlineData("old:6379")]
    [InlineData("http://:secret@old:8080")]
    [InlineData("redis://:secret@old/2")]
    [InlineData("redis://:secret/x@old")]
    [InlineData("redis://old?password=secret")]
    [InlineData("redis://:secret@one,two")]
    [InlineData("redis+sentinel://:secret@one")]
    [InlineData("redis+sentinel://app:1/secret@one")]
    [InlineData("unix://secret.sock")]
    public void A_wrong_URL_is_refused_and_not_quoted(string text) =>
        Assert.DoesNotContain("secret", Assert.Throws<FormatException>(() => RedisUrl.Parse(text)).Message);

    [Fact]
    public void Its_own_listener_is_no_old_store()
    {
        HoldfastOptions options = new();
        (options.Redis.ListenPort, options.Move.From) = (6379, "redis://localhost");

        Assert.Contains("own Redis listener", Assert.Single(ConfigurationRules.Check(options, [])).Message);
    }

    [Fact]
    public void A_life_is_kept_across_unequal_clocks_and_an_end_does_not_jitter()
    {
        OldClock clock = new();
        clock.Observe(oldNowMs: 3_601_000, askedAtMs: 990, answeredAtMs: 1_010);
        var end = clock.ToNew(3_661_000);
        clock.Observe(oldNowMs: 3_602_000, askedAtMs: 1_999, answeredAtMs: 2_900);

        Assert.Equal((61_000, 61_000, 3_661_000), (end, clock.ToNew(3_661_000), clock.ToOld(end)));
        Assert.Equal((0, 0), (clock.ToNew(0), clock.ToOld(0)));
    }

    [Fact]
    public void A_snapshot_of_the_old_store_is_no_write_and_hides_no_later_one()
    {
        var now = DateTimeOffset.UnixEpoch;
        var afterSnapshot = new ForeignWrites(500).Observe(500, now).Observe(0, now);

        Assert.Equal((0, 3), (afterSnapshot.Writes, afterSnapshot.Observe(3, now).Writes));
    }

    [Fact]
    public void A_mark_has_the_name_under_which_the_entry_is_stored() =>
        Assert.Equal(EntrySeal.Of("id"u8, new byte[64]).Name.ToArray(), SealedEntry.NameOf(new("id"u8.ToArray())));

    [Theory]
    [InlineData("EXPORTKEYS")]
    [InlineData("EXPORTSEALED")]
    public async Task An_export_needs_the_rights_for_all_keys(string command)
    {
        using Callers callers = new(("wiki", "read,list", ["wiki:"]), ("reader", "read", ["*"]), ("mover", "read,list", ["*"]));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options));
        await using var client = await server.ConnectAsync();

        foreach (var (caller, start) in new[] { ("wiki", "-NOPERM"), ("reader", "-NOPERM"), ("mover", "*") })
        {
            await client.AskAsync("AUTH", $"{caller}-token");
            Assert.StartsWith(start, await client.AskAsync(command, "0"));
        }
    }

    [Fact]
    public async Task An_export_right_after_a_start_waits_for_the_state_of_the_move()
    {
        TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);
        StoreRecorder recorder = new()
        {
            BeforeSingleRead = key => key.Utf8.Span.IndexOf("move"u8) >= 0 ? released.Task : Task.CompletedTask,
        };
        await using var server = await EmbeddedServer.StartAsync(recorder: recorder);
        await using var client = await server.ConnectAsync();

        var reply = client.AskAsync("EXPORTSEALED", "0");
        await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, TestContext.Current.CancellationToken);
        released.SetResult();

        Assert.StartsWith("*", await reply);
    }

    [Fact]
    public void The_moving_store_takes_no_default_for_a_member_of_the_store_behind_it()
    {
        var members = typeof(MovingStore).GetInterfaceMap(typeof(IEntryStore));

        Assert.DoesNotContain(members.TargetMethods, method => method.DeclaringType == typeof(IEntryStore) && !method.IsPublic);
    }
}
