using System.Collections.Concurrent;
using System.Text;
using Holdfast.Storage;
using Holdfast.Testing.Users;
using Holdfast.Tests.Redis;
using Holdfast.Users;
using Xunit;
using static Holdfast.Testing.Users.UserCalls;

namespace Holdfast.Tests.Users;

/// <summary>What the index costs, what it shows to a thief, and when it admits that it is incomplete.</summary>
public sealed class UserIndexTests
{
    [Fact]
    public async Task A_session_enters_in_the_commit_of_its_login_and_later_pages_cost_the_index_nothing()
    {
        ConcurrentQueue<int> changesOfIndex = [];
        StoreRecorder store = new()
        {
            BeforeCommit = changes =>
            {
                changesOfIndex.Enqueue(changes.Count(change => change.Key.Equals(RecordKeyOf("17"))));
                return Task.FromResult(WriteResult.Ok);
            },
        };
        await using var site = await UserSite.StartAsync(recorder: store);
        await site.Client.UntilCompleteAsync();
        changesOfIndex.Clear();
        var key = await site.Client.LogInAsync("17", "a");
        var reads = 0;
        store.BeforeSingleRead = read => Task.FromResult(read.Equals(RecordKeyOf("17")) ? Interlocked.Increment(ref reads) : 0);
        store.TakeCalls();

        for (var page = 1; page <= 3; page++)
        {
            site.Pass(600);
            await site.AskAsync("GET", key);
            await site.AskAsync("SET", key, SessionOf("17", page), "EX", "3600");
        }

        Assert.Equal([1, 0, 0, 0], changesOfIndex);
        Assert.Equal((0, 6), (reads, store.TakeCalls().Count));
    }

    [Fact]
    public async Task A_session_that_is_only_renewed_stays_in_the_index_for_months()
    {
        await using var site = await UserSite.StartAsync();
        var key = await site.Client.LogInAsync("17", "a", seconds: 86_400);

        for (var day = 0; day < 60; day++)
        {
            site.Time.AdjustTime(site.Time.GetUtcNow().AddHours(23));
            Assert.Equal(":1\r\n", await site.AskAsync("EXPIRE", key, "86400"));
            await site.Client.ExpectAsync("17", key);
        }
    }

    [Fact]
    public async Task An_older_session_enters_at_its_next_use_and_each_answer_admits_the_gap_until_all_have_expired()
    {
        await using var site = await UserSite.StartAsync(options => options.UserIndex.IsIndexed = false);
        var used = await site.Client.LogInAsync("17", "used");
        await site.Client.LogInAsync("17", "idle", seconds: 600);
        Assert.Matches("^-ERR .*sessions.user_index", await site.AskAsync("SESSIONS", "LIST", "17"));
        await site.RestartAsync();
        await UntilStatusAsync(site, "Incomplete until");
        await site.Client.LogInAsync("18", "new");
        await site.Client.ExpectAsync("17");

        await site.AskAsync("GET", used);

        await Eventually.TrueAsync(async () => await site.Client.ListAsync("17") is [_], "the used session");
        Assert.True(await site.Client.ListAsync("17") is [{ Started: null, Complete: false }]);
        Assert.Contains("may be incomplete", $"{await site.OperateAsync("why", new { user = "17" })}", StringComparison.Ordinal);
        Assert.Equal(":0\r\n", await site.AskAsync("SESSIONS", "COMPLETE", "17"));
        site.Pass(3601);
        Assert.Equal(":1\r\n", await site.AskAsync("SESSIONS", "COMPLETE", "17"));
    }

    [Fact]
    public async Task The_status_names_the_setting_if_no_session_has_a_user()
    {
        const string Session = """{"cookie":{"originalMaxAge":null},"account":{"id":17}}""";
        await using var site = await UserSite.StartAsync();
        var key = KeyOf("a");
        await site.AskAsync("SET", key, Session, "EX", "3600");
        await site.AskAsync("GET", key);
        await UntilStatusAsync(site, "set sessions.user_attribute");
        Assert.Matches("^-ERR .*sessions.user_attribute", await site.AskAsync("SESSIONS", "END", "17", "CURRENT", key));
        Assert.Equal(":0\r\n", await site.AskAsync("SESSIONS", "COMPLETE", "17"));

        await site.RestartAsync(options => options.UserIndex.Attributes = ["account.id"]);
        await UntilStatusAsync(site, "Incomplete until");
        await site.AskAsync("GET", key);

        await Eventually.TrueAsync(async () => await site.AskAsync("SESSIONS", "LIST", "17") is ['*', '1', ..], "the session");
        Assert.DoesNotContain("user_attribute", await site.Server.ReadStatusAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task In_the_place_of_Kask_the_index_is_off_unless_the_operator_asks_for_it()
    {
        await using var site = await UserSite.StartAsync(options => options.Service.ReplacesKask = true);
        await site.Client.LogInAsync("17", "a");
        Assert.Matches("^-ERR .*is off", await site.AskAsync("SESSIONS", "LIST", "17"));

        await site.RestartAsync(options => (options.Service.ReplacesKask, options.UserIndex.IsIndexed) = (true, true));

        await site.Client.ExpectAsync("17", await site.Client.LogInAsync("17", "b"));
    }

    [Fact]
    public async Task With_another_attribute_each_session_enters_again()
    {
        await using var site = await UserSite.StartAsync(options => options.UserIndex.Attributes = ["uid"]);
        await site.Client.UntilCompleteAsync();
        var key = KeyOf("a");
        await site.AskAsync("SET", key, """{"cookie":{"originalMaxAge":null},"uid":9,"account":{"_id":5}}""", "EX", "7200");

        await site.RestartAsync(options => options.UserIndex.Attributes = ["account"]);

        Assert.Equal(":0\r\n", await site.AskAsync("SESSIONS", "COMPLETE", "5"));
        await UntilStatusAsync(site, "Incomplete until");
        site.Pass(3700);
        Assert.Equal(":0\r\n", await site.AskAsync("SESSIONS", "COMPLETE", "5"));
        await site.AskAsync("GET", key);
        await Eventually.TrueAsync(async () => await site.Client.ListAsync("5") is [_], "the session");
        await site.Client.ExpectAsync("9");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task An_account_that_a_thousand_devices_share_logs_nobody_out_and_gets_no_false_answer()
    {
        await using var site = await UserSite.StartAsync();
        await site.Client.UntilCompleteAsync();
        List<string> keys = [];
        for (var device = 0; device < UserRecord.MaxRows + 5; device++)
        {
            keys.Add(await site.Client.LogInAsync("kiosk", $"{device}"));
        }

        Assert.Equal($":{keys.Count}\r\n", await site.AskAsync(["EXISTS", .. keys]));
        Assert.Equal(UserRecord.MaxRows, (await site.Client.ListAsync("kiosk")).Count(device => !device.Complete));
        Assert.StartsWith(
            "-ERR 1000 sessions were ended, but",
            await site.AskAsync("SESSIONS", "END", "kiosk"),
            StringComparison.Ordinal
        );
        await site.OperateAsync(
            "end",
            new
            {
                user = "kiosk",
                ends = true,
                erases = true,
            }
        );
        Assert.Equal(":0\r\n", await site.AskAsync("SESSIONS", "COMPLETE", "kiosk"));
        Assert.Equal(":5\r\n", await site.AskAsync(["EXISTS", .. keys]));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_monitor_that_logs_in_and_out_all_day_does_not_fill_its_record()
    {
        await using var site = await UserSite.StartAsync();
        await site.Client.UntilCompleteAsync();
        for (var visit = 0; visit < 2 * UserRecord.MaxRows; visit++)
        {
            await site.AskAsync("DEL", await site.Client.LogInAsync("monitor", $"{visit}"));
            site.Time.AdjustTime(site.Time.GetUtcNow().AddSeconds(10));
        }

        await site.Client.LogInAsync("monitor", "last");

        Assert.True(await site.Client.ListAsync("monitor") is [{ Complete: true }]);
    }

    [Fact]
    public async Task A_full_disk_stops_no_logout_everywhere()
    {
        await using var site = await UserSite.StartAsync();
        var key = await site.Client.LogInAsync("17", "a");
        await site.RestartAsync(options => options.Storage.Embedded.MinFreeBytes = long.MaxValue / 2);

        Assert.Equal(":1\r\n", await site.AskAsync("SESSIONS", "END", "17"));

        await site.RestartAsync();
        await site.Client.LogInAsync("17", "a");
        Assert.False(await site.Client.HasAsync(key));
    }

    [Fact]
    public async Task Neither_the_disk_nor_the_log_nor_a_metric_shows_an_id_or_a_label()
    {
        await using var site = await UserSite.StartAsync();
        var key = await site.Client.LogInAsync("ada@example.org", "a");
        await site.AskAsync("SESSIONS", "LABEL", key, "Laptop of Ada");
        await site.AskAsync("SESSIONS", "LIST", "ada@example.org", "PREFIX", "wrong:");
        await site.OperateAsync("end", new { user = "ada@example.org", ends = true });
        var shown = await site.Server.AdminAsync("/metrics") + await site.Server.ReadStatusAsync() + site.Server.Log;

        await site.RestartAsync(meanwhile: () =>
            shown += string.Concat(
                Directory
                    .GetFiles(site.Data, "*", SearchOption.AllDirectories)
                    .Select(file => File.ReadAllText(file, Encoding.Latin1).TrimEnd('\0'))
            )
        );

        Assert.Contains("sess:", shown, StringComparison.Ordinal);
        Assert.All([key[5..], "ada@example", "Laptop of"], secret =>
            Assert.DoesNotContain(secret, shown, StringComparison.Ordinal)
        );
    }

    private static SessionKey RecordKeyOf(string user) => UserRecord.KeyOf(new Application(0, "sess:", "").OwnerOf(user));

    private static Task UntilStatusAsync(UserSite site, string text) =>
        Eventually.TrueAsync(
            async () =>
            {
                site.Pass(1);
                return (await site.Server.ReadStatusAsync()).Contains(text, StringComparison.Ordinal);
            },
            text
        );
}
