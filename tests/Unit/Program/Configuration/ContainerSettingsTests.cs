using System.Text;
using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class ContainerSettingsTests
{
    [Fact]
    public void A_container_opens_both_doors_and_keeps_the_admin_port_on_loopback()
    {
        var options = Load("").Options;

        Assert.Equal(("::", 8080), (options.Service.ListenAddress, options.Service.ListenPort));
        Assert.Equal(("::", 6379), (options.Redis.ListenAddress, options.Redis.ListenPort));
        Assert.Equal("127.0.0.1", options.Admin.ListenAddress);
        Assert.Equal("/data", options.Storage.Embedded.Path);
    }

    [Fact]
    public async Task A_container_serves_IPv4_and_IPv6()
    {
        using System.Net.Sockets.Socket probe = new(System.Net.Sockets.SocketType.Dgram, System.Net.Sockets.ProtocolType.Udp);
        Assert.SkipWhen(
            Record.Exception(() => probe.Bind(new System.Net.IPEndPoint(System.Net.IPAddress.IPv6Loopback, 0))) is not null,
            "this machine has no ::1"
        );
        var container = Load("").Options;
        await using var server = await Redis.EmbeddedServer.StartAsync(options =>
            options.Redis.ListenAddress = container.Redis.ListenAddress
        );

        foreach (var host in new[] { "127.0.0.1", "[::1]" })
        {
            await using var client = await RedisSocket.ConnectAsync(
                new Uri($"redis://{host}:{server.Server.RedisAddress!.Port}")
            );
            Assert.Equal("$-1\r\n", await client.AskAsync("GET", "k"));
        }
    }

    [Fact]
    public void A_file_and_variables_override_the_defaults_of_a_container()
    {
        var options = Load("storage.embedded.path: /mine", ("HOLDFAST__REDIS__LISTEN_PORT", "7000")).Options;

        Assert.Equal(("/mine", 7000), (options.Storage.Embedded.Path, options.Redis.ListenPort));
    }

    [Theory]
    [InlineData("127.0.0.1", "127.0.0.1")]
    [InlineData("::", "::")]
    [InlineData("", "::")]
    public void The_Redis_door_follows_the_address_for_HTTP(string address, string expected) =>
        Assert.Equal(expected, Load("", ("HOLDFAST__LISTEN_ADDRESS", address)).Options.Redis.ListenAddress);

    [Theory]
    [InlineData("HOLDFAST__POSTGRES__URL", "postgres://holdfast@db/sessions", "Postgres")]
    [InlineData("HOLDFAST__CASSANDRA__HOSTS", "a,b", "Cassandra")]
    public void One_variable_chooses_the_engine_without_a_warning(string name, string value, string engine)
    {
        var configuration = Load("", (name, value));

        Assert.Equal(engine, configuration.Options.Storage.Engine.ToString());
        Assert.Empty(configuration.Warnings);
    }

    [Theory]
    [InlineData("HOLDFAST")]
    [InlineData("HOLDFAST_CASSANDRA")]
    [InlineData("HOLDFAST_LISTEN")]
    [InlineData("HOLDFAST__OLD")]
    public void The_variables_that_Kubernetes_sets_for_a_Service_change_nothing(string service)
    {
        var configuration = Load(
            "",
            ($"{service}_SERVICE_HOST", "192.0.2.7"),
            ($"{service}_SERVICE_PORT", "9042"),
            ($"{service}_SERVICE_PORT_CQL", "9042"),
            ($"{service}_PORT", "tcp://192.0.2.7:9042"),
            ($"{service}_PORT_9042_TCP", "tcp://192.0.2.7:9042"),
            ($"{service}_PORT_9042_TCP_PORT", "9042")
        );

        Assert.Empty(configuration.Warnings);
        Assert.Equal(Load("").Show(), configuration.Show());
    }

    [Fact]
    public void A_misspelt_variable_is_still_an_error_beside_a_Service() =>
        Assert.StartsWith(
            "HOLDFAST_CASSANDRA_PORT: there is no setting",
            Assert.Single(Reading.Problems("", ("HOLDFAST_SERVICE_HOST", "192.0.2.7"), ("HOLDFAST_CASSANDRA_PORT", "9043"))),
            StringComparison.Ordinal
        );

    private static LoadedConfiguration Load(string yaml, params (string Name, string Value)[] environment)
    {
        var configuration = ConfigurationLoader.Load(
            "f.yaml",
            () => new MemoryStream(Encoding.UTF8.GetBytes(yaml)),
            environment.ToDictionary(pair => pair.Name, pair => pair.Value, StringComparer.Ordinal),
            isContainer: true
        );
        Assert.Empty(configuration.Errors);
        return configuration;
    }
}
