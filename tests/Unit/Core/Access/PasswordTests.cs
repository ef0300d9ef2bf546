using System.Text;
using Holdfast.Configuration;
using Holdfast.Tests.Configuration;
using Holdfast.Tests.Redis;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Access;

/// <summary><c>redis.password</c>, on both listeners.</summary>
public sealed class PasswordTests
{
    private const string Secret = "open-sesame";
    private const string Ok = "+OK\r\n";
    private const string Wrong = "-WRONGPASS invalid username-password pair or user is disabled.\r\n";

    [Theory]
    [InlineData($"AUTH {Secret}")]
    [InlineData($"AUTH anybody {Secret}")]
    [InlineData($"HELLO 2 AUTH default {Secret}")]
    public async Task The_password_gives_all_rights_under_any_name(string login)
    {
        await using var server = await StartAsync();
        await using var client = await server.ConnectAsync();
        Assert.StartsWith("-NOAUTH", await client.AskAsync("GET", "k"), StringComparison.Ordinal);

        Assert.NotEqual('-', (await client.AskAsync(login.Split(' ')))[0]);

        Assert.Equal(["+OK", ":1", "+OK"], await client.PipelineAsync("MSET k v l w", "DEL l", "SELECT 0"));
        Assert.Equal("*1\r\n$1\r\nk\r\n", await client.AskAsync("KEYS", "*"));
        Assert.Equal(["+OK", "+RESET"], await client.PipelineAsync("FLUSHALL", "RESET"));
        Assert.StartsWith("-NOAUTH", await client.AskAsync("GET", "k"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_closes_HTTP_where_it_is_the_token()
    {
        var password = new string('p', 1024);
        await using var server = await EmbeddedServer.StartAsync(options => options.Redis.Password = password);

        Assert.Equal(401, (await server.SendAsync("GET", "k")).Status);
        Assert.Equal(401, (await server.SendAsync("GET", "k", null, "Authorization: Bearer guess")).Status);
        Assert.Equal(201, (await server.SendAsync("POST", "k", [1], $"Authorization: Bearer {password}")).Status);
        Assert.DoesNotContain(password, server.Log + await server.ReadStatusAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Beside_an_access_file_each_token_keeps_its_rights()
    {
        using Callers callers = new(("wiki", "read", []));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options).Redis.Password = Secret);
        await using var client = await server.ConnectAsync();

        Assert.Equal(["+OK", "+OK", "+OK"], await client.PipelineAsync($"AUTH {Secret}", "SET k v", "AUTH wiki-token"));
        Assert.StartsWith("-NOPERM", await client.AskAsync("SET", "k", "w"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_guess_waits_while_the_site_logs_in_from_the_same_address()
    {
        FakeTimeProvider time = new();
        await using var server = await StartAsync(time);
        await using var site = await server.ConnectAsync();
        await using var guesser = await server.ConnectAsync();
        Assert.Equal(Ok, await site.AskAsync("AUTH", Secret));

        Task[] guesses = [guesser.AskAsync("AUTH", "guess"), server.SendAsync("GET", "k", null, "Authorization: Bearer guess")];

        Assert.Equal(Ok, await site.AskAsync("AUTH", Secret));
        Assert.Equal(404, (await server.SendAsync("GET", "k", null, $"Authorization: Bearer {Secret}")).Status);
        await Eventually.TrueAsync(
            () => server.Log.Contains("no valid token, password", StringComparison.Ordinal),
            "the refusal"
        );
        Assert.DoesNotContain(guesses, guess => guess.IsCompleted);
        await Eventually.TrueAsync(
            () =>
            {
                time.Advance(TimeSpan.FromMilliseconds(50));
                return guesses.All(guess => guess.IsCompleted);
            },
            "the answers"
        );
    }

    [Fact]
    public async Task A_reload_changes_the_password_and_open_connections_stay_logged_in()
    {
        await using var server = await StartAsync();
        await using var open = await server.ConnectAsync();
        Assert.Equal(Ok, await open.AskAsync("AUTH", Secret));

        Reload(server, "redis.password: rotated");

        await using var next = await server.ConnectAsync();
        Assert.Equal(Ok, await open.AskAsync("SET", "k", "v"));
        Assert.Equal(Wrong, await next.AskAsync("AUTH", Secret));
        Assert.Equal(Ok, await next.AskAsync("AUTH", "rotated"));
    }

    [Theory]
    [InlineData("", "restart Holdfast to remove the password")]
    [InlineData("redis.password: rotated\nlisten_port: many", "the configuration has errors")]
    [InlineData("redis.password_file: /dev/null", "expected a password")]
    public async Task A_reload_with_a_mistake_keeps_the_password_and_says_so(string yaml, string reason)
    {
        await using var server = await StartAsync();

        Reload(server, yaml);

        await using var client = await server.ConnectAsync();
        Assert.StartsWith("-NOAUTH", await client.AskAsync("PING"), StringComparison.Ordinal);
        Assert.Equal(Ok, await client.AskAsync("AUTH", Secret));
        await Eventually.TrueAsync(() => server.Log.Contains(reason, StringComparison.Ordinal), reason);
        Assert.DoesNotMatch($"{Secret}|rotated", server.Log);
    }

    [Fact]
    public async Task A_reload_that_finds_a_first_password_asks_for_a_restart()
    {
        await using var server = await EmbeddedServer.StartAsync();

        Reload(server, $"redis.password: {Secret}");

        await Eventually.TrueAsync(() => server.Log.Contains("restart Holdfast to add", StringComparison.Ordinal), "the line");
    }

    [Fact]
    public void The_shown_configuration_has_no_password_and_cannot_set_one()
    {
        var shown = string.Join('\n', Reading.Load($"redis.password: {Secret}").Show().Select(line => line.Setting));

        Assert.DoesNotContain(Secret, shown, StringComparison.Ordinal);
        Assert.Contains("redis.password: expected a password", Assert.Single(Reading.Problems(shown)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("redis.password:", "no client needs a password")]
    [InlineData("redis.password_file: ''", "no client needs a password")]
    [InlineData("{redis.password: x, redis.listen_port: 1, proxy.to: [a]}", "set it at the instances")]
    public void A_password_that_protects_nothing_is_a_warning(string yaml, string warning) =>
        Assert.Contains(warning, Assert.Single(Reading.Load(yaml).Warnings), StringComparison.Ordinal);

    [Fact]
    public void A_password_for_HTTP_alone_is_no_mistake() => Assert.Empty(Reading.Load("redis:\n  password: x").Warnings);

    private static Task<EmbeddedServer> StartAsync(TimeProvider? time = null) =>
        EmbeddedServer.StartAsync(options => options.Redis.Password = Secret, time);

    private static void Reload(EmbeddedServer server, string yaml)
    {
        server.Configuration = Reading.Load(Encoding.UTF8.GetBytes(yaml));
        server.Server.Reload();
    }
}
