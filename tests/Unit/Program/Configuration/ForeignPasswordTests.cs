using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

/// <summary>The password variables of other images, in Holdfast's container.</summary>
public sealed class ForeignPasswordTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("REDIS_PASSWORD", "hunter2")]
    [InlineData("VALKEY_PASSWORD_FILE", "password")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_password_of_Bitnamis_image_is_in_force(string name, string value)
    {
        _folder.Write("password", "hunter2\n");
        await using var server = HoldfastProcess.Start(
            _folder.Path,
            ["serve", "--container", "--listen", "127.0.0.1", "--port", "0", "--redis", "0", "--data", "data"],
            (name, value),
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0")
        );
        await server.ServingAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Redis!);

        Assert.StartsWith("-NOAUTH", await client.AskAsync("SET", "k", "v"), StringComparison.Ordinal);
        Assert.Equal(["+OK", "+OK"], await client.PipelineAsync("AUTH hunter2", "SET k v"));
        Assert.DoesNotContain("hunter2", server.Output + server.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("REDIS_ARGS", "--requirepass hunter2", false)]
    [InlineData("REDIS_PASSWORD", "hunter2", true)]
    public void A_password_that_Holdfast_cannot_take_stops_the_start(string name, string value, bool isRedisServer)
    {
        var error = Assert.Single(Load(new() { [name] = value }, isRedisServer ? [] : null).Errors);

        Assert.Matches($"^{name}: .*set HOLDFAST__REDIS__PASSWORD to require it", error);
        Assert.DoesNotContain("hunter2", error, StringComparison.Ordinal);
    }

    [Fact]
    public void The_variable_neither_replaces_a_password_nor_adds_one_to_tokens()
    {
        var withFlag = Load(new() { ["REDIS_PASSWORD"] = "hunter2" }, ["--requirepass", "own"]);
        var withTokens = Load(new() { ["REDIS_PASSWORD"] = "hunter2", ["HOLDFAST__ACCESS__FILE"] = "access" }, null);

        Assert.Empty(withFlag.Errors.Concat(withTokens.Errors));
        Assert.Equal("own", withFlag.Options.Redis.Password);
        Assert.Null(withTokens.Options.Redis.Password);
    }

    private static LoadedConfiguration Load(Dictionary<string, string> variables, string[]? redisServer) =>
        ConfigurationLoader.Load(
            "built-in",
            ContainerDefaults.OpenBuiltIn,
            variables,
            isContainer: true,
            redis: redisServer is null ? null : new(new(redisServer), isContainer: true)
        );
}
