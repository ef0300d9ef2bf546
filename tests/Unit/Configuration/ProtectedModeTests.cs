using Xunit;

namespace Holdfast.Tests.Configuration;

/// <summary>A port for Redis clients on other machines needs a password.</summary>
public sealed class ProtectedModeTests
{
    [Fact]
    public async Task A_server_without_a_password_refuses_to_start_on_all_addresses()
    {
        using TemporaryFolder folder = new();

        var (exitCode, _, error) = await HoldfastProcess.RunAsync(folder.Path, ["serve", "--port", "0", "--redis", "0.0.0.0:0"]);

        Assert.Equal(78, exitCode);
        Assert.Matches("(?s)--redis: redis.listen_address: other machines.*redis.password_file", error);
        Assert.Empty(Directory.GetFileSystemEntries(folder.Path));
    }

    [Theory]
    [InlineData("redis: {listen_address: 192.0.2.1, listen_port: 6379}", true)]
    [InlineData("redis: {listen_address: [localhost, '::'], tls_port: 6379}, tls: {cert: c, key: k}", true)]
    [InlineData("redis: {listen_address: [localhost, 127.0.0.2], listen_port: 6379}", false)]
    [InlineData("redis: {listen_address: 0.0.0.0, socket: /s}", false)]
    [InlineData("redis: {listen_address: 0.0.0.0, listen_port: 6379, password: p}", false)]
    [InlineData("redis: {listen_address: 0.0.0.0, listen_port: 6379}, access.file: a", false)]
    [InlineData("redis: {listen_address: 0.0.0.0, listen_port: 6379, protected_mode: false}", false)]
    public void Only_a_port_beyond_loopback_that_admits_everybody_is_refused(string yaml, bool isRefused) =>
        Assert.Equal(isRefused, Reading.Load($"{{{yaml}}}").ListenerError is not null);
}
