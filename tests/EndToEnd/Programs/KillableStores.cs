using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>What tests do with every <see cref="IKillableStore"/>.</summary>
internal static class KillableStores
{
    public static async Task KillAndStartAsync(this IKillableStore store)
    {
        await store.KillAsync();
        await store.StartAsync();
    }

    /// <summary>Sends one command on a new connection, and returns the reply as it was on the wire.</summary>
    public static async Task<string> AskAsync(this IKillableStore store, int database, params string[] command)
    {
        await using RedisSocket client = await RedisSocket.ConnectAsync(store.Address);
        Assert.Equal("+OK\r\n", await client.AskAsync("SELECT", $"{database}"));
        return await client.AskAsync(command);
    }
}
