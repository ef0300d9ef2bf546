using Holdfast.Configuration;
using Holdfast.Testing.Users;
using Xunit;

namespace Holdfast.Tests.Users;

/// <summary>Random histories on the embedded store, over months of a fake clock.</summary>
public sealed class UserHistoryTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task No_history_leaves_a_live_session_of_a_user_out_of_the_index(int limit)
    {
        var found = 0;
        foreach (
            var seed in Enumerable.Range((TestRun.Seed % 1_000_000 * 1000) + (limit * 100), TestRun.Count(usual: 2, whenLong: 40))
        )
        {
            await using var site = await UserSite.StartAsync(Configure);
            UserHistory history = new(seed, _ => site.Server.ConnectAsync())
            {
                Pass = time => site.Time.AdjustTime(site.Time.GetUtcNow() + time),
                Restart = () => site.RestartAsync(Configure),
            };

            found += await history.RunAsync(rounds: 120);
        }

        Assert.InRange(found, 50, int.MaxValue);

        void Configure(HoldfastOptions options) =>
            (options.UserIndex.Attributes, options.UserIndex.MaxPerUser) = (["user"], limit);
    }
}
