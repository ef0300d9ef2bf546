using StackExchange.Redis;
using Xunit;

public sealed class SessionTests(HoldfastFixture holdfast) : IClassFixture<HoldfastFixture>
{
    [Fact]
    public async Task A_Redis_client_reads_its_session()
    {
        await using var connection = await ConnectionMultiplexer.ConnectAsync(holdfast.Redis);
        IDatabase sessions = connection.GetDatabase();

        await sessions.StringSetAsync("ada", "logged in", TimeSpan.FromHours(1));

        Assert.Equal("logged in", await sessions.StringGetAsync("ada"));
    }

    [Fact]
    public async Task An_HTTP_client_reads_its_session()
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        using HttpClient http = new() { BaseAddress = holdfast.Sessions };

        using HttpResponseMessage stored = await http.PostAsync("grace", new StringContent("logged in"), cancellation);

        Assert.Equal("logged in", await http.GetStringAsync("grace", cancellation));
    }
}
