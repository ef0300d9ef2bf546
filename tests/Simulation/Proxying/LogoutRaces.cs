using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Users who log out while a page still saves their session. Some log in again at once. Each step takes a random proxy.</summary>
internal sealed class LogoutRaces(ProxySite site, IReadOnlyList<SimulatedProxy> proxies)
{
    /// <summary>Beyond 64 waiting commands, an instance blocks on a semaphore, which leaves the simulation's thread.</summary>
    private const int MaxUsers = 16;

    /// <summary>The instances cannot order two arrivals that are closer together.</summary>
    private static readonly TimeSpan s_precision = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<string, string> _expected = [];

    public async Task RunAsync(TimeSpan until)
    {
        List<Task> races = [];
        while (site.Now < until)
        {
            races.Add(RaceAsync($"{site.Random.Pick(["atomic", "session"])}-race:{races.Count}"));
            await site.PassAsync(site.Random.Exponential(TimeSpan.FromMilliseconds(200)));
            await site.UntilAsync(() => races.Count(race => !race.IsCompleted) < MaxUsers);
        }

        await Task.WhenAll(races);
    }

    /// <summary>Call this when all faults have ended, and all that they have held up has arrived.</summary>
    public async Task CheckAtEndAsync()
    {
        Assert.Equal(2, _expected.Values.Distinct().Count());
        foreach (var (key, value) in _expected)
        {
            Assert.Equal((key, value), (key, await SayAsync($"GET {key}")));
        }
    }

    private async Task RaceAsync(string key)
    {
        await SayAsync($"SET {key} in");
        var saving = SayAsync($"SET {key} late EX 3600");
        await site.PassAsync(s_precision + site.Random.Exponential(s_precision));
        var logsInAgain = site.Random.Pick([true, false]);

        // After an error, the command may take effect or not.
        if (await SayAsync($"DEL {key}") is [':', ..] && (!logsInAgain || await SayAsync($"SET {key} new") == "+OK"))
        {
            _expected[key] = logsInAgain ? "$3 new" : "$-1";
        }

        await saving;
    }

    private async Task<string> SayAsync(string command)
    {
        await using var redis = site.Random.Pick(proxies).Connect();
        return await redis.SayAsync(command);
    }
}
