using Holdfast.Tests.Access;
using Holdfast.Tests.Redis;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Hosting;

/// <summary>A server takes renewed credentials without a signal.</summary>
public sealed class RenewedFilesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_emptied_password_file_is_a_warning_and_a_new_line_works_on_both_listeners()
    {
        var path = _folder.Write("password", "MARKER-old\n");
        await using var server = await EmbeddedServer.StartAsync(
            options => options.Redis.Password = (options.Secrets["redis.password"] = new(path)).Last,
            _time
        );

        _folder.Write("password", "");
        await UntilStatusAsync(server, "The change of redis.password_file is not in use");
        await using var client = await server.ConnectAsync();
        Assert.Equal("+OK", await client.TellAsync("AUTH MARKER-old"));
        _folder.Write("password", "MARKER-old\nMARKER-new\n");
        await UntilStatusAsync(server, "password line 2");
        await UntilStatusAsync(server, "is not in use", isShown: false);

        Assert.Equal(404, (await server.SendAsync("GET", "k", null, "Authorization: Bearer MARKER-new")).Status);
        Assert.Equal("+OK", await client.TellAsync("AUTH MARKER-new"));
        var status = await server.ReadStatusAsync();
        Assert.Matches(@"(?s)line 1\W+connections\W+0.*line 2\W+connections\W+1", status);
        Assert.DoesNotMatch("MARKER|sha256", status + server.Log);
    }

    [Fact]
    public async Task A_removed_caller_loses_its_open_connection()
    {
        using Callers callers = new(("wiki", "read", []));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options), _time);
        await using var client = await server.ConnectAsync();
        Assert.Equal("+OK", await client.TellAsync("AUTH wiki-token"));
        _time.Advance(TimeSpan.FromSeconds(11)); // the time for a login

        callers.Write(("shop", "read", []));

        await UntilAsync(async () => await client.TellAsync("ECHO in") != "in");
        Assert.Equal("+OK", await client.TellAsync("AUTH shop-token"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task An_access_file_that_stays_empty_admits_nobody(bool isMissingFirst)
    {
        var path = _folder.Write("access", Holdfast.Access.AccessList.Format("wiki", "token"u8, "read", []) + "\n");
        await using var server = await EmbeddedServer.StartAsync(options => options.AccessFile = path, _time);
        if (isMissingFirst)
        {
            File.Delete(path);
            await UntilStatusAsync(server, "The change of access.file is not in use");
        }

        Assert.Equal(404, (await server.SendAsync("GET", "k", null, "Authorization: Bearer token")).Status);

        _folder.Write("access", "");

        await UntilStatusAsync(server, "lists no caller");
        Assert.Equal(401, (await server.SendAsync("GET", "k", null, "Authorization: Bearer token")).Status);
    }

    [Fact]
    public async Task A_certificate_is_taken_when_its_key_has_come_too()
    {
        var (certificate, key) = (_folder.Combine("cert.pem"), _folder.Combine("key.pem"));
        var first = TestCertificate.Write(certificate, key);
        await using var server = await EmbeddedServer.StartAsync(
            options => (options.Service.TlsCertificatePath, options.Service.TlsKeyPath) = (certificate, key),
            _time
        );

        var second = TestCertificate.Write(certificate, _folder.Combine("next.pem"));
        await UntilStatusAsync(server, "The change of tls is not in use");
        Assert.Equal(first, await TestCertificate.PresentedAsync(server.Server.RedisAddress!));
        File.Move(_folder.Combine("next.pem"), key, overwrite: true);

        await UntilStatusAsync(server, "is not in use", isShown: false);
        Assert.Equal(second, await TestCertificate.PresentedAsync(server.Server.RedisAddress!));
    }

    private Task UntilStatusAsync(EmbeddedServer server, string text, bool isShown = true) =>
        UntilAsync(async () => (await server.ReadStatusAsync()).Contains(text, StringComparison.Ordinal) == isShown);

    private Task UntilAsync(Func<Task<bool>> condition) =>
        Eventually.TrueAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromSeconds(1));
                return condition();
            },
            "the reload"
        );
}
