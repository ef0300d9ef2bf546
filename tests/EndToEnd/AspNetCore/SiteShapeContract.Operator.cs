using System.Text.RegularExpressions;
using Holdfast.Acceptance.Move;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>This part: what an operator sees and does without code.</summary>
public abstract partial class SiteShapeContract
{
    [Theory]
    [InlineData("--user", "ada")]
    [InlineData("--starting-with", "holdfast:logins:")]
    public async Task The_operator_ends_all_logins_of_a_user_and_undoes_no_logout(string option, string value)
    {
        await _site.StartAsync(_ => { });
        var old = await Task.WhenAll("ada ada ada".Split(' ').Select(_site.LogInAsync));
        await StartAsync(_site);
        await _site.LogOutAsync(old[0]);
        var fresh = await _site.LogInAsync("ada");
        Assert.Equal("ada ada", await _site.WhoAsync(old[1], fresh));

        await RunAsync(0, "end", option, value, "--yes");

        Assert.Equal("ada", await _site.WhoAsync(await _site.LogInAsync("ada")));
        Assert.Equal("nobody nobody nobody nobody", await _site.WhoAsync([.. old, fresh]));
    }

    [Fact]
    public async Task The_operator_must_name_the_site_if_two_have_logins_of_an_id()
    {
        await StartAsync(_site, options => options.DataProtectionProvider = ProviderOf(_site, "own"));
        await StartAsync(_other, options => options.DataProtectionProvider = ProviderOf(_other, "own"));
        var (inShop, inBlog, another) = (
            await _site.LogInAsync("17"),
            await _other.LogInAsync("17"),
            await _site.LogInAsync("170")
        );

        Assert.Contains("'blog:Cookies' in database 0", await RunAsync(1, "end", "--user", "17", "--yes"));
        Assert.Contains("found 1 session", await RunAsync(0, "end", "--user", "17", "--site", "shop"));
        Assert.Equal("17", await _site.WhoAsync(inShop));
        Assert.Contains("ended 1 session", await RunAsync(0, "end", "--user", "17", "--site", "shop:Cookies", "--yes"));

        Assert.Equal(("nobody 170", "17"), (await _site.WhoAsync(inShop, another), await _other.WhoAsync(inBlog)));
    }

    [Fact]
    public async Task For_the_operator_applications_that_share_a_cookie_are_one_site()
    {
        await StartAsync(_site);
        await StartAsync(_other, options => options.DataProtectionProvider = ProviderOf(_site, "shop"));
        string?[] cookies = [await _site.LogInAsync("7"), await _other.LogInAsync("7")];
        Assert.Equal("7 7", await _site.WhoAsync(cookies));

        Assert.Contains("ended 2 sessions", await RunAsync(0, "end", "--user", "7", "--yes"));

        Assert.Equal("nobody nobody", await _site.WhoAsync(cookies));
    }

    [Fact]
    public async Task A_cookie_leads_to_its_login_and_the_status_counts_each_login_and_logout()
    {
        await StartAsync(_site);
        var cookies = await Task.WhenAll("ada ada ada ada".Split(' ').Select(_site.LogInAsync));
        Assert.StartsWith("LIVE", await RunAsync(0, "why", $"theme=dark; {cookies[0]}"));
        Assert.Contains("The user has 4 logins", await RunAsync(0, "why", "--user", "ada"));

        Assert.Equal("nobody", await _site.WhoAsync(Regex.Replace(cookies[0]!, @"(?<==hf\.)\w+", new string('0', 40))));

        await _site.LogOutAsync(cookies[0]);
        await RunAsync(0, "end", cookies[1]!, "--yes");

        Assert.Equal("nobody nobody ada ada", await _site.WhoAsync(cookies));
        Assert.Matches("^DELETED.* by .*127.0.0.1", await RunAsync(0, "why", cookies[0]!));
        Assert.Matches("^DELETED.* by an operator", await RunAsync(0, "why", cookies[1]!));

        await _site.Logins.EndAllAsync("ada");

        using HttpClient http = new();
        var metrics = await http.GetStringAsync(new Uri(_store.Instance.Admin, "metrics"));
        Assert.Matches(@"\nholdfast_logins_total\S* 4\n", metrics);
        Assert.Matches(@"\nholdfast_logouts_total\S* 4\n", metrics);
    }

    /// <summary>Returns all output on one line.</summary>
    private async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        var (code, output) = await _store.Instance.RunAsync(["sessions", .. arguments]);
        Assert.True(code == exitCode, output);
        return string.Join(' ', output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
    }
}
