using Xunit;

namespace Holdfast.Simulation.Tests.Proxying.World;

internal static class Conversations
{
    /// <summary>Sends a command whose arguments have no spaces. Returns its reply in one line, such as "$1 a".</summary>
    public static async Task<string> SayAsync(this RedisSocket redis, string command) =>
        (await redis.AskAsync(command.Split(' '))).TrimEnd().Replace("\r\n", " ", StringComparison.Ordinal);

    /// <summary>Each step is "command -> the start of its reply".</summary>
    public static async Task ExpectAsync(this RedisSocket redis, params string[] steps)
    {
        foreach (var step in steps)
        {
            var command = step.Split(" -> ")[0];
            Assert.StartsWith(step, $"{command} -> {await redis.SayAsync(command)}", StringComparison.Ordinal);
        }
    }

    /// <summary>Finds out which instance a client's commands go to.</summary>
    public static async Task<SimulatedInstance> InstanceOfAsync(this ProxySite site, RedisSocket redis)
    {
        var before = site.Instances.ConvertAll(instance => instance.Reads);
        await redis.AskAsync("GET", "nothing");
        return site.Instances.Where((instance, index) => instance.Reads > before[index]).Single();
    }
}
