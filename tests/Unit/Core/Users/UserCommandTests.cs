using System.Text;
using Holdfast.Testing.Users;
using Holdfast.Tests.Access;
using Holdfast.Tests.Frameworks;
using Xunit;
using static Holdfast.Testing.Users.UserCalls;

namespace Holdfast.Tests.Users;

/// <summary>What an application gets from <c>SESSIONS</c>.</summary>
public sealed class UserCommandTests
{
    [Fact]
    public async Task Each_real_session_with_a_user_is_listed_and_ended_without_any_setting()
    {
        await using var site = await UserSite.StartAsync(options => options.Redis.DatabaseCount = 1000);
        foreach (var sample in Sample.All.Where(sample => sample.User is not null))
        {
            string[] save = [sample.IsHash ? "HSET" : "SET", sample.Key, .. sample.Parts.Select(Encoding.Latin1.GetString)];
            await site.AskAsync("SELECT", $"{sample.Line}");
            await site.AskAsync(save);
            await site.AskAsync(sample.IsHash ? ["HMGET", sample.Key, "data"] : ["GET", sample.Key]); // a slow page

            var listed = await site.Client.ListAsync(sample.User!, "CURRENT", sample.Key);
            var ended = await site.AskAsync("SESSIONS", "END", sample.User!, "CURRENT", sample.Key);
            await site.AskAsync(save);

            Assert.Equal(
                (sample.Line, true, ":1\r\n", false),
                (sample.Line, listed is [{ Current: true }], ended, await site.Client.HasAsync(sample.Key))
            );
        }
    }

    [Theory]
    [InlineData("anna", "anna")]
    [InlineData("17", "\0\0\0\u0011")]
    public async Task An_ISession_has_no_final_logout_but_stays_ended_for_a_minute(string user, string stored)
    {
        await using var site = await UserSite.StartAsync(options => options.UserIndex.Attributes = ["user"]);
        var data = $"\u0002\0\0\u0001{new string('i', 16)}\0\u0004user\0\0\0\u0004{stored}";
        string[] save = ["HMSET", "3b1f6c0e-52d7-4a39-9c84-e7a05d21f6b8", "absexp", "-1", "sldexp", "12000000000", "data", data];
        await site.AskAsync(save);

        Assert.Equal(":1\r\n", await site.AskAsync("SESSIONS", "END", user));

        await site.AskAsync(save);
        Assert.False(await site.Client.HasAsync(save[1]));
        site.Pass(61);
        await site.AskAsync(save);
        await site.Client.ExpectAsync(user, save[1]);
    }

    [Fact]
    public async Task A_list_has_the_times_and_the_label_of_each_live_session()
    {
        await using var site = await UserSite.StartAsync();
        await site.Client.UntilCompleteAsync();
        var start = site.Now;
        var laptop = await site.Client.LogInAsync("17", "laptop");
        await site.Client.LogInAsync("17", "brief", seconds: 5);
        await site.Client.LogInAsync("18", "other");
        site.Pass(10);
        var phone = KeyOf("phone");
        await site.AskAsync("SET", phone, SessionOf("17"));
        Assert.Equal(":1\r\n", await site.AskAsync("SESSIONS", "LABEL", laptop, "<b>Firefox</b>"));
        site.Pass(600);
        await site.AskAsync("EXPIRE", laptop, "3600");

        Assert.Equal(
            [
                new(HandleOf(laptop), Current: false, start, start + 610, start + 610 + 3600, "<b>Firefox</b>", Complete: true),
                new(HandleOf(phone), Current: true, start + 10, LastUsed: null, Expires: null, Label: null, Complete: true),
            ],
            await site.Client.ListAsync("17", "CURRENT", phone)
        );
        Assert.Empty(await site.Client.ListAsync("19"));
    }

    [Fact]
    public async Task One_handle_or_all_others_or_all_sessions_end_finally()
    {
        await using var site = await UserSite.StartAsync();
        var client = site.Client;
        string[] keys =
        [
            await client.LogInAsync("17", "a"),
            await client.LogInAsync("17", "b"),
            await client.LogInAsync("17", "c"),
        ];
        var foreign = await client.LogInAsync("18", "d");

        Assert.Equal(":0\r\n", await site.AskAsync("SESSIONS", "END", "17", "HANDLE", HandleOf(foreign)));
        Assert.Equal(":0\r\n", await site.AskAsync("SESSIONS", "END", "17", "HANDLE", ""));
        Assert.Equal(":1\r\n", await site.AskAsync("SESSIONS", "END", "17", "HANDLE", HandleOf(keys[0])));
        await client.ExpectAsync("17", keys[1], keys[2]);
        Assert.Equal(":1\r\n", await site.AskAsync("SESSIONS", "END", "17", "EXCEPT", keys[2]));
        await client.ExpectAsync("17", keys[2]);
        Assert.Equal(":1\r\n", await site.AskAsync("SESSIONS", "END", "17"));
        await site.RestartAsync();

        foreach (var key in keys)
        {
            await site.AskAsync("SET", key, SessionOf("17", page: 1), "EX", "3600");
            Assert.False(await site.Client.HasAsync(key));
        }

        await site.Client.ExpectAsync("18", foreign);
    }

    [Fact]
    public async Task A_session_follows_a_change_of_its_user_and_a_rename()
    {
        await using var site = await UserSite.StartAsync();
        var (old, renamed) = (await site.Client.LogInAsync("17", "a"), KeyOf("b"));
        await site.AskAsync("SESSIONS", "LABEL", old, "of 17");
        await site.Client.LogInAsync("18", "a");
        await site.Client.ExpectAsync("17");
        Assert.Null(Assert.Single(await site.Client.ListAsync("18")).Label);
        await site.AskAsync("SESSIONS", "LABEL", old, "of 18");
        var start = site.Now;
        site.Pass(60);

        await site.AskAsync("RENAME", old, renamed);

        var device = Assert.Single(await site.Client.ListAsync("18"));
        Assert.Equal((HandleOf(renamed), start, "of 18"), (device.Handle, device.Started, device.Label));
        Assert.Equal(":0\r\n", await site.AskAsync("SESSIONS", "END", "17"));
        Assert.True(await site.Client.HasAsync(renamed));
    }

    [Fact]
    public async Task The_same_id_in_another_database_or_under_another_prefix_is_another_person()
    {
        await using var site = await UserSite.StartAsync();
        var (shop, blog) = (await site.Client.LogInAsync("17", "a", "shop:"), await site.Client.LogInAsync("17", "b", "blog:"));
        await using var other = await site.Server.ConnectAsync();
        await other.AskAsync("SELECT", "1");
        await other.LogInAsync("17", "a", "shop:");

        Assert.Matches(
            "^-ERR .*several applications.*'shop:' in database 0; .*'blog:' in database 0\r\n",
            await site.AskAsync("SESSIONS", "END", "17")
        );
        Assert.Matches("^-ERR .*no such application.*'shop:'", await site.AskAsync("SESSIONS", "END", "17", "PREFIX", "shop"));
        Assert.Equal(":1\r\n", await site.AskAsync("SESSIONS", "END", "17", "CURRENT", KeyOf("not saved yet", "shop:")));

        Assert.Equal(
            (false, true, true),
            (await site.Client.HasAsync(shop), await site.Client.HasAsync(blog), await other.HasAsync(shop))
        );
        Assert.Single(await other.ListAsync("17"));
    }

    [Fact]
    public async Task The_same_id_under_another_guard_is_another_person()
    {
        await using var site = await UserSite.StartAsync();
        string[] keys = [.. "ab".Select(letter => $"laravel_cache:{letter}k3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hGaZq3Jd8s")];
        await site.AskAsync("SETEX", keys[0], "7200", LaravelSessionOf("web"));
        await site.AskAsync("SETEX", keys[1], "7200", LaravelSessionOf("web_admin"));

        Assert.Matches("^-ERR .*guard 'web' .*guard 'web_admin'", await site.AskAsync("SESSIONS", "END", "17"));
        Assert.Matches("^-ERR .*several", await site.AskAsync("SESSIONS", "END", "17", "EXCEPT", $"{keys[1][..^1]}X"));
        Assert.Equal(HandleOf(keys[0]), Assert.Single(await site.Client.ListAsync("17", "GUARD", "web")).Handle);
        Assert.Equal(HandleOf(keys[1]), Assert.Single(await site.Client.ListAsync("17", "CURRENT", keys[1])).Handle);
        Assert.Equal(":1\r\n", await site.AskAsync("SESSIONS", "END", "17", "GUARD", "web_admin"));
        Assert.Equal((true, false), (await site.Client.HasAsync(keys[0]), await site.Client.HasAsync(keys[1])));

        static string LaravelSessionOf(string guard)
        {
            var login = $"login_{guard}_59ba36addc2b2f9401580f014c7f58ea4e30989d";
            var array =
                $$$"""a:2:{s:6:"_flash";a:2:{s:3:"old";a:0:{}s:3:"new";a:0:{}}s:{{{login.Length}}}:"{{{login}}}";i:17;}""";
            return $"s:{array.Length}:\"{array}\";";
        }
    }

    [Fact]
    public async Task A_further_login_ends_the_least_recently_used_session()
    {
        await using var site = await UserSite.StartAsync(options => options.UserIndex.MaxPerUser = 2);
        var first = await site.Client.LogInAsync("17", "a");
        site.Pass(600);
        var second = await site.Client.LogInAsync("17", "b");
        var foreign = await site.Client.LogInAsync("18", "c");
        site.Pass(600);
        await site.AskAsync("EXPIRE", first, "3600");
        site.Pass(600);

        var third = await site.Client.LogInAsync("17", "d");
        await site.Client.LogInAsync("17", "b"); // a slow page

        await site.Client.ExpectAsync("17", first, third);
        Assert.Equal((false, true), (await site.Client.HasAsync(second), await site.Client.HasAsync(foreign)));
    }

    [Fact]
    public async Task Logins_at_the_same_moment_keep_the_limit()
    {
        await using var site = await UserSite.StartAsync(options => options.UserIndex.MaxPerUser = 3);

        var keys = await Task.WhenAll(
            Enumerable
                .Range(0, 20)
                .Select(async device =>
                {
                    await using var client = await site.Server.ConnectAsync();
                    return await client.LogInAsync("17", $"{device}");
                })
        );

        Assert.Equal(":3\r\n", await site.AskAsync(["EXISTS", .. keys]));
        Assert.Equal(3, (await site.Client.ListAsync("17")).Count);
    }

    [Theory]
    [InlineData("wrong number", "LIST")]
    [InlineData("empty", "END", "")]
    [InlineData("syntax", "END", "17", "EXCEPT")]
    [InlineData("syntax", "END", "17", "EXEPT", "key")]
    [InlineData("syntax", "END", "17", "HANDLE", "a", "HANDLE", "b")]
    [InlineData("syntax", "LIST", "17", "HANDLE", "a")]
    [InlineData("subcommand", "KILL", "17")]
    public async Task A_mistake_ends_nothing(string message, params string[] words)
    {
        await using var site = await UserSite.StartAsync();
        var key = await site.Client.LogInAsync("17", "a");

        Assert.Matches($"^-ERR .*{message}", await site.AskAsync(["SESSIONS", .. words]));

        await site.Client.ExpectAsync("17", key);
    }

    [Fact]
    public async Task Only_the_session_of_a_user_takes_a_label_and_only_a_short_one()
    {
        await using var site = await UserSite.StartAsync();
        var (key, guest) = (await site.Client.LogInAsync("17", "a"), KeyOf("b"));
        await site.AskAsync("SET", guest, Guest);

        Assert.Equal(":0\r\n", await site.AskAsync("SESSIONS", "LABEL", guest, "x"));
        Assert.Equal(":0\r\n", await site.AskAsync("SESSIONS", "LABEL", KeyOf("missing"), "x"));
        Assert.Equal(":1\r\n", await site.AskAsync("SESSIONS", "LABEL", key, new string('x', 256)));
        Assert.Matches("^-ERR .*at most 256 bytes", await site.AskAsync("SESSIONS", "LABEL", key, new string('y', 257)));
        Assert.Equal(new string('x', 256), Assert.Single(await site.Client.ListAsync("17")).Label);
        await site.AskAsync("SESSIONS", "LABEL", key, "");
        Assert.Null(Assert.Single(await site.Client.ListAsync("17")).Label);
    }

    [Fact]
    public async Task A_client_has_the_rights_that_it_has_on_the_sessions()
    {
        using Callers callers = new(
            ("all", "read,write,delete", []),
            ("reader", "read", []),
            ("blog", "read,write,delete", ["blog:"])
        );
        await using var site = await UserSite.StartAsync(options => callers.ApplyTo(options));
        Assert.StartsWith("-NOAUTH", await site.AskAsync("SESSIONS", "LIST", "17"), StringComparison.Ordinal);
        await site.AskAsync("AUTH", "all", "all-token");
        var (shop, blog) = (await site.Client.LogInAsync("17", "a", "shop:"), await site.Client.LogInAsync("17", "b", "blog:"));

        await site.AskAsync("AUTH", "reader", "reader-token");
        Assert.Single(await site.Client.ListAsync("17", "PREFIX", "shop:"));
        Assert.StartsWith("-NOPERM", await site.AskAsync("SESSIONS", "END", "17", "PREFIX", "shop:"), StringComparison.Ordinal);
        Assert.StartsWith("-NOPERM", await site.AskAsync("SESSIONS", "LABEL", shop, "x"), StringComparison.Ordinal);

        await site.AskAsync("AUTH", "blog", "blog-token");
        Assert.StartsWith("-NOPERM", await site.AskAsync("SESSIONS", "END", "17", "CURRENT", shop), StringComparison.Ordinal);
        Assert.Matches("^-ERR (?!.*shop)", await site.AskAsync("SESSIONS", "END", "17", "PREFIX", "shop:"));
        Assert.Equal(":1\r\n", await site.AskAsync("SESSIONS", "END", "17"));

        await site.AskAsync("AUTH", "all", "all-token");
        Assert.Equal((true, false), (await site.Client.HasAsync(shop), await site.Client.HasAsync(blog)));
    }
}
