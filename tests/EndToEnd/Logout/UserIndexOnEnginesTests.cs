using Holdfast.Acceptance.GameDay;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Programs;
using Holdfast.Testing.Users;
using Xunit;

namespace Holdfast.Acceptance.Logout;

/// <summary>The index of users in the real program.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class UserIndexOnEnginesTests
{
    /// <summary>One client uses the proxy, and the other two use an instance each.</summary>
    [Theory]
    [InlineData(Site.Embedded)]
    [InlineData(Site.Postgres)]
    [InlineData(Site.Cassandra)]
    public async Task No_history_with_kills_leaves_a_live_session_of_a_user_out_of_the_index(string storage)
    {
        await using var store = Site.CreateStore(storage, "sessions.user_attribute: user");
        await store.StartAsync();
        await store.AfterLoginsAsync();
        Uri[] addresses = [store.Redis, store.Instances[0].Process.Redis!, store.Instances[^1].Process.Redis!];
        var (found, kills) = (0, 0);

        foreach (var seed in Enumerable.Range(TestRun.Seed % 1_000_000 * 100, TestRun.Count(usual: 1, whenLong: 5)))
        {
            UserHistory history = new(seed, client => RedisSocket.ConnectAsync(addresses[client]))
            {
                IsAtomic = storage != Site.Cassandra,
                Restart = async () =>
                {
                    var instance = store.Instances[kills++ % store.Instances.Length];
                    await instance.KillAsync();
                    await instance.StartAsync();
                    await store.AfterLoginsAsync();
                },
            };
            found += await history.RunAsync(rounds: 120);
        }

        Assert.InRange(found, 20, int.MaxValue);
    }

    [Theory]
    [InlineData(Site.Postgres)]
    [InlineData(Site.Cassandra)]
    public async Task Logins_of_one_user_through_two_instances_at_once_all_enter_the_index(string storage)
    {
        await using var store = Site.CreateStore(storage, settings: "");
        await store.StartAsync();
        await store.AfterLoginsAsync();
        await using var first = await RedisSocket.ConnectAsync(store.Instances[0].Process.Redis!);
        await using var second = await RedisSocket.ConnectAsync(store.Instances[1].Process.Redis!);

        for (var user = 1; user <= TestRun.Count(usual: 20, whenLong: 200); user++)
        {
            await Task.WhenAll(first.LogInAsync($"{user}", $"laptop {user}"), second.LogInAsync($"{user}", $"phone {user}"));
            Assert.Equal((user, 2), (user, (await first.ListAsync($"{user}")).Count));
        }
    }

    [Fact]
    public async Task An_operator_finds_ends_and_erases_a_user_without_listing()
    {
        await using var store = KillableHoldfast.OnEmbeddedStore();
        await store.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(store.Address);
        await client.UntilCompleteAsync();
        var (laptop, foreign) = (await client.LogInAsync("17", "laptop"), await client.LogInAsync("18", "other"));
        await client.AskAsync("SESSIONS", "LABEL", laptop, "Firefox\u001b[2J");

        await ExpectAsync(
            0,
            @"^LIVE  The user has 1 live session.*\n[0-9a-f]{16} \(Firefox[^\u001b]*\): Started at",
            "why",
            "--user",
            "17"
        );
        await ExpectAsync(0, "(?i)found 1 session under the prefix 'sess:' in database 0", "end", "--user", "17");
        await ExpectAsync(0, "(?i)ended 1 session", "end", "--user", "17", "--yes");
        await ExpectAsync(0, "(?s)^DELETED .*Ended at .* by an operator", "why", "--user", "17");
        await ExpectAsync(0, "Earlier backups still have", "erase", "--user", "17", "--yes");
        await ExpectAsync(0, "^UNKNOWN", "why", "--user", "17");
        await ExpectAsync(1, "a time with its zone", "end", "--before", "2027-01-08T14:30", "--yes");
        Assert.Equal((false, true), (await client.HasAsync(laptop), await client.HasAsync(foreign)));
        await ExpectAsync(0, "(?i)ended 2 sessions", "end", "--before", "now", "--yes");
        Assert.False(await client.HasAsync(foreign));

        async Task ExpectAsync(int exitCode, string pattern, params string[] arguments)
        {
            var (code, output) = await store.Process.RunAsync(["sessions", .. arguments]);
            Assert.Matches(pattern, output);
            Assert.True(code == exitCode, output);
        }
    }
}
