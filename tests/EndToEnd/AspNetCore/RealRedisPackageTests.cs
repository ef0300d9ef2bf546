using System.Text.RegularExpressions;
using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>The scripts mean the same on Redis, which also shows what the package stores and sends.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class RealRedisPackageTests() : PackageContract(new KillableRedis())
{
    [Fact]
    public async Task A_page_that_changes_nothing_sends_one_read()
    {
        var cookie = await Site.LogInAsync("ada");
        await Store.AskAsync(0, "CONFIG", "RESETSTAT");

        Assert.Equal("ada", await Site.WhoAsync(cookie));

        var commands = Regex.Matches(
            await Store.AskAsync(0, "INFO", "commandstats"),
            @"(?<=cmdstat_)(h(?!ello)|ev|ex|pex)\w*:calls=\d+"
        );
        Assert.Equal("hget:calls=1", Assert.Single(commands).Value);
    }

    [Fact]
    public async Task The_index_cleans_itself_and_reveals_neither_a_user_nor_a_cookie()
    {
        var expired = await Site.LogInAsync("Lovelace");
        Site.Time.Advance(2 * UntilRenewal);
        Assert.Equal("nobody", await Site.WhoAsync(expired));
        await Site.LogInAsync("Lovelace");

        var key = (await Store.AskAsync(0, "KEYS", $"holdfast:logins:{new string('?', 40)}")).Split("\r\n")[2];
        var stored = await Store.AskAsync(0, "HGETALL", key);

        Assert.StartsWith("*4\r\n", stored, StringComparison.Ordinal);
        Assert.Matches(@"^:120\d{4}\r", await Store.AskAsync(0, "TTL", key));
        Assert.DoesNotContain("Lovelace", key + stored, StringComparison.Ordinal);
        Assert.Matches(
            "^(nobody ?)+$",
            await Site.WhoAsync([.. Regex.Split(stored, @"[\s:]+").Select(part => $".AspNetCore.Cookies={part}")])
        );
    }
}
