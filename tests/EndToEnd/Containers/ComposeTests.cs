using Xunit;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Acceptance.Containers;

/// <summary>compose.yaml, as <c>docker-compose config</c> renders it.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ComposeTests
{
    private const string Password = "a:p@ss/word";
    private const string Session = "http://holdfast:8080/sessions/v1/alice";

    [Fact]
    public async Task Without_a_password_it_says_where_to_put_one()
    {
        var config = await ConfigAsync("");

        Assert.NotEqual(0, config.ExitCode);
        Assert.Contains("into the file .env", config.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_port_is_published_on_loopback_only()
    {
        var ports = (await ServicesAsync()).Children.Values.SelectMany(service => service.Items("ports")).ToList();

        // Version 1 of Compose prints a port as text, and later ones as a map.
        Assert.NotEmpty(ports);
        Assert.All(ports, port =>
            Assert.Equal("127.0.0.1", port is YamlScalarNode ? $"{port}".Split(':')[0] : port.Text("host_ip"))
        );
    }

    [Fact]
    public async Task Two_instances_share_sessions_and_stay_healthy_without_their_database()
    {
        var services = await ServicesAsync();
        using var host = await ContainerHost.StartAsync();
        var database = services.Map("postgres.environment");
        await using var postgres = await HostedPostgres.StartAsync(
            host,
            database["POSTGRES_USER"],
            database["POSTGRES_PASSWORD"],
            database["POSTGRES_DB"]
        );
        string[] check = [.. services.Items("postgres.healthcheck.test").Select(word => $"{word}")];
        await host.SucceedAsync(HostedPostgres.Command(check[1], check[2..]));

        var first = await StartAsync(host, services["holdfast-1"], ContainerHost.Addresses[0]);
        var second = await StartAsync(host, services["holdfast-2"], ContainerHost.Addresses[1]);
        Assert.Equal("201", await first.ServedAsync(Session, "--data", "hello"));
        Assert.Equal("200 hello", await second.ServedAsync(Session));
        Assert.Equal("PONG", await second.RedisAsync("PING"));
        Assert.StartsWith("200", await first.RequestAsync("http://holdfast-1:8089/admin/status"), StringComparison.Ordinal);
        Assert.StartsWith("200", await second.RequestAsync("http://127.0.0.1:8089/admin/status"), StringComparison.Ordinal);

        await first.StopAsync();
        Assert.Equal("204", await second.ServedAsync(Session, "-X", "DELETE"));

        await postgres.StopAsync();
        await Eventually.TrueAsync(
            async () =>
                (await second.ExecAsync("holdfast", "status")).Success().StartsWith("UNAVAILABLE", StringComparison.Ordinal),
            "a status without the database"
        );
        (await second.ExecAsync(ContainerImage.HealthCheck)).Success();
        Assert.StartsWith("200", await second.RequestAsync("http://holdfast-2:8089/readyz"), StringComparison.Ordinal);
    }

    internal static async Task<Container> StartAsync(ContainerHost host, YamlNode service, string address)
    {
        Assert.Equal("true", service.Text("read_only"));
        Assert.Equal("ops/Containerfile", service.Text("build.dockerfile"));
        Assert.All(["command", "entrypoint", "user", "volumes", "healthcheck"], key => Assert.Null(service.Find(key)));
        ContainerSpec spec = new() { Environment = service.Map("environment"), HostName = service.Text("hostname") };
        var container = await host.RunAsync(spec.Beside(address), address);
        await container.ServingAsync();
        return container;
    }

    internal static async Task<YamlMappingNode> ServicesAsync() =>
        (YamlMappingNode)Nodes.Parse((await ConfigAsync(Password)).Success())[0]["services"];

    /// <summary>The variable has priority over a file .env in the working copy.</summary>
    private static async Task<Ended> ConfigAsync(string password)
    {
        await ForeignProgram.RequireAsync("docker-compose", "--version");
        using var compose = ForeignProgram.Start(
            RepositoryRoot.Path,
            "docker-compose",
            ["config"],
            ("POSTGRES_PASSWORD", password)
        );
        return await Ended.OfAsync(compose);
    }
}
