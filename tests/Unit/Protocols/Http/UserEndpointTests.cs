using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Testing.Users;
using Holdfast.Tests.Access;
using Holdfast.Tests.Users;
using Xunit;
using static Holdfast.Testing.Users.UserCalls;

namespace Holdfast.Tests.Http;

/// <summary>What HTTP clients can do with the sessions of a user.</summary>
public sealed class UserEndpointTests
{
    private const string Ada = "/users/ada%2Fb%20c/sessions";

    [Fact]
    public async Task A_client_labels_lists_and_ends_the_sessions_of_a_user()
    {
        await using var site = await UserSite.StartAsync();
        await site.Client.UntilCompleteAsync();
        string[] keys = [KeyOf("a"), KeyOf("b"), KeyOf("c")];
        foreach (var key in keys)
        {
            await site.Server.SendAsync("POST", key, Encoding.UTF8.GetBytes(SessionOf("ada/b c")));
        }

        Assert.Equal(204, (await SendAsync(site, "PUT", $"/users/label?current={keys[0]}", "Téléphone")).Status);
        Assert.Equal(404, (await SendAsync(site, "PUT", $"/users/label?current={KeyOf("missing")}", "x")).Status);
        Assert.Equal(400, (await SendAsync(site, "PUT", $"/users/label?current={keys[0]}", new string('x', 5000))).Status);

        var sessions = JsonNode.Parse((await SendAsync(site, "GET", $"{Ada}?current={keys[0]}")).Text)!["sessions"]!.AsArray();
        Assert.Equal(keys.Select(key => HandleOf(key)), sessions.Select(session => (string?)session!["handle"]));
        Assert.Equal(
            (true, "Téléphone", site.Now),
            ((bool)sessions[0]!["current"]!, (string?)sessions[0]!["label"], (long)sessions[0]!["started"]!)
        );
        foreach (var query in (string[])[$"?handle={HandleOf(keys[1])}", $"?except={keys[0]}", ""])
        {
            Assert.Equal("""{"complete":true,"ended":1}""", (await SendAsync(site, "DELETE", Ada + query)).Text);
        }

        Assert.Equal(":0\r\n", await site.AskAsync(["EXISTS", .. keys]));
    }

    [Theory]
    [InlineData("DELETE", "?exept=key")]
    [InlineData("DELETE", "?except=")]
    [InlineData("DELETE", "?handle=")]
    [InlineData("DELETE", "?handle=a&handle=b")]
    [InlineData("DELETE", "?prefix=other:")]
    [InlineData("POST", "")]
    public async Task A_mistake_ends_nothing(string method, string query)
    {
        await using var site = await UserSite.StartAsync();
        var key = await site.Client.LogInAsync("ada/b c", "a");

        var response = await SendAsync(site, method, Ada + query);

        Assert.Equal((400, true), (response.Status, await site.Client.HasAsync(key)));
        Assert.DoesNotContain("ada", response.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nobody", 401, 401)]
    [InlineData("reader", 200, 403)]
    [InlineData("site", 200, 200)]
    public async Task A_client_has_the_rights_that_it_has_on_the_sessions(string caller, int ofList, int ofEnd)
    {
        using Callers callers = new(("site", "read,write,delete", []), ("reader", "read", []));
        await using var site = await UserSite.StartAsync(options => callers.ApplyTo(options));
        await site.AskAsync("AUTH", "site", "site-token");
        var key = await site.Client.LogInAsync("ada/b c", "a");
        var token = $"Authorization: Bearer {caller}-token";

        Assert.Equal(ofList, (await SendAsync(site, "GET", Ada, null, token)).Status);
        Assert.Equal(ofEnd, (await SendAsync(site, "DELETE", Ada, null, token)).Status);

        Assert.Equal(ofEnd != 200, await site.Client.HasAsync(key));
    }

    private static Task<RawResponse> SendAsync(
        UserSite site,
        string method,
        string target,
        string? body = null,
        params string[] headers
    ) =>
        RawClient.SendOnceAsync(
            site.Server.Server.Address,
            method,
            target,
            body is null ? null : Encoding.UTF8.GetBytes(body),
            headers
        );
}
