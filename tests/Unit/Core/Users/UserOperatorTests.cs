using System.Net;
using Holdfast.Testing.Users;
using Holdfast.Tests.Access;
using Xunit;
using static Holdfast.Testing.Users.UserCalls;

namespace Holdfast.Tests.Users;

/// <summary>What support and the operator learn of a user, and can do.</summary>
public sealed class UserOperatorTests
{
    [Fact]
    public async Task The_story_of_a_user_says_how_each_session_of_the_last_week_has_ended()
    {
        await using var site = await UserSite.StartAsync(options => options.UserIndex.MaxPerUser = 1);
        Func<string, Task>[] ends =
        [
            key => site.AskAsync("DEL", key),
            key => site.AskAsync("SET", key, Guest),
            key => site.AskAsync("SET", key, SessionOf("18")),
            _ => site.AskAsync("SESSIONS", "END", "17"),
            _ => site.OperateAsync("end", new { user = "17", ends = true }),
            key => site.OperateAsync("end", new { key, ends = true }),
            _ => Task.Run(() => site.Pass(3601)),
            _ => Task.CompletedTask,
        ];
        foreach (var (device, end) in ends.Index())
        {
            var key = await site.Client.LogInAsync("17", $"{device}");
            site.Pass(60);
            await end(key);
            site.Pass(60);
        }

        var last = await site.Client.LogInAsync("17", "last");
        site.Pass(60);
        await site.AskAsync("DEL", last);
        await site.Client.LogInAsync("17", "regenerated", seconds: 30 * 86_400);

        string?[] causes = [null, "login", "limit", "expiry", "operator", "operator", "application", "login", "logout", "logout"];
        await site.ExpectEndsAsync("17", causes);
        site.Time.AdjustTime(site.Time.GetUtcNow().AddDays(6));
        await site.RestartAsync();
        await site.ExpectEndsAsync("17", causes);
        site.Time.AdjustTime(site.Time.GetUtcNow().AddDays(2));
        await site.ExpectEndsAsync("17", [null]);
    }

    [Fact]
    public async Task An_ambiguous_question_is_refused_with_the_choices()
    {
        await using var site = await UserSite.StartAsync();
        var key = await site.Client.LogInAsync("17", "a");
        await site.AskAsync("SELECT", "2");
        await site.Client.LogInAsync("17", "a");

        var refusal = await site.OperateAsync("end", new { user = "17", ends = true });
        var ended = await site.OperateAsync(
            "end",
            new
            {
                user = "17",
                database = 0,
                ends = true,
            }
        );

        Assert.Matches("--database.*in database 0; .*in database 2", (string?)refusal["detail"]);
        Assert.Equal(1, (int?)ended["matched"]);
        Assert.True(await site.Client.HasAsync(key));
    }

    [Fact]
    public async Task All_sessions_from_before_a_time_end_finally_and_other_keys_stay()
    {
        await using var site = await UserSite.StartAsync();
        var (old, guest) = (await site.Client.LogInAsync("17", "old"), KeyOf("guest"));
        await site.AskAsync("MSET", guest, Guest, "counter", "1");
        site.Pass(60);
        var before = site.Time.GetUtcNow();
        site.Pass(60);
        await site.AskAsync("SET", old, SessionOf("17", page: 1), "EX", "3600");
        var young = await site.Client.LogInAsync("17", "young");

        Assert.Equal(2, (int?)(await site.OperateAsync("end", new { before }))["matched"]);
        Assert.Equal(":2\r\n", await site.AskAsync("EXISTS", old, guest));
        Assert.Equal(2, (int?)(await site.OperateAsync("end", new { before, ends = true }))["matched"]);

        await site.Client.LogInAsync("17", "old"); // a slow page
        Assert.Equal(
            (":0\r\n", ":2\r\n"),
            (await site.AskAsync("EXISTS", old, guest), await site.AskAsync("EXISTS", young, "counter"))
        );
        await site.ExpectEndsAsync("17", null, "operator");

        site.Pass(60);
        await site.OperateAsync("end-all", new { database = 0 });
        var story = $"{await site.OperateAsync("why", new { user = "17" })}";
        Assert.Matches("(?s)end-all.*together with all older sessions", story);
    }

    [Theory]
    [InlineData("sess:", "GET old|DEL old|SET new")] // Express
    [InlineData("sess:", "GET old|SET new|DEL old")] // Django
    [InlineData("PHPREDIS_SESSION:", "GET old|SET old|GET new|SET new")]
    public async Task A_session_from_before_a_time_does_not_escape_through_a_new_id(string prefix, string page)
    {
        await using var site = await UserSite.StartAsync(options => options.UserIndex.Attributes = ["user"]);
        var value = prefix == "sess:" ? SessionOf("17") : "user|i:17;";
        await site.AskAsync("SET", KeyFor("old"), value, "EX", "3600");
        site.Pass(300);
        var before = site.Time.GetUtcNow();
        site.Pass(300);
        foreach (var words in page.Split('|').Select(command => command.Split(' ')))
        {
            await site.AskAsync([
                words[0],
                KeyFor(words[1]),
                .. words[0] == "SET" ? [value, "EX", "3600"] : Array.Empty<string>(),
            ]);
        }

        await site.ExpectEndsAsync("17", null, prefix == "sess:" ? "login" : null);
        await site.OperateAsync("end", new { before, ends = true });

        Assert.Equal(":0\r\n", await site.AskAsync("EXISTS", KeyFor("old"), KeyFor("new")));

        string KeyFor(string name) => $"{prefix}{name}8sl2mq9xp4vb7nr1ty6wz0cf5hg3a";
    }

    [Fact]
    public async Task Erasing_a_user_leaves_no_session_and_no_history()
    {
        await using var site = await UserSite.StartAsync();
        var (key, foreign) = (await site.Client.LogInAsync("17", "a"), await site.Client.LogInAsync("18", "b"));
        await site.AskAsync("DEL", await site.Client.LogInAsync("17", "c"));
        await site.ExpectEndsAsync("17", null, "logout");

        Assert.Equal(
            1,
            (int?)
                (
                    await site.OperateAsync(
                        "end",
                        new
                        {
                            user = "17",
                            ends = true,
                            erases = true,
                        }
                    )
                )["matched"]
        );

        await site.Client.LogInAsync("17", "a"); // a slow page
        await site.ExpectEndsAsync("17");
        Assert.Equal((false, true), (await site.Client.HasAsync(key), await site.Client.HasAsync(foreign)));
    }

    [Theory]
    [InlineData(null, HttpStatusCode.Forbidden)]
    [InlineData("site-token", HttpStatusCode.Forbidden)]
    [InlineData("wrong", HttpStatusCode.Forbidden)]
    [InlineData("blog-token", HttpStatusCode.BadRequest)]
    [InlineData("support-token", HttpStatusCode.OK)]
    public async Task The_status_page_needs_a_token_with_the_right_for_users_and_logs_each_use(
        string? token,
        HttpStatusCode status
    )
    {
        using Callers callers = new(("site", "read,write,delete", []), ("support", "users", []), ("blog", "users", ["blog:"]));
        await using var site = await UserSite.StartAsync(options => callers.ApplyTo(options));
        await site.AskAsync("AUTH", "site", "site-token");
        var key = await site.Client.LogInAsync("ada@example.org", "a");
        using HttpClient page = new() { BaseAddress = site.Server.Server.AdminAddress };
        page.DefaultRequestHeaders.Authorization = token is null ? null : new("Bearer", token);

        foreach (var action in (string[])["why", "end"])
        {
            using var response = await page.PostAsJsonAsync(
                $"/admin/users/{action}",
                new { user = "ada@example.org" },
                TestContext.Current.CancellationToken
            );
            Assert.Equal(status, response.StatusCode);
        }

        Assert.Equal(status != HttpStatusCode.OK, await site.Client.HasAsync(key));
        Assert.Equal(
            status != HttpStatusCode.Forbidden,
            site.Server.Log.Contains("ends the sessions of a user", StringComparison.Ordinal)
        );
        Assert.DoesNotContain("ada@", site.Server.Log, StringComparison.Ordinal);
    }
}
