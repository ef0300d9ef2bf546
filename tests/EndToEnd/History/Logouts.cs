using System.Collections.Concurrent;
using Xunit;

namespace Holdfast.Acceptance.History;

/// <summary>A page saves a session, and its user logs out on another connection. The session stays deleted, unless the user logs in again.</summary>
/// <param name="hasProxy">With proxies, the logout does not wait for a write that hangs.</param>
internal sealed class Logouts(Uri[] addresses, bool hasProxy) : IWorkload
{
    private readonly ConcurrentDictionary<string, string> _expected = [];

    public async Task StepAsync(HistoryClient client)
    {
        var key = $"logout{Request.Now()}";
        await client.ConnectAsync();
        var saving = client.TryAsync($"SET {key} late");
        await (hasProxy ? UntilArrivedAsync(saving) : saving);

        // A delete whose reply is lost may take effect later.
        await using HistoryClient user = new(addresses, new Random(client.Random.Next()), hasProxy);
        var isLoggedOut = await user.TryAsync($"DEL {key}") is not null;
        var logsInAgain = user.Random.Next(2) == 0;
        if (logsInAgain)
        {
            await (saving.IsCompleted ? client : user).AskAsync($"SET {key} new");
        }

        if (await saving is not null && isLoggedOut)
        {
            _expected[key] = logsInAgain ? "$3\r\nnew" : "$-1";
        }
    }

    public async Task CheckAsync(HistoryClient client)
    {
        Assert.Equal(2, _expected.Values.Distinct().Count());
        foreach (var (key, value) in _expected)
        {
            Assert.Equal((key, value), (key, (await client.AskAsync($"GET {key}"))[0]));
        }
    }

    /// <summary>Returns when the write has its reply, or the proxies have run for a while since it was sent. They answer QUIT themselves.</summary>
    private async Task UntilArrivedAsync(Task saving)
    {
        for (
            var round = 0;
            round < 4 && await Task.WhenAny(saving, Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System)) != saving;
            round++
        )
        {
            foreach (var address in addresses)
            {
                await using var proxy = await RedisSocket.ConnectAsync(address);
                await proxy.AskAsync("QUIT");
            }
        }
    }
}
