using System.Collections.Concurrent;
using System.Diagnostics;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Tests.Access;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>What every row of the table gets without asking for it.</summary>
public sealed class CommandTableTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task No_command_reaches_a_key_outside_the_prefixes_of_its_caller()
    {
        using Callers callers = new(("wiki", "read,write,delete", ["wiki:"]));
        await using var server = await RedisCommandTests.StartAsync(callers.ApplyTo(RedisCommandTests.Options()));

        foreach (var command in CommandTable.All.Where(command => command.Keys != Keys.None))
        {
            await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!); // some refusals close it
            await client.AskAsync("AUTH", "wiki-token");
            Assert.NotEqual(Operation.None, command.Operation);
            var arguments = command.Name == "MEMORY" ? ["USAGE", "1"] : Enumerable.Repeat("1", Math.Abs(command.Arity) - 1);
            var reply = await client.AskAsync([command.Name, .. arguments]);
            Assert.Equal((command.Name, "-NOPERM"), (command.Name, reply.Split(' ')[0]));
        }
    }

    [Fact]
    public async Task Commands_are_counted_by_name_and_result()
    {
        var options = RedisCommandTests.Options();
        options.Redis.StorageWait = TimeSpan.Zero;
        await using var server = await RedisCommandTests.StartAsync(options);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await client.AskAsync("get", "k");
        await client.AskAsync("GET", "k");
        await client.AskAsync("GET");
        await client.AskAsync("MADEUP");
        server.Store.Intercept = _ => new(Storage.WriteResult.Unavailable("away"));
        await client.AskAsync("SET", "k", "v");

        var metrics = (await server.AdminAsync("/metrics")).Text;

        Assert.Contains("holdfast_redis_commands_total{command=\"GET\",result=\"ok\"} 2", metrics);
        Assert.Contains("holdfast_redis_commands_total{command=\"GET\",result=\"refused\"} 1", metrics);
        Assert.Contains("holdfast_redis_commands_total{command=\"SET\",result=\"failed\"} 1", metrics);
        Assert.Contains("holdfast_redis_commands_total{command=\"_OTHER\",result=\"refused\"} 1", metrics);
        Assert.DoesNotContain("MADEUP", metrics);
    }

    [Fact]
    public async Task A_command_has_a_span_with_its_name_and_without_its_arguments()
    {
        ConcurrentQueue<Activity> spans = [];
        using ActivityListener listener = new()
        {
            ShouldListenTo = source => source.Name == "Holdfast",
            Sample = (ref options) =>
                options.Name == "PSETEX" ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        server.Store.Intercept = _ => new(Storage.WriteResult.OutOfSpace("full"));

        await client.AskAsync("psetex", "MARKER", "5000", "MARKER");

        var span = spans.First(span => span.DisplayName == "PSETEX" && span.Status == ActivityStatusCode.Error);
        Assert.Equal(ActivityKind.Server, span.Kind);
        Assert.Equal(["redis", "PSETEX", "OutOfSpace"], span.Tags.Select(tag => tag.Value));
    }
}
