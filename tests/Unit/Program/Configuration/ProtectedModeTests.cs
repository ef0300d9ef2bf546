using Xunit;

namespace Holdfast.Tests.Configuration;

/// <summary>A port for Redis clients on other machines needs a password.</summary>
public sealed class ProtectedModeTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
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

    [Theory]
    [InlineData("listen_address: 0.0.0.0", "to: [store], tls: {cert: c, key: k}", true)]
    [InlineData("listen_address: 0.0.0.0", "to: ['127.0.0.1:6380']", true)]
    [InlineData("listen_address: 0.0.0.0", "to: [store]", false)]
    [InlineData("socket: /s", "to: [store], tls: {cert: c, key: k}", false)]
    [InlineData("listen_address: 0.0.0.0, protected_mode: false", "to: [store], tls: {cert: c, key: k}", false)]
    public void A_proxy_needs_a_password_if_it_reaches_what_its_clients_could_not(string redis, string proxy, bool isNeeded)
    {
        var loaded = Reading.Load($"redis: {{listen_port: 6379, {redis}}}\nproxy: {{{proxy}}}");

        Assert.Null(loaded.ListenerError);
        Assert.Equal(isNeeded, loaded.Options.Proxy.NeedsPassword);
    }
}
