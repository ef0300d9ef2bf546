using Holdfast.Acceptance.GameDay.Machines;
using Holdfast.Acceptance.GameDay.Stores;
using Xunit;
using static Holdfast.Acceptance.RealNodes.RunClock;

namespace Holdfast.Acceptance.GameDay;

/// <summary>Something that happens to a store while users load pages.</summary>
/// <param name="Name">Its name for <c>tests/game-day</c>.</param>
/// <param name="Title">The head of its row.</param>
/// <param name="CreateStore">Makes the servers, which every event has for itself.</param>
/// <param name="Happen">Breaks the store, and ends when it is whole again.</param>
internal sealed record Event(string Name, string Title, Func<IStore> CreateStore, Func<IStore, Task> Happen)
{
    /// <summary>The time until a killed server is started again. The shipped unit of systemd waits less.</summary>
    public const int RestartSeconds = 1;

    public const int AbsenceSeconds = 5;

    /// <summary>Longer than a user waits for a page.</summary>
    public const int FreezeSeconds = 35;

    public static IReadOnlyList<Event> All { get; } =
    [
        Of("restart", "orderly restart", () => new SingleInstance(holdsPorts: true), RestartAsync),
        Of("crash", "`kill -9`", () => new SingleInstance(holdsPorts: true), CrashAsync),
        Of("restart-bare", "orderly restart, without systemd", () => new SingleInstance(holdsPorts: false), RestartAsync),
        Of("crash-bare", "`kill -9`, without systemd", () => new SingleInstance(holdsPorts: false), CrashAsync),
        PostgresRestart(seconds: 15),
        PostgresFailover(seconds: 15),
        Of("one-stops", "one of two instances stops", () => new BalancedPair(), pair => AbsentAsync(pair, pair.First.StopAsync)),
        Of("one-dies", "one of two instances dies", () => new BalancedPair(), pair => AbsentAsync(pair, pair.First.KillAsync)),
        Of("one-freezes", $"one of two instances freezes for {FreezeSeconds} s", () => new BalancedPair(), FreezeAsync),
        LostStorage(seconds: 25),
        .. ProxyEvents.All,
        .. MachineEvents.All,
        Of("redis-restart", "Redis: orderly restart", () => new RedisServer(), RestartAsync),
        Of("redis-crash", "Redis: `kill -9`", () => new RedisServer(), CrashAsync),
    ];

    /// <summary>Whether it must log nobody out and fail no page in the frameworks that wait for their store.</summary>
    public bool MustGoUnnoticed { get; init; }

    /// <summary>From this time after its beginning, no request may fail; null for no such promise.</summary>
    public TimeSpan? MustBeOverAfter { get; init; }

    /// <summary>Whether it must log nobody out, in any framework.</summary>
    public bool MustKeepUsers { get; init; }

    /// <summary>The event may log out only the users of these frameworks. Null sets no limit.</summary>
    public string[]? MayLoseUsersOf { get; init; }

    /// <summary>True for a peer that promises neither its sessions nor its logouts.</summary>
    public bool MayLoseWrites { get; init; }

    public TimeSpan PageTimeout { get; init; } = Users.Pages.Timeout;

    /// <summary>Lengthens the users' pauses, where the servers of several machines share the processors.</summary>
    public int PauseFactor { get; init; } = 1;

    /// <summary>Whether further users keep logging in and out while it happens.</summary>
    public bool HasLogoutsThroughout { get; init; }

    /// <summary>Null without a proxy.</summary>
    public ProxyPromise? BehindProxy { get; init; }

    public static Event Named(string name) => Assert.Single(All, one => one.Name == name);

    public static Event PostgresRestart(int seconds) =>
        Of(
            "postgres-restart",
            $"PostgreSQL restarts in {seconds} s",
            () => new BalancedPair(),
            async pair =>
            {
                await Task.WhenAll(pair.Primary.StopAsync(), WaitAsync(seconds));
                await pair.Primary.StartAsync();
                await pair.WaitForReturnAsync();
            }
        ) with
        {
            MustGoUnnoticed = true,
        };

    public static Event LostStorage(int seconds) =>
        Of(
            "lost-storage",
            $"one of two instances loses its storage for {seconds} s",
            () => new BalancedPair(hasRoute: true),
            async pair =>
            {
                pair.Route!.Cut();
                await WaitAsync(seconds);
                pair.Route.Heal();
                await pair.WaitForReturnAsync();
            }
        ) with
        {
            MustBeOverAfter = TimeSpan.FromSeconds(10),
        };

    private static Event PostgresFailover(int seconds) =>
        Of(
            "postgres-failover",
            $"PostgreSQL fails over in {seconds} s",
            () => new BalancedPair(hasStandby: true),
            async pair =>
            {
                pair.Primary.Kill();
                await WaitAsync(seconds);
                await pair.Standby!.PromoteAsync();
                await pair.WaitForReturnAsync();
            }
        ) with
        {
            MustGoUnnoticed = true,
        };

    public static Event Of<TStore>(string name, string title, Func<TStore> create, Func<TStore, Task> happen)
        where TStore : IStore => new(name, title, () => create(), store => happen((TStore)store));

    private static async Task RestartAsync(SingleInstance store)
    {
        await store.Instance.StopAsync();
        await store.StartAsync();
    }

    private static async Task CrashAsync(SingleInstance store)
    {
        await store.Instance.KillAsync();
        await WaitAsync(RestartSeconds);
        await store.StartAsync();
    }

    private static async Task RestartAsync(RedisServer redis)
    {
        await redis.StopAsync();
        await redis.StartAsync();
    }

    private static async Task CrashAsync(RedisServer redis)
    {
        await redis.KillAsync();
        await WaitAsync(RestartSeconds);
        await redis.StartAsync();
    }

    private static async Task AbsentAsync(BalancedPair pair, Func<Task> end)
    {
        await end();
        await WaitAsync(AbsenceSeconds);
        await pair.First.StartAsync();
        await pair.WaitForReturnAsync();
    }

    private static async Task FreezeAsync(BalancedPair pair)
    {
        pair.First.Freeze();
        await WaitAsync(FreezeSeconds);
        pair.First.Wake();
        await pair.WaitForReturnAsync();
    }
}
