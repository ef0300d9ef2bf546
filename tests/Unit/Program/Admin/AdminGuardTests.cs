using Holdfast.Tests.Http;
using Xunit;

namespace Holdfast.Tests.Admin;

public sealed class AdminGuardTests
{
    [Fact]
    public async Task The_admin_port_changes_nothing()
    {
        await using var server = await TestServer.StartAsync();

        using HttpClient client = new();
        using StringContent request = new("""{"depooled": "row B moves"}""");
        using var answer = await client.PostAsync(new Uri(server.AdminAddress, "/admin/pool"), request);

        Assert.Equal(403, (int)answer.StatusCode);
    }

    [Theory]
    [InlineData("Origin", "http://127.0.0.1:8089", 403)]
    [InlineData("Origin", "null", 403)]
    [InlineData("Host", "evil.example", 403)]
    [InlineData("Host", "evil.example:8089", 403)]
    [InlineData("Host", "192.0.2.1", 403)]
    [InlineData("Host", "localhost.evil.example", 403)]
    [InlineData("Host", "localhost:1", 200)]
    [InlineData("Host", "127.0.0.2", 200)]
    [InlineData("Host", "[::1]:8089", 200)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_web_page_cannot_read_the_admin_port_and_an_operator_can(string header, string value, int status)
    {
        await using var server = await TestServer.StartAsync();

        using HttpClient client = new();
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(server.AdminAddress, "/admin/events"));
        Assert.True(request.Headers.TryAddWithoutValidation(header, value));
        using var answer = await client.SendAsync(request);

        Assert.Equal(status, (int)answer.StatusCode);
    }
}
