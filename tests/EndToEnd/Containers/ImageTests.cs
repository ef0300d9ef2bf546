using Xunit;

namespace Holdfast.Acceptance.Containers;

/// <summary>The program with the variables, the user, the volumes and the commands of ops/Containerfile.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ImageTests
{
    private const string Session = "http://holdfast:8080/sessions/v1/alice";

    private static string Address => ContainerHost.Addresses[0];

    [Theory]
    [InlineData(null)]
    [InlineData("54321:54321")]
    public async Task It_serves_both_doors_is_backed_up_and_stops_with_a_read_only_root(string? user)
    {
        using var host = await ContainerHost.StartAsync();
        var backups = await host.CreateVolumeAsync("/backups");
        ContainerSpec spec = new()
        {
            User = user,
            Mounts = [backups],
            Environment = new()
            {
                ["HOLDFAST__SHUTDOWN__DRAIN"] = "100ms",
                ["HOLDFAST_SERVICE_HOST"] = "192.0.2.7",
                ["HOLDFAST_PORT"] = "tcp://192.0.2.7:8080",
                ["HOLDFAST_CASSANDRA_SERVICE_HOST"] = "192.0.2.8",
                ["HOLDFAST_CASSANDRA_PORT"] = "tcp://192.0.2.8:9042",
            },
        };
        var container = await host.RunAsync(spec, Address);
        await container.ServingAsync();

        Assert.Contains("Read-only", (await container.ExecAsync("touch", "/tmp/a")).Printed, StringComparison.Ordinal);
        Assert.Equal((user ?? "1654:1654").Split(':')[0], (await container.ExecAsync("id", "-u")).Success());
        Assert.Equal(["8080", "6379"], ContainerImage.Ports);
        Assert.Equal("201", await container.ServedAsync(Session, "--data", "hello"));
        Assert.Equal("200 hello", await container.ServedAsync("http://host.docker.internal:8080/sessions/v1/alice"));
        Assert.Equal("hello", await container.RedisAsync("GET", "alice"));
        Assert.StartsWith(
            "403",
            await container.RequestAsync(Session, "-H", "Origin: http://example.org"),
            StringComparison.Ordinal
        );
        Assert.Equal("000", await container.RequestAsync("http://holdfast:8089/healthz"));

        Assert.Equal("alive", (await container.ExecAsync(ContainerImage.HealthCheck)).Success());
        Assert.StartsWith("HEALTHY", (await container.ExecAsync("holdfast", "status")).Success(), StringComparison.Ordinal);
        (await container.ExecAsync("holdfast", "backup", "/backups/monday")).Success();
        await container.StopAsync();
        Assert.Equal(1, (await container.ExecAsync(ContainerImage.HealthCheck)).ExitCode);

        var restored = spec with { Mounts = [backups, await host.CreateVolumeAsync("/data")] };
        string[] restore = [.. ContainerImage.Entrypoint, "restore", "/backups/monday", "--data", "/data"];
        (await Ended.OfAsync(host.StartInside(restored, restore))).Success();
        var next = await host.RunAsync(restored, Address);
        await next.ServingAsync();
        Assert.Equal("200 hello", await next.ServedAsync(Session));
    }

    [Fact]
    public async Task A_volume_that_the_released_command_has_filled_is_served()
    {
        using var host = await ContainerHost.StartAsync();
        ContainerSpec spec = new()
        {
            Mounts = [new(await host.CreateFolderAsync("1654:1654", "755"), "/data", IsWritable: true)],
        };
        var released = await host.RunAsync(
            spec with
            {
                Arguments = ["serve", "--listen", "0.0.0.0", "--data", "/data"],
            },
            Address
        );
        await released.ServingAsync();
        Assert.Equal("201", await released.ServedAsync(Session, "--data", "hello"));
        Assert.Contains("Connection refused", await released.RedisAsync("PING"), StringComparison.Ordinal);
        await released.StopAsync();

        var current = await host.RunAsync(spec, Address);
        await current.ServingAsync();
        Assert.Equal("200 hello", await current.ServedAsync(Session));
    }

    [Fact]
    public async Task The_image_overrides_nothing_in_a_configuration_file()
    {
        using var host = await ContainerHost.StartAsync();
        string folder = await host.CreateFolderAsync("1654:1654", "755");
        await File.WriteAllTextAsync(
            Path.Combine(folder, "own.yaml"),
            $"listen_address: {Address}\nlisten_port: 8081\nstorage.embedded.path: /own/store\n",
            TestContext.Current.CancellationToken
        );
        ContainerSpec spec = new()
        {
            Arguments = ["serve", "--config", "/own/own.yaml"],
            Mounts = [new(folder, "/own", IsWritable: true)],
        };
        var container = await host.RunAsync(spec, Address);
        await container.ServingAsync();

        Assert.Equal("201", await container.ServedAsync("http://holdfast:8081/sessions/v1/alice", "--data", "hello"));
        Assert.True(File.Exists(Path.Combine(folder, "store", "FORMAT")));
        Assert.Contains("Connection refused", await container.RedisAsync("PING"), StringComparison.Ordinal);
        (await container.ExecAsync(ContainerImage.HealthCheck)).Success();
    }

    [Theory]
    [InlineData("HOLDFAST__POSTGRES__URL", "postgres://holdfast@postgres/sessions", "PostgreSQL")]
    [InlineData("HOLDFAST__CASSANDRA__HOSTS", "127.0.1.1", "Cassandra")]
    public async Task One_variable_chooses_an_engine_and_its_absent_storage_fails_no_health_check(
        string name,
        string value,
        string engine
    )
    {
        using var host = await ContainerHost.StartAsync();
        var container = await host.RunAsync(new() { Environment = new() { [name] = value } }, Address);
        await container.ServingAsync();

        Assert.Matches($"\n  data .*{engine}", container.Log);
        Assert.DoesNotContain("has no effect", container.Log, StringComparison.Ordinal);
        Assert.StartsWith("503", await container.RequestAsync("http://holdfast:8080/readyz"), StringComparison.Ordinal);
        (await container.ExecAsync(ContainerImage.HealthCheck)).Success();
    }
}
